package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.tests.EtcdWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of real etcd members on a real Auto Scaling group of moto, where nothing breaks that is not said. */
@Order(2)
class EtcdAwsClusterTest {
    private EtcdLab lab;

    @AfterEach
    void close() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void bootstrapsAWholeGroupAtOnce(int size) {
        lab = EtcdLab.of(size);

        lab.startAll(lab.nodes());

        lab.awaitMembers(lab.nodes());
        assertThat(lab.clusters()).hasSize(1);
        assertThat(lab.nodes())
                .allSatisfy(n -> assertThat(n.printed().get("ETCD_INITIAL_CLUSTER"))
                        .isEqualTo(lab.nodes().get(0).printed().get("ETCD_INITIAL_CLUSTER")));
        // Who comes when the others have their quorum already finds itself listed by a cluster that exists.
        assertThat(lab.nodes())
                .filteredOn(n -> n.printed().get("ETCD_INITIAL_CLUSTER_STATE").equals("new"))
                .hasSizeGreaterThan(size / 2);
    }

    @Test
    void scalesFromOneToThreeToFiveWithJoinersAtOnce() {
        lab = EtcdLab.of(1);
        lab.startAll(lab.nodes());
        lab.awaitMembers(lab.nodes());

        lab.startAll(lab.scale(3), "--wait", "80s");
        lab.awaitMembers(lab.nodes());
        lab.startAll(lab.scale(5), "--wait", "80s");

        lab.awaitMembers(lab.nodes());
        assertThat(lab.nodes()).hasSize(5);
        assertThat(lab.clusters()).hasSize(1);
    }

    /** As that of the first of two that etcd has added together. */
    @Test
    void aJoinerWhoseListIsOldGetsInAtItsNextStart() throws Exception {
        lab = EtcdLab.cluster(1);
        List<Node> newcomers = lab.scale(3);
        Run first = newcomers.get(0).begin("--wait", "60s");
        assertThat(first.exit()).as("%s", first).isZero();
        Path list = newcomers.get(0).parameters;
        String another = "ETCD_INITIAL_CLUSTER=another=http://127.0.0.1:1,";
        Files.writeString(list, Files.readString(list).replace("ETCD_INITIAL_CLUSTER=", another));

        lab.startWhenDone(newcomers, List.of(first, newcomers.get(1).begin("--wait", "80s")));

        lab.awaitMembers(lab.nodes());
    }

    @Test
    @Tag("servers")
    void replacesADeadNodeByRemovingItBeforeItAddsItself() {
        lab = EtcdLab.cluster(3);
        Node dead = lab.nodes().get(0);

        Run run = lab.replace(dead).start();

        assertThat(run.exit()).as("%s", run).isZero();
        lab.awaitMembers(lab.nodes());
        assertThat(run.err()).containsSubsequence("verdict eject reason=\"" + dead, "verdict join");
    }

    @Test
    void aSurvivorOfALostQuorumIsMadeAClusterThatOthersJoin() {
        lab = EtcdLab.cluster(3);
        lab.write("/kept");
        Node survivor = lab.nodes().get(0);
        List<Node> replacements = List.of(
                lab.replace(lab.nodes().get(1)),
                lab.replace(lab.nodes().stream()
                        .filter(n -> n != survivor && n.isRunning())
                        .findFirst()
                        .orElseThrow()));

        Run waiting = replacements.get(0).start("--wait", "5s");
        assertThat(waiting.exit()).as("%s", waiting).isEqualTo(75);
        assertThat(waiting.err()).contains("#recover-from-a-lost-quorum");

        survivor.kill();
        startForced(survivor);
        lab.awaitMembers(List.of(survivor));
        // etcd ignores the variable on a node without data.
        startForced(replacements.get(0));
        lab.awaitMembers(List.of(survivor, replacements.get(0)));
        lab.startAll(replacements.subList(1, 2), "--wait", "80s");
        lab.awaitMembers(lab.nodes());

        // The variable is left over.
        Run check = forced(survivor, "--check");
        assertThat(check.exit()).as("%s", check).isEqualTo(64);
        assertThat(check.out()).contains("a quorum of the other members is running");
        assertThat(forced(survivor, "--dry-run").exit()).isEqualTo(64);
        assertThat(forced(survivor, "--leave", "--dry-run").exit()).isZero();
        assertThat(forced(survivor, "--promote").exit()).isZero();
        survivor.kill();
        Run refused = forced(survivor);
        assertThat(refused.exit()).as("%s", refused).isEqualTo(64);
        assertThat(refused.out()).isEmpty();
        lab.aws.refuse(AwsProxy.ANY, AwsProxy.ALWAYS);
        Run withoutAws = forced(survivor);
        assertThat(withoutAws.exit()).as("%s", withoutAws).isEqualTo(64);
        lab.aws.heal();

        assertThat(survivor.start().exit()).isZero();
        lab.awaitMembers(lab.nodes());
        assertThat(survivor.etcd().get("/kept")).isNotEmpty();
    }

    private static Run forced(Node node, String... args) {
        return node.tool(args).env("ETCD_FORCE_NEW_CLUSTER", "true").run();
    }

    private static void startForced(Node node) {
        Run run = forced(node, "--output", node.parameters.toString(), "--wait", "80s");
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).containsOnlyOnce("ETCD_FORCE_NEW_CLUSTER is set");
        node.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE, Map.of("ETCD_FORCE_NEW_CLUSTER", "true"));
    }

    @Test
    void replacesAllNodesWhileAWriterLosesNothing() throws Exception {
        lab = EtcdLab.cluster(3);
        try (EtcdWriter writer = new EtcdWriter(lab)) {
            for (Node old : lab.nodes()) {
                Run run = lab.replace(old).start("--wait", "60s");
                assertThat(run.exit()).as("%s", run).isZero();
                lab.awaitMembers(lab.nodes());
            }
            writer.close();

            assertThat(writer.acknowledged()).hasSizeGreaterThan(10);
            assertThat(writer.found()).containsAll(writer.acknowledged());
        }
        assertThat(lab.clusters()).hasSize(1);
    }

    @Test
    void doesNotLeaveWhenTheRestWouldBeNoQuorum() {
        lab = EtcdLab.cluster(3);
        List<Node> nodes = lab.nodes();
        nodes.get(2).kill();

        Run leave = nodes.get(0).tool("--leave", "--wait", "15s").run();

        assertThat(leave.exit()).isEqualTo(75);
        assertThat(leave.err())
                .contains("the remaining members would not have a quorum")
                .contains(nodes.get(2) + " (not listening)");
        assertThat(lab.members()).hasSize(3);
    }

    @Test
    void withoutAQuorumItIsNeverNewAndWithTheQuorumBackItGoesOn() {
        lab = EtcdLab.cluster(3);
        List<Node> nodes = lab.nodes();
        nodes.get(1).kill();
        nodes.get(2).loseDisk();

        Run lost = nodes.get(2).start("--wait", "2s");
        assertThat(lost.exit()).isEqualTo(75);
        assertThat(lost.err()).contains("has no quorum").contains("missing: ");
        assertThat(nodes.get(2).parameters).doesNotExist();

        assertThat(nodes.get(1).start().exit()).isZero();
        Run back = nodes.get(2).start("--wait", "60s");
        assertThat(back.exit()).as("%s", back).isZero();
        lab.awaitMembers(nodes);
        assertThat(lab.clusters()).hasSize(1);
    }

    @Test
    void aPausedMemberIsNotGone() {
        lab = EtcdLab.cluster(3);
        List<Node> nodes = lab.nodes();
        nodes.forEach(Node::freeze);
        Node newcomer = lab.scale(4).get(0);

        Run run = newcomer.start("--wait", "3s");

        assertThat(run.exit()).isEqualTo(75);
        assertThat(run.err()).contains("has not reported that it has no data (unresponsive)");
        nodes.forEach(Node::thaw);
        assertThat(newcomer.start("--wait", "60s").exit()).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void restartsAllAtOnceWithTheirData() {
        lab = EtcdLab.cluster(3);
        long cluster = lab.clusters().iterator().next();
        lab.nodes().forEach(Node::kill);

        lab.startAll(lab.nodes());

        lab.awaitMembers(lab.nodes());
        assertThat(lab.clusters()).containsExactly(cluster);
        assertThat(lab.nodes())
                .allSatisfy(n -> assertThat(n.printed()).containsEntry("ETCD_INITIAL_CLUSTER_STATE", "existing"));
    }

    @Test
    void aNodeThatLostItsDiskIsReplacedUnderItsName() {
        lab = EtcdLab.cluster(3);
        Node node = lab.nodes().get(1);
        long before = idOf(node);
        node.loseDisk();

        Run run = node.start("--wait", "60s");

        assertThat(run.exit()).as("%s", run).isZero();
        lab.awaitMembers(lab.nodes());
        assertThat(idOf(node)).isNotEqualTo(before);
    }

    @Test
    void aMemberWhoseDataMayBeElsewhereIsNotReplaced() {
        lab = EtcdLab.cluster(3);
        Node node = lab.nodes().get(1);
        node.kill();
        String[] withoutDataDir = lab.options(node.dataDir).stream().skip(2).toArray(String[]::new);

        Run refused = lab.bare(node).args(withoutDataDir).run();

        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err()).contains("neither --data-dir nor ETCD_DATA_DIR is given");
        assertThat(node.start().exit()).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void aRemovedNodeIsToldTheWayOutAndJoinsAgain() {
        lab = EtcdLab.cluster(3);
        Node node = lab.nodes().get(1);
        node.kill();
        assertThat(lab.nodes().get(1).tool("--leave", "--wait", "30s").run().exit())
                .isZero();

        Run refused = node.start();
        assertThat(refused.exit()).isEqualTo(78);
        assertThat(refused.err()).contains("was removed from the cluster while it was stopped");

        node.loseDisk();
        assertThat(node.start("--wait", "60s").exit()).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void aMemberInStandbyOrDetachedStays() {
        lab = EtcdLab.cluster(3);
        List<Node> nodes = lab.nodes();
        lab.detach(nodes.get(0));
        Node newcomer = lab.scale(3).get(0);

        Run run = newcomer.start("--wait", "60s");

        assertThat(run.exit()).as("%s", run).isZero();
        nodes = new ArrayList<>(nodes);
        nodes.add(newcomer);
        lab.awaitMembers(nodes);
    }

    @Test
    @Tag("servers")
    void joinsAsALearnerAndIsPromotedWhenInSync() {
        lab = EtcdLab.cluster(1);
        Node learner = lab.scale(2).get(0);

        assertThat(learner.start("--learner").exit()).isZero();
        Run promote = learner.tool("--promote", "--wait", "60s").run();

        assertThat(promote.exit()).as("%s", promote).isZero();
        assertThat(promote.err()).contains("verdict promote");
        lab.awaitMembers(lab.nodes());
        assertThat(lab.members()).noneMatch(EtcdMember::learner);
        // As in a unit's options for both calls, of which this one has nothing to write.
        assertThat(learner.tool("--promote", "--output", "/absent/cluster")
                        .run()
                        .exit())
                .isZero();
    }

    @Test
    void tlsFromEndToEnd() {
        lab = EtcdLab.withTls(3);
        lab.startAll(lab.nodes());
        lab.awaitMembers(lab.nodes());

        Node newcomer = lab.scale(4).get(0);
        assertThat(newcomer.start("--wait", "60s").exit()).isZero();

        lab.awaitMembers(lab.nodes());
        assertThat(newcomer.printed().get("ETCD_INITIAL_CLUSTER"))
                .contains("https://")
                .doesNotContain("http://");
    }

    @Test
    void schemeThatDoesNotFitIsNeverNew() {
        lab = EtcdLab.withTls(3);
        lab.startAll(lab.nodes());
        lab.awaitMembers(lab.nodes());
        Node newcomer = lab.scale(4).get(0);

        Run run = lab.bare(newcomer)
                .args(lab.plainOptions(newcomer.dataDir).toArray(String[]::new))
                .args("--wait", "1s")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err()).contains("unexpected response from");
    }

    @Test
    void clientPrintsTheEndpointsOfTheGroupsClusterAndNothingElse() {
        lab = EtcdLab.cluster(3);
        lab.retire(lab.nodes().get(2));
        lab.awaitQuorum();

        Run run = lab.nodes().get(0).tool("--client", "--asg", lab.group, "-vv").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out())
                .isEqualTo("ETCDCTL_ENDPOINTS="
                        + String.join(
                                ",",
                                lab.nodes().stream()
                                        .map(Node::clientUrl)
                                        .sorted()
                                        .toList())
                        + "\n");
    }

    // ---

    private long idOf(Node node) {
        return lab.members().stream()
                .filter(m -> m.name().equals(node.id))
                .mapToLong(EtcdMember::id)
                .findFirst()
                .orElseThrow();
    }
}
