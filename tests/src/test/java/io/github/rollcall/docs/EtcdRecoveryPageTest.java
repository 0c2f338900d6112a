package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the lost-quorum runbook in {@code docs/etcd-recovery.md} with the page's own commands. */
@Order(3)
@Tag("servers")
class EtcdRecoveryPageTest {
    @Test
    void theSurvivorsDataBecomesANewClusterThatOthersJoin() throws Exception {
        try (EtcdLab lab = EtcdLab.cluster(3)) {
            List<Node> members = lab.nodes();
            Node survivor = members.get(0);
            lab.write("/kept");
            long revision = survivor.etcd().get("/kept").orElseThrow().modRevision();
            long oldCluster = lab.membership().clusterId();
            List<Node> replacements = List.of(lab.replace(members.get(1)), lab.replace(members.get(2)));
            List<ToolRun> waiting = replacements.stream()
                    .<ToolRun>map(node -> node.begin("--wait", "3m").says("#recover-from-a-lost-quorum"))
                    .toList();
            survivor.stop();

            ToolRun commands = ToolRunner.command(
                            "sh", "-c", Page.named("etcd-recovery.md").block("cd \"$ETCD_DATA_DIR\" &&"))
                    .env("PATH", EtcdLab.pathWithEtcd())
                    .env("ETCD_DATA_DIR", survivor.dataDir.toString())
                    .env("INSTANCE_ID", survivor.id)
                    .env("PEER_URL", survivor.peerUrl())
                    .run();
            assertThat(commands.exit()).as("%s", commands).isZero();
            assertThat(survivor.start().exit()).isZero();
            lab.startWhenDone(replacements, waiting);

            lab.awaitMembers(lab.nodes());
            lab.awaitQuorum();
            assertThat(lab.clusters()).hasSize(1).doesNotContain(oldCluster);
            assertThat(lab.nodes())
                    .allSatisfy(node -> assertThat(node.etcd().get("/kept")).isPresent());
            long bump = Servers.areNewest() ? 1_000_000_000 : 0;
            assertThat(survivor.etcd().get("/quorum").orElseThrow().modRevision())
                    .isGreaterThan(revision + bump);
            assertThat(survivor.dataDir.toFile().list()).containsExactlyInAnyOrder("member", "member.old");
        }
    }

    @Test
    void aMovedDiskInAnotherDataDirectoryGivesTheClusterItsQuorum() throws Exception {
        try (EtcdLab lab = EtcdLab.cluster(2)) {
            Node stays = lab.nodes().get(0);
            Node old = lab.nodes().get(1);
            lab.write("/kept");
            String id = Long.toHexString(old.status().memberId());
            Node moved = lab.replace(old);
            Files.move(old.dataDir, moved.dataDir);
            assertThat(moved.tool("--dry-run").run().err())
                    .contains(
                            "#start-a-member-with-a-moved-disk with the ID " + id + " and the URL " + moved.peerUrl());
            Runbook steps = new Runbook("etcd-recovery.md", "Start a member with a moved disk")
                    .with("ID", id)
                    .with("URL", moved.peerUrl())
                    .with("CLIENT", moved.clientUrl());

            assertThat(withVariables(moved, steps.next("ls ")).run().out()).contains("snap");
            String start = steps.next("runuser").replace("runuser -u etcd --", "exec");
            // A fixed directory would be created on this machine.
            assertThat(start).contains("${ETCD_DATA_DIR:-");
            try (ToolRun etcd = withVariables(moved, start).start()) {
                await().ignoreExceptions().until(() -> moved.etcd().get("/kept").isPresent());
                ToolRunner update = withVariables(stays, steps.next("etcdctl member update"));
                await().until(() -> update.run().exit() == 0);
                etcd.signal("TERM").exit();
            }
            ToolRun unit = moved.start();

            assertThat(unit.exit()).as("%s", unit).isZero();
            lab.awaitMembers(lab.nodes());
            lab.awaitQuorum();
            assertThat(moved.etcd().get("/kept")).isPresent();
        }
    }

    private static ToolRunner withVariables(Node node, String command) {
        return ToolRunner.command("sh", "-c", command)
                .env("PATH", EtcdLab.pathWithEtcd())
                .env("ETCD_DATA_DIR", node.dataDir.toString())
                .env("ETCDCTL_ENDPOINTS", node.clientUrl());
    }

    @Test
    void aCorruptMemberIsReplacedAndTheClusterAcceptsWritesAgain() throws Exception {
        try (EtcdLab lab = EtcdLab.cluster(3)) {
            Node stays = lab.nodes().get(0);
            Node corrupt = lab.nodes().get(2);
            lab.write("/kept");
            String id = Long.toUnsignedString(corrupt.status().memberId());
            corrupt.raiseAlarm("CORRUPT");

            assertThat(step(stays, "etcdctl alarm list")).contains(id, "CORRUPT");
            assertThat(step(stays, "etcdctl member list -w fields")).containsSubsequence(id, corrupt.id);
            assertThat(step(stays, "etcdctl endpoint status --cluster -w table"))
                    .contains(stays.clientUrl(), "true");
            Node replacement = lab.replace(corrupt);
            await().untilAsserted(() -> step(stays, "etcdctl alarm disarm"));
            assertThat(replacement.start("--wait", "80s").exit()).isZero();

            lab.awaitMembers(lab.nodes());
            await().untilAsserted(() -> step(stays, "etcdctl endpoint health --cluster"));
            lab.awaitQuorum();
            assertThat(replacement.etcd().get("/kept")).isPresent();
        }
    }

    /** Runs a command of the section "Replace a member" on a node, and returns its output. */
    private static String step(Node node, String command) throws IOException {
        String section = Page.named("etcd-recovery.md")
                .text()
                .split("# Replace a member\n", 2)[1]
                .split("\n#", 2)[0];
        assertThat(section).contains("`" + command + "`");
        ToolRun run = withVariables(node, command).run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }
}
