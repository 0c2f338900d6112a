package io.github.rollcall.install.images;

import static io.github.rollcall.install.images.Images.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.images.DockerHost.Container;
import io.github.rollcall.install.images.DockerHost.User;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;

/** Runs jobs in clustercron's image, and in a user's image that has a copy of the tool. */
@Order(3)
@Tag(Tier.SLOW)
class CronImageTest {
    /** The outer shell exits at the signal, while the worker still cleans up. */
    private static final String WORKER_IN_A_SHELL = """
            sh -c 'trap "sleep 3; echo cleaned up; exit" TERM; echo working; while :; do sleep 1; done' && echo finished
            """;

    /** clustercron's default timeout is too short for moto on a busy machine. */
    private static final String PATIENT = "--aws-timeout=60s";

    private final DockerHost host = DockerHost.shared();
    private final Moto moto = Moto.shared();
    private final String id = moto.instance().instanceId();
    private final Instance instance = Instance.builder().instanceId(id).build();
    private final String web = moto.classic();
    private final MetadataServer metadata = MetadataServer.of(id, "10.0.1.7");

    @BeforeEach
    void becomeTheMaster() {
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(instance));
    }

    @AfterEach
    void stopTheMetadataService() {
        metadata.close();
    }

    @ParameterizedTest
    @EnumSource
    void aJobRunsWithALockAndIsRecorded(User user) {
        try (EtcdServer etcd = EtcdServer.start()) {
            ToolRunner tool =
                    tool("--rm", user.options).args("--endpoints", etcd.url().toString());

            Run run = succeeds(tool.args("--job", "report", "--slot", "1d", "--no-overlap", "--keep-output")
                    .args("-v", "-o", PATIENT, "elb", web, "sh", "-c", "echo done")
                    .start());

            assertThat(run.out()).isEqualTo("done\n");
            assertThat(run.err()).doesNotContain("will not be stopped", "not found");
            assertThat(succeeds(tool.args("jobs").start()).out()).containsPattern("report .* exit 0 .* ok ");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCopyInTheUsersImageRunsItsProgramAndSharesTheCache(User user) {
        host.images.of("clustercron");
        // The second run must find a valid response, however slow this machine is.
        String application = host.images.build("application", """
                FROM base
                RUN printf '#!/bin/sh\\necho report sent\\n' >/bin/send-report && chmod 755 /bin/send-report
                RUN printf '[cache]\\nexpire_time = 3600\\n' >/etc/clustercron.ini
                """);
        host.images.build("my-job", Images.block("FROM YOUR_IMAGE").replace("YOUR_IMAGE", application));
        String line = Images.block("docker run --rm --init")
                .replace("-v clustercron:", "-v " + web + ":")
                .replace("elb web", PATIENT + " elb " + web);
        ToolRunner job = host.command(line, user.options).aws(moto.url()).on(metadata);

        Run first = succeeds(job.start());
        // From now on, only the cache says that this node is the master.
        moto.elb.deregisterInstancesFromLoadBalancer(
                r -> r.loadBalancerName(web).instances(instance));
        Run second = succeeds(job.start());

        assertThat(first.out() + first.err()).isEqualTo("report sent\n");
        assertThat(second.out() + second.err()).isEqualTo("report sent\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--init"})
    void dockerStopWaitsForTheCleanUpOfAJobWithoutALock(String init) {
        try (Container job =
                host.start(tool("-d", init).args("-o", PATIENT, "elb", web, "sh", "-c", WORKER_IN_A_SHELL))) {
            job.awaitLog("working\n");

            job.stopsWith(143);

            assertThat(job.log()).contains("cleaned up\n").doesNotContain("finished");
        }
    }

    @Test
    void aStoppedRunIsRecordedBeforeTheWait() {
        String script = "trap '' TERM; sleep 100000 & trap - TERM; kill $PPID; wait";
        try (EtcdServer etcd = EtcdServer.start()) {
            String endpoints = "--endpoints=" + etcd.url();
            try (Container job = host.start(tool("-d", "--init")
                    .args(endpoints, "-v", "--job=report", "--slot=1d", PATIENT, "elb", web, "sh", "-c", script))) {
                job.awaitLog("keeping the container running");

                assertThat(tool("--rm").args(endpoints, "jobs").run().out()).contains("exit 143");
            }
        }
    }

    @Test
    void afterCtrlCTheBackgroundProcessesThatIgnoreItAreNotAwaited() {
        Run run = tool("--rm", "--init")
                .args(PATIENT, "elb", web, "sh", "-c", "trap '' INT; sleep 100000 & trap - INT; kill -INT $PPID; wait")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(130);
    }

    @Test
    void aJobThatNobodyStoppedDoesNotWaitForItsBackgroundProcess() {
        Run run = tool("--rm")
                .args(PATIENT, "elb", web, "sh", "-c", "sleep 100000 & kill $$")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(143);
    }

    /** Like systemd, this first process outlives clustercron. */
    @Test
    void underAnotherFirstProcessAStoppedRunIsNotAwaited() {
        String job = "trap '' TERM; sleep 100000 & trap - TERM; kill $PPID; wait";

        Run run = tool("--rm --entrypoint sh")
                .args("-c", "clustercron \"$@\"; echo $?", "sh", PATIENT, "elb", web, "sh", "-c", job)
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("143\n");
    }

    private ToolRunner tool(String... options) {
        return host.command("docker run --network host " + host.images.of("clustercron"), options)
                .aws(moto.url())
                .on(metadata);
    }
}
