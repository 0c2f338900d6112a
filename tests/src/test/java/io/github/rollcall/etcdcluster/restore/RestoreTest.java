package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.install.boot.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores backups with real etcd members, the real restore command, and moto's S3. */
@Order(3)
class RestoreTest {
    private RestoreLab lab;

    @AfterEach
    void closeLab() {
        lab.close();
    }

    @Test
    @Tag("servers")
    @Tag("etcd-files")
    void threeNewInstancesRestoreTheLatestBackup() {
        lab = new RestoreLab(EtcdLab.of(3));
        // With an empty store, --restore latest founds an empty cluster.
        lab.start(lab.group.nodes(), "--restore", "latest");
        lab.writeAndBackUp("/data/a");
        String key = lab.writeAndBackUp("/data/b");
        lab.group.write("/data/after-the-backup");
        long oldCluster = lab.group.membership().clusterId();
        List<Node> nodes = lab.loseEverything(3);

        List<Run> runs = lab.start(nodes, "--restore", "latest");

        lab.assertEveryMemberHas("/data/a", "/data/b");
        assertThat(lab.group.clusters()).hasSize(1).doesNotContain(oldCluster);
        assertThat(runs)
                .filteredOn(run -> run.err().contains("restore done key=" + key))
                .hasSizeGreaterThan(1);
        assertThat(nodes).allSatisfy(n -> assertThat(n.dataDir.toFile().list()).containsExactly("member"));
        lab.group.awaitQuorum();
        long revision =
                nodes.get(0).etcd().get("/quorum").map(EtcdEntry::modRevision).orElseThrow();
        // The older etcd under test is 3.4.23, which cannot raise the revision.
        assertThat(revision > RestoreCommand.REVISION_BUMP)
                .isNotEqualTo(nodes.get(0).status().version().equals("3.4.23"));

        // The option stays in the unit: a restart and a replacement neither restore nor need S3.
        lab.group.write("/data/c");
        lab.s3Proxy.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        int calls = lab.s3Proxy.calls(AwsProxy.ANY);
        nodes.get(0).kill();
        lab.start(List.of(nodes.get(0)), "--restore", "latest");
        lab.start(List.of(lab.group.replace(nodes.get(1))), "--restore", "latest");
        lab.assertEveryMemberHas("/data/a", "/data/b", "/data/c");
        assertThat(lab.s3Proxy.calls(AwsProxy.ANY)).isEqualTo(calls).isPositive();
    }

    @Test
    void withoutTheOptionEveryFounderNamesTheChoices() {
        lab = new RestoreLab(EtcdLab.cluster(1));
        String key = lab.writeAndBackUp("/data/a");
        List<Node> nodes = lab.loseEverything(3);

        for (Run run : lab.begin(nodes)) {
            assertThat(run.exit()).as("%s", run).isEqualTo(78);
            assertThat(run.err()).contains(key, "without --restore", Runbooks.TOTAL_LOSS);
        }
        assertThat(nodes).allSatisfy(node -> assertThat(node.parameters).doesNotExist());

        lab.s3Proxy.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        lab.start(nodes, "--restore", "never");
        lab.assertEveryMemberHas();
    }

    @Test
    void dataThatIsNotInTheDataDirectoryIsFoundBeforeABackupReplacesIt() throws IOException {
        lab = new RestoreLab(EtcdLab.cluster(1));
        lab.writeAndBackUp("/data/a");
        lab.group.write("/data/after-the-backup");
        Node node = lab.group.nodes().get(0);
        node.stop();
        Path unmounted = Files.move(node.dataDir.resolve("member"), node.dataDir.resolve("default"));

        Run refused = lab.tool(node).run();
        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err()).containsSubsequence("data directory is " + node.dataDir, Runbooks.TOTAL_LOSS);
        new Runbook("etcd-recovery.md", "Restore after a total loss")
                .says("First check every node for data on an unmounted disk");
        assertThat(lab.tool(node, "--dry-run", "--restore", "latest").run().err())
                .containsSubsequence("verdict", "" + node.dataDir);
        assertThat(CheckReport.of(lab.tool(node, "--check", "--json").run())
                        .row("restore")
                        .remedy())
                .endsWith(Runbooks.BACKUP_SET_UP);
        new Runbook("etcd-backups.md", "Set up").says("If etcd has its own disk, first read");

        Files.move(unmounted, node.dataDir.resolve("member"));
        lab.start(List.of(node));
        lab.assertEveryMemberHas("/data/a", "/data/after-the-backup");
    }

    /** {@code never} would found an empty cluster, and so would {@code latest} with a wrong backup URL. */
    @Test
    void aMistypedKeyIsCorrectedInsteadOfReplacedByAnEmptyCluster() {
        lab = new RestoreLab(EtcdLab.cluster(1));
        String key = lab.writeAndBackUp("/data/a");
        List<Node> nodes = lab.loseEverything(1);
        String name = key.substring(key.indexOf('/') + 1);

        Run refused = lab.tool(nodes.get(0), "--restore", "ectd/" + name).run();
        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err().lines().filter(line -> line.contains("no such backup")))
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(line).contains("check the backup URL").doesNotContain("latest", "never"));

        lab.start(nodes, "--restore", key);
        lab.assertEveryMemberHas("/data/a");
    }

    @Test
    @Tag("servers")
    void aDamagedBackupIsRefusedAndAnOlderOneCanBeChosen() {
        lab = new RestoreLab(EtcdLab.cluster(1));
        String older = lab.writeAndBackUp("/data/a");
        String newest = lab.writeAndBackUp("/data/b");
        lab.damage(newest);
        List<Node> nodes = lab.loseEverything(2);

        for (Run run : lab.begin(nodes, "--restore", "latest")) {
            assertThat(run.exit()).as("%s", run).isEqualTo(65);
            assertThat(run.err()).contains(newest, Runbooks.TOTAL_LOSS).doesNotContain(older);
        }
        assertThat(nodes).allSatisfy(node -> assertThat(node.dataDir).isEmptyDirectory());

        lab.start(nodes, "--restore", older);
        lab.assertEveryMemberHas("/data/a");
    }

    @Test
    void anS3ErrorIsNeverAnEmptyStore() {
        lab = new RestoreLab(EtcdLab.of(1));
        Node node = lab.group.nodes().get(0);
        Map<Runnable, List<Integer>> faults = Map.of(
                () -> lab.s3Proxy.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS), List.of(69, 75),
                () -> lab.s3Proxy.garble(AwsProxy.ANY, AwsProxy.ALWAYS), List.of(69),
                () -> lab.s3Proxy.refuse(AwsProxy.ANY, AwsProxy.ALWAYS), List.of(77));

        faults.forEach((fault, codes) -> {
            lab.s3Proxy.heal();
            fault.run();
            for (String restore : List.of("--restore=", "--restore=latest")) {
                Run run = lab.tool(node, restore, "--wait", "0s", "--startup-patience", "0s")
                        .run();

                assertThat(run.exit()).as("%s", run).isIn(codes);
                assertThat(run.out()).isEmpty();
                assertThat(run.err()).contains("no cluster is founded");
            }
        });

        lab.s3Proxy.heal();
        assertThat(lab.tool(node).run().out()).contains("ETCD_INITIAL_CLUSTER_STATE=new");
    }

    @Test
    void nothingIsRestoredWhileAStoppedMemberMayHaveData() {
        lab = new RestoreLab(EtcdLab.cluster(1));
        lab.writeAndBackUp("/data/a");
        lab.group.write("/data/b");
        Node member = lab.group.nodes().get(0);
        member.kill();
        Node newcomer = lab.group.scale(2).get(0);

        Run waiting = lab.begin(List.of(newcomer), "--restore", "latest").get(0);
        waiting.says(member + " (InService/running) has not reported that it has no data");
        assertThat(newcomer.dataDir).doesNotExist();
        assertThat(member.start().exit()).isZero();

        lab.group.startWhenDone(List.of(newcomer), List.of(waiting));
        lab.group.awaitMembers(lab.group.nodes());
        assertThat(waiting.err()).doesNotContain("restoring");
        lab.assertEveryMemberHas("/data/a", "/data/b");
    }

    /** The second founder starts while the first has no quorum. The third starts after they have one. */
    @Test
    @Tag("servers")
    void foundersThatLostTheirRestoreCatchUp() {
        lab = new RestoreLab(EtcdLab.cluster(1));
        lab.writeAndBackUp("/data/a");
        List<Node> nodes = lab.loseEverything(3);
        List<Run> runs = lab.begin(nodes, "--restore", "latest");
        Node first = nodes.get(firstToSucceed(runs));
        runs.forEach(Run::close);
        runs.forEach(Run::exit);
        List<Node> others = nodes.stream().filter(node -> node != first).toList();
        others.forEach(Node::loseDisk);
        first.startEtcd(Way.ENVIRONMENT_FILE);

        List<Run> followers = lab.begin(others, "--restore", "latest");
        int second = firstToSucceed(followers);
        Node last = others.get(1 - second);
        followers.get(1 - second).close();
        followers.get(1 - second).exit();
        assertThat(followers.get(second).err()).contains("founders have started and list this node");
        others.get(second).startEtcd(Way.ENVIRONMENT_FILE);
        lab.group.awaitQuorum();
        last.loseDisk();

        assertThat(lab.start(List.of(last), "--restore", "latest").get(0).err()).contains("verdict rejoin");
        lab.assertEveryMemberHas("/data/a");
    }

    private static int firstToSucceed(List<Run> runs) {
        Run done = Awaitility.await()
                .atMost(Run.PATIENCE)
                .until(() -> runs.stream().filter(run -> !run.isAlive()).findFirst(), Optional::isPresent)
                .orElseThrow();
        assertThat(done.exit()).as("%s", runs).isZero();
        return runs.indexOf(done);
    }

    @Test
    @Tag("servers")
    void aSeparateWalDirectoryIsRestoredToo(@TempDir Path folder) {
        lab = new RestoreLab(EtcdLab.cluster(1));
        lab.writeAndBackUp("/data/a");
        Node node = lab.loseEverything(1).get(0);
        Path wal = folder.resolve("wal");

        Run run = lab.begin(List.of(node), "--restore", "latest", "--wal-dir", wal.toString())
                .get(0);

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(wal.toFile().list()).singleElement().asString().endsWith(".wal");
        node.startEtcd(Way.ENVIRONMENT_FILE, Map.of("ETCD_WAL_DIR", wal.toString()));
        lab.group.awaitMembers(List.of(node));
        lab.assertEveryMemberHas("/data/a");
    }

    @Test
    void mistakesAreNamedAndChangeNothing(@TempDir Path empty) {
        lab = new RestoreLab(EtcdLab.cluster(1));
        String key = lab.writeAndBackUp("/data/a");
        Node node = lab.loseEverything(1).get(0);

        assertExit(node.tool("--restore", "latest").run(), 64, "--restore needs --backup-url");
        assertExit(lab.tool(node, "--restore", "lastest").run(), 78, "--restore lastest: there is no such backup");
        assertExit(lab.tool(node, "--restore", key).env("PATH", "" + empty).run(), 78, "a restore needs etcdutl");
        assertExit(
                lab.tool(node, "--restore", key)
                        .env("ETCD_QUOTA_BACKEND_BYTES", "100")
                        .run(),
                78,
                "read-only");
        assertExit(lab.tool(node, "--dry-run").run(), 78, key);
        assertExit(lab.tool(node, "--dry-run", "--restore", "latest").run(), 0, "verdict restore");

        assertThat(node.dataDir).doesNotExist();
    }

    private static void assertExit(Run run, int exit, String message) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message);
        assertThat(run.out()).isEmpty();
    }
}
