package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.GuideScene;
import io.github.rollcall.tests.EtcdWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** Follows "A new image or size" in the runbook with the AWS CLI and real members, on a group that has no hooks at first. */
class NewImageOrSizeTest {
    private static final Pattern CODE = Pattern.compile("```sh\\n(.*?)```|`([^`]+)`", Pattern.DOTALL);

    private final EtcdLab lab = EtcdLab.cluster(3);
    private final RefreshingGroup group = new RefreshingGroup(lab);

    @TempDir
    private Path folder;

    @BeforeAll
    static void requireTheCli() {
        GuideScene.assumeAwsCli();
    }

    @BeforeEach
    void addTheHooksAndPrepare() throws IOException {
        String options = code("ROLLCALL_WATCH_OPTIONS=").replaceFirst(".*\"(.*)\"", "$1");
        List<Watcher> watchers = group.watchWith("--leave-on spot,scale-in " + options);
        watchers.forEach(watcher -> watcher.run.says("has no lifecycle hook"));
        type(code("put-lifecycle-hook"));

        CheckReport report =
                CheckReport.of(watchers.get(0).tool.args("--check", "--json").run());
        assertThat(report.with("ok")).extracting(CheckReport.Row::check).contains("hook/join", "hook/leave");
        type(code("etcdctl endpoint health"));
        String bucket = Moto.name("refreshed");
        Moto.shared().client(S3Client.builder()).createBucket(request -> request.bucket(bucket));
        InProcess.Run backup = lab.nodes()
                .get(0)
                .tool(code("etcd-aws-cluster --backup").replace("etcd-aws-cluster ", ""))
                .env("ROLLCALL_BACKUP_URL", "s3://" + bucket + "/etcd")
                .run();
        assertThat(backup.exit()).as("%s", backup).isZero();
    }

    @AfterEach
    void stop() {
        group.close();
        lab.close();
    }

    @Test
    void aBrokenImageIsRolledBackAndTheNextOneReplacesEveryMember() throws Exception {
        List<Node> old = lab.nodes();
        EtcdWriter writer = new EtcdWriter(lab);
        try (writer) {
            assertThat(refresh(RefreshingGroup.BROKEN_IMAGE)).contains("\"RollbackSuccessful\"");
            assertThat(group.template()).isEqualTo("ami-old 2");
            lab.awaitMembers(old);

            assertThat(refresh("ami-new")).contains('"' + code("Successful") + '"');
            type(code("Version=$Latest"));
        }

        assertThat(group.template()).isEqualTo("ami-new $Latest");
        assertThat(lab.nodes()).hasSize(3).doesNotContainAnyElementsOf(old);
        assertNothingIsLost(writer);
    }

    @Test
    @Tag(Tier.LONG)
    void theClusterGrowsToFiveMembersAndShrinksToThree() throws Exception {
        EtcdWriter writer = new EtcdWriter(lab);
        try (writer) {
            for (int size : List.of(5, 3)) {
                type(code("--desired-capacity").replace("SIZE", "" + size));
                group.resize();

                assertThat(lab.members()).hasSize(size);
            }
        }

        assertNothingIsLost(writer);
    }

    private String refresh(String image) throws IOException {
        type(code("start-instance-refresh").replace("=AMI", "=" + image));
        group.refresh();
        return type(code("describe-instance-refreshes"));
    }

    private void assertNothingIsLost(EtcdWriter writer) {
        lab.awaitMembers(lab.nodes());
        assertThat(writer.acknowledged()).isNotEmpty().isSubsetOf(writer.found());
    }

    /** Returns the section's first code block or piece of code that contains this text. */
    private static String code(String part) throws IOException {
        String page = Files.readString(ToolRunner.root().resolve("docs/etcd-aws-cluster-runbook.md"));
        String section = page.substring(page.indexOf("## A new image or size")).split("\n## ", 2)[0];
        return CODE.matcher(section)
                .results()
                .map(found -> found.group(found.group(1) == null ? 2 : 1))
                .filter(code -> code.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the section has no code with " + part));
    }

    /** Runs commands that must succeed, and returns their output. */
    private String type(String commands) {
        ToolRunner.Run run = ToolRunner.command("sh", "-ec", commands)
                .aws(group.url())
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .env("AWS_EC2_METADATA_DISABLED", "true")
                .env("AWS_PAGER", "")
                .env("PATH", EtcdLab.pathWithEtcd())
                .env("ETCDCTL_ENDPOINTS", lab.nodes().get(0).clientUrl())
                .start(folder, "");
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run.out();
    }
}
