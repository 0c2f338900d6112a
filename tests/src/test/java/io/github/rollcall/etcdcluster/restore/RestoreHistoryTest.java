package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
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
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with real etcd that a restore returns the right data or refuses. {@code HistoryCampaignTest} combines the faults. */
@Order(3)
class RestoreHistoryTest {
    private static final String[] KEEP_ONE = {"--keep-last=1", "--keep-hourly=0", "--keep-daily=0", "--keep-weekly=0"};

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
        lab.writeAndBackUp("/data/bad");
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
        assertThat(lab.tool(first, "--restore", good, "--check").run().out()).contains(good + " is older than");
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
    void theFirstBackupAfterAMistypedPrefixNamesTheEarlierData() {
        String earlier = lab.writeAndBackUp("/data/good");
        Node empty = lab.loseEverything(1).get(0);
        lab.group.startAll(List.of(empty), "--backup-url", lab.url("ectd"), "--restore", "latest");
        lab.group.awaitQuorum();
        lab.assertEveryMemberHas();

        assertThat(logOfBackup(empty)).containsSubsequence("warning", earlier, "#go-back-to-a-backup");
        assertThat(logOfBackup(empty)).doesNotContain("warning");

        empty.loseDisk();
        lab.start(List.of(empty), "--restore", earlier);
        lab.assertEveryMemberHas("/data/good");
        assertThat(logOfBackup(empty)).doesNotContain("warning");
    }

    private String logOfBackup(Node member) {
        Run backup =
                lab.tool(member, "--backup", "--endpoints", member.clientUrl()).run();
        assertThat(backup.exit()).as("%s", backup).isZero();
        return backup.err();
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
            assertExit(renamed.tool(node, "--verify-backup", "latest").run(), 78, "that group still exists");
            assertThat(renamed.tool(node, "--backup", "--check").run().out()).contains("that group still exists");
            assertExit(renamed.tool(node, "--restore", key, "--wait", "0s").run(), 75, "still responds");

            first.kill();
            Moto.shared()
                    .scaling
                    .deleteAutoScalingGroup(
                            r -> r.autoScalingGroupName(lab.group.group).forceDelete(true));
            renamed.start(List.of(node), "--restore", "latest");
            renamed.assertEveryMemberHas("/data/a");
            assertThat(renamed.tool(node, "--backup").run().err())
                    .contains("stored")
                    .doesNotContain("another cluster");
        }
    }

    @Test
    void aDrillInAnotherRegionDoesNotReplaceProductionsData() {
        lab.writeAndBackUp("/data/a");
        try (RestoreLab drill = lab.namesake()) {
            first.stop();
            Run restore =
                    drill.start(drill.group.nodes(), "--restore", "latest").get(0);
            assertThat(restore.err()).contains("a copy of another group's data", Moto.REGION);
            first.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
            drill.writeAndBackUp("/data/drill");

            lab.group.awaitQuorum();
            lab.group.write("/data/b");
            Run backup = lab.tool(first, "--backup").args(KEEP_ONE).run();
            assertThat(backup.err()).contains("another cluster's backups", "eu-west-1", "deleted an expired backup");
            drill.writeAndBackUp("/data/later");

            lab.start(lab.loseEverything(1), "--restore", "latest");
            lab.assertEveryMemberHas("/data/a", "/data/b");
        }
    }

    @Test
    void aGroupWithItsOwnPrefixCanCopyARunningCluster() {
        String key = lab.writeAndBackUp("/data/a");
        try (RestoreLab staging = lab.withPrefix(EtcdLab.of(1), "staging")) {
            Node node = staging.group.nodes().get(0);
            Run run = staging.start(List.of(node), "--restore", lab.url(key)).get(0);

            assertThat(run.err()).contains("a copy of another group's data", lab.group.group);
            staging.assertEveryMemberHas("/data/a");

            staging.group.detach(node);
            Node next = staging.group.scale(1).get(0);
            Run again = staging.tool(next, "--restore", lab.url(key), "--wait", "0s")
                    .run();
            assertExit(again, 75, node.id + " (");
            assertThat(again.err()).contains("would create a second cluster", "#if-a-restore-fails");
        }
    }

    @Test
    void anArchivedRecordDoesNotBlockARestore() {
        lab.writeAndBackUp("/data/a");
        lab.start(lab.loseEverything(1), "--restore", "latest");
        String key = lab.writeAndBackUp("/data/b");
        lab.keys().stream().filter(name -> name.endsWith(".json")).forEach(lab::archive);
        List<Node> next = lab.loseEverything(1);

        assertExit(lab.tool(next.get(0), "--restore", key, "--dry-run").run(), 0, key);
        lab.start(next, "--restore", "latest");
        lab.assertEveryMemberHas("/data/a", "/data/b");
    }

    @Test
    void aBackupByHandDoesNotMakeTheDaemonKeepLess() {
        ToolRunner tool = first.process();
        var byHand = lab.onStore(tool).args("--backup").args(KEEP_ONE).run();
        assertThat(byHand.exit()).as("%s", byHand).isZero();

        try (var watch =
                lab.onStore(tool).args("--watch", "--backup-every", "1s").start()) {
            // The second backup starts after the first one was followed by retention.
            watch.says("backup: stored", 2);
            assertThat(lab.keys()).contains(byHand.out().strip());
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
        assertThat(lab.keys()).hasSize(2);
        Run later = lab.tool(first, "--backup").run();
        assertThat(later.exit()).as("%s", later).isZero();
        assertThat(later.err()).contains("stored").doesNotContain("deleted");
        assertThat(lab.keys()).hasSize(3);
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

        assertThat(run.err()).contains("NOSPACE", "#free-space-in-a-full-database");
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

    /** A node with data restarts without the store, so a founder that is killed after the rename would never record its restore. */
    @Test
    void aRestoreIsRecordedBeforeTheNodeHasData() {
        String good = lab.writeAndBackUp("/data/good");
        Node node = lab.loseEverything(1).get(0);
        List<Boolean> hadData = new CopyOnWriteArrayList<>();

        try (IamProxy s3 = IamProxy.before(Moto.shared().url())) {
            s3.answer("s3:PutObject", request -> {
                hadData.add(Files.exists(node.dataDir.resolve("member")));
                return IamProxy.Response.error(403, "AccessDenied", "Access Denied");
            });
            Run run = lab.tool(node, "--restore", good)
                    .env("AWS_ENDPOINT_URL_S3", s3.url().toString())
                    .run();
            assertExit(run, 0, "restore done");
        }

        assertThat(hadData).containsOnly(false);
        assertThat(node.dataDir.resolve("member")).isDirectory();
    }

    @Test
    void thePreviousReleaseRestoresNewBackups() {
        ToolRunner release = PreviousRelease.tool("EtcdAwsCluster");
        lab.writeAndBackUp("/data/a");
        Node second = lab.loseEverything(1).get(0);
        lab.start(List.of(second), "--restore", "latest");
        String key = lab.writeAndBackUp("/data/b");
        Node third = lab.loseEverything(1).get(0);
        var restore = lab.onStore(third.own(release))
                .args("--restore", "latest", "--output", third.parameters.toString())
                .run();

        assertThat(restore.err()).as("%s", restore).contains("restore done key=" + key);
        assertThat(lab.keys()).filteredOn(name -> name.endsWith(".json")).hasSize(2);
        third.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
        lab.assertEveryMemberHas("/data/a", "/data/b");
    }

    private static void assertExit(Run run, int exit, String message) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message);
    }
}
