package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with real etcd that a restore returns the right data or refuses. {@code HistoryCampaignTest} combines the faults. */
@Order(3)
class RestoreHistoryTest {
    private final RestoreLab lab = new RestoreLab(EtcdLab.cluster(1));
    private final Node first = lab.group.nodes().get(0);

    @TempDir
    private Path folder;

    @AfterEach
    void closeLab() {
        lab.close();
    }

    @Test
    void goingBackTwiceStartsTwoHistoriesThatAreBackedUpAtOnce() {
        String good = lab.writeAndBackUp("/data/good");
        Set<Long> clusters = new HashSet<>();
        for (String abandoned : List.of("/data/first", "/data/second")) {
            first.loseDisk();
            lab.start(List.of(first), "--restore", good);
            assertThat(clusters.add(lab.group.membership().clusterId())).isTrue();
            try (Run watch = lab.tool(first, "--watch").start()) {
                watch.says("backup: stored");
            }
            lab.writeAndBackUp(abandoned);
        }

        // The instances are lost before the third history has a backup.
        first.loseDisk();
        lab.start(List.of(first), "--restore", good);
        lab.start(lab.loseEverything(1), "--restore", "latest");
        lab.assertEveryMemberHas("/data/good");
    }

    @Test
    void aClusterThatIsFoundedAgainUnderAWatchIsBackedUpAtOnce() {
        List.of("/data/a", "/data/b", "/data/c", "/data/d").forEach(lab.group::write);
        try (Run watch = lab.tool(first, "--watch").start()) {
            watch.says("backup: stored");
            first.loseDisk();
            lab.start(List.of(first), "--restore", "never");
            watch.says("backup: stored", 2);
        }

        lab.start(lab.loseEverything(1), "--restore", "latest");
        lab.assertEveryMemberHas();
    }

    @Test
    void aMemberThatJoinedAfterTheLastBackupPreventsARestore() {
        Node joined;
        try (Run watch = lab.tool(first, "--watch").start()) {
            watch.says("backup: stored");
            joined = lab.group.scale(2).get(0);
            joined.start();
            watch.says("backup: stored", 2);
        }
        lab.group.detach(joined);
        lab.group.retire(first);
        Node next = lab.group.scale(1).get(0);

        assertExit(lab.tool(next, "--restore", "latest", "--wait", "0s").run(), 75, joined.id + " (");
    }

    @Test
    void onlyADeletedGroupIsContinuedUnderAnotherName() {
        String key = lab.writeAndBackUp("/data/a");
        try (RestoreLab renamed = lab.withSameStore(EtcdLab.of(1))) {
            Node node = renamed.group.nodes().get(0);
            assertExit(renamed.tool(node, "--restore", "latest").run(), 78, "that group still exists");
            assertExit(renamed.tool(node, "--restore", key, "--wait", "0s").run(), 75, "still responds");

            first.kill();
            Moto.shared().scaling.deleteAutoScalingGroup(r -> r.autoScalingGroupName(lab.group.group)
                    .forceDelete(true));
            renamed.start(List.of(node), "--restore", "latest");
            renamed.assertEveryMemberHas("/data/a");
            assertThat(renamed.tool(node, "--backup").run().err())
                    .contains("stored")
                    .doesNotContain("another cluster");
        }
    }

    @Test
    void aSingleBackupFollowsTheRecordedPolicy() {
        String old = lab.writeAndBackUp("/data/a");
        for (int minutes = 1; minutes <= 12; minutes++) {
            lab.copyWithoutProvenance(old, Duration.ofMinutes(-minutes));
        }
        assertThat(lab.tool(first, "--backup").run().err()).contains("no retention policy yet");
        try (Run watch = lab.tool(first, "--watch", "--keep-all").start()) {
            watch.says("backup: stored");
        }

        assertThat(lab.tool(first, "--backup").run().err()).contains("stored").doesNotContain("deleted");
        String[] keepTwo = {"--backup", "--keep-last=2", "--keep-hourly=0", "--keep-daily=0", "--keep-weekly=0"};
        Run dryRun = lab.tool(first, keepTwo).args("--dry-run").run();
        assertThat(dryRun.err().lines().filter(line -> line.contains("would delete")))
                .hasSize(15);
        assertThat(lab.keys()).hasSize(16);

        assertThat(lab.tool(first, keepTwo).run().err()).contains("recording a new retention policy");
        assertThat(lab.tool(first, "--backup").run().exit()).isZero();
        assertThat(lab.keys()).hasSize(2);
    }

    @Test
    void aFileFromEtcdctlIsRestoredAndItsAlarmIsExplained() throws IOException {
        lab.group.write("/data/a");
        first.raiseAlarm("NOSPACE");
        Path file = folder.resolve("snapshot.db");
        var saved = ToolRunner.command(Servers.program("etcd-client", "etcdctl"), "--endpoints", first.clientUrl())
                .args("snapshot", "save", file.toString())
                .run();
        assertThat(saved.exit()).as("%s", saved).isZero();
        lab.put("etcd/import/old cluster.db", Files.readAllBytes(file));
        lab.put("etcd/notes.txt", new byte[9]);
        Node node = lab.loseEverything(1).get(0);

        assertExit(
                lab.tool(node, "--restore", "latest", "--dry-run").run(),
                0,
                "holds other objects, such as etcd/notes.txt");
        assertExit(lab.tool(node, "--restore", "notes.txt").run(), 65, "etcdctl snapshot save");
        Run run = lab.start(List.of(node), "--restore", "import/old cluster.db").get(0);

        assertThat(run.err()).contains("NOSPACE", "etcdctl alarm disarm");
        lab.assertEveryMemberHas("/data/a");
    }

    @Test
    void aStoreWithoutWriteAccessCanBeRestored() {
        lab.writeAndBackUp("/data/a");
        Node node = lab.loseEverything(1).get(0);

        try (IamProxy s3 = IamProxy.before(Moto.shared().url())) {
            s3.answer("s3:PutObject", request -> IamProxy.Response.error(403, "AccessDenied", "Access Denied"));
            Run run = lab.tool(node, "--restore", "latest", "--output", node.parameters.toString())
                    .env("AWS_ENDPOINT_URL_S3", s3.url().toString())
                    .run();
            assertExit(run, 0, "cannot record the restore");
        }

        node.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
        lab.assertEveryMemberHas("/data/a");
    }

    @Test
    void version030ListsAndRestoresNewBackups() throws IOException {
        ToolRunner release = Release.V0_3_0.tool("EtcdAwsCluster");

        lab.writeAndBackUp("/data/a");
        Node second = lab.loseEverything(1).get(0);
        lab.start(List.of(second), "--restore", "latest");
        String key = lab.writeAndBackUp("/data/b");
        Node third = lab.loseEverything(1).get(0);
        var restore = lab.onStore(third.own(release))
                .args("--restore", "latest", "--output", third.parameters.toString())
                .run();

        assertThat(restore.err()).as("%s", restore).contains("restore done key=" + key);
        assertThat(lab.keys())
                .as("0.3.0 records no restore")
                .filteredOn(name -> name.endsWith(".json"))
                .hasSize(1);
        third.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
        lab.assertEveryMemberHas("/data/a", "/data/b");
    }

    private static void assertExit(Run run, int exit, String message) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message);
    }
}
