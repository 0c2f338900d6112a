package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.boot.GuideScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code examples/cron/protect-from-scale-in} with the AWS CLI. */
class ProtectionScriptTest {
    private static final String SCRIPT =
            ToolRunner.root().resolve("examples/cron/protect-from-scale-in").toString();
    private static final String JOB =
            "trap 'exit 5' TERM; echo working >&2; until [ -e \"$0\" ]; do sleep 0.2; done; echo \"$1\"; exit 3";

    private final Moto moto = Moto.shared();
    private final AwsProxy aws = AwsProxy.before(moto);
    private final String group = Moto.name("nightly");
    private String id;
    private MetadataServer metadata;

    @TempDir
    private Path folder;

    @BeforeEach
    void launch() {
        moto.loopbackGroup(group, 1, 1);
        id = moto.group(group).get(0);
        metadata = MetadataServer.of(id, moto.privateIp(id));
        GuideScene.assumeAwsCli();
    }

    @AfterEach
    void close() {
        metadata.close();
        aws.close();
    }

    @Test
    void theInstanceIsProtectedOnlyDuringTheJob() throws IOException {
        try (Run run = startJob(ToolRunner.command(SCRIPT))) {
            assertThat(isProtected()).isTrue();
            assertThat(finish(run)).isEqualTo("working\n");
            assertThat(isProtected()).isFalse();
        }
    }

    @Test
    void anEarlierProtectionStays() throws IOException {
        moto.scaling.setInstanceProtection(
                r -> r.autoScalingGroupName(group).instanceIds(id).protectedFromScaleIn(true));
        try (Run run = startJob(ToolRunner.command(SCRIPT))) {
            assertThat(finish(run)).isEqualTo("working\n");
            assertThat(isProtected()).isTrue();
        }
    }

    @Test
    void aStopOfClustercronRemovesTheProtection() {
        try (Run run = startJob(
                ToolRunner.withoutJbang("ClusterCron").args("-o", "--aws-timeout=60s", "asg", "self", SCRIPT))) {
            assertThat(isProtected()).isTrue();
            assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(5);
            assertThat(isProtected()).isFalse();
        }
    }

    @Test
    void theJobRunsWithoutThePermission() throws IOException {
        aws.refuse("SetInstanceProtection", AwsProxy.ALWAYS);
        try (Run run = startJob(ToolRunner.command(SCRIPT))) {
            assertThat(finish(run)).contains("cannot protect this instance", "may still be protected");
        }
    }

    @Test
    void anUnknownProtectionIsNotChanged() throws IOException {
        aws.refuse("DescribeAutoScalingInstances", AwsProxy.ALWAYS);
        try (Run run = startJob(ToolRunner.command(SCRIPT))) {
            assertThat(finish(run)).contains("cannot protect this instance");
            assertThat(aws.calls("SetInstanceProtection")).isZero();
        }
    }

    private Run startJob(ToolRunner wrapper) {
        Run run = wrapper.aws(aws.url())
                .on(metadata)
                .args("sh", "-c", JOB, folder.resolve("end").toString(), "two  words")
                .start();
        run.awaitSaid("working", 1);
        return run;
    }

    /** Lets the job exit, expects its own result, and returns the error output. */
    private String finish(Run run) throws IOException {
        Files.createFile(folder.resolve("end"));
        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(run.out()).isEqualTo("two  words\n");
        return run.err();
    }

    private boolean isProtected() {
        return moto.scaling
                .describeAutoScalingInstances(r -> r.instanceIds(id))
                .autoScalingInstances()
                .get(0)
                .protectedFromScaleIn();
    }
}
