package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How the tool follows etcd's own variables and leadership, on real members. */
@Order(3)
class EtcdSettingsTest {
    @Test
    @Tag("servers")
    void aNodeJoinsAClusterWithAutomaticPeerTls() {
        try (EtcdLab lab = EtcdLab.of(1)) {
            joinWith(lab, Map.of("ETCD_PEER_AUTO_TLS", "true"));
        }
    }

    @Test
    void peerCertificatesComeFromEtcdsVariables() {
        try (EtcdLab lab = EtcdLab.of(1)) {
            Map<String, String> variables = new HashMap<>(lab.newTlsVariables());
            variables.keySet().removeIf(name -> !name.startsWith("ETCD_PEER_"));
            joinWith(lab, variables);
        }
    }

    private static void joinWith(EtcdLab lab, Map<String, String> variables) {
        Node founder = lab.nodes().get(0);
        start(founder, variables);
        lab.awaitMembers(List.of(founder));
        // etcd exits if it joins a cluster that has not decided its version yet.
        await().until(() -> founder.etcdLog().contains("initial cluster version"));
        Node joiner = lab.scale(2).get(0);

        Run untrusting = joiner.tool("--peer-scheme", "https", "--wait", "0s").run();
        assertThat(untrusting.exit()).as("%s", untrusting).isEqualTo(69);
        assertThat(lab.members()).hasSize(1);

        start(joiner, variables);
        lab.awaitMembers(lab.nodes());
    }

    private static void start(Node node, Map<String, String> variables) {
        InProcess tool = node.tool("--peer-scheme", "https", "--output", node.parameters.toString());
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            tool = tool.env(variable.getKey(), variable.getValue());
        }
        Run run = tool.run();
        assertThat(run.exit()).as("%s", run).isZero();
        node.startEtcd(Way.ENVIRONMENT_FILE, variables);
    }

    @Test
    @Tag("servers")
    void aNodeIsAddedOnlyIfItsEtcdCanWriteItsLog(@TempDir Path logs) throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            await().until(() -> lab.nodes().get(0).etcdLog().contains("initial cluster version"));
            Node joiner = lab.scale(2).get(0);
            // A regular file is in the place of the directory.
            Path file = Files.createFile(logs.resolve("etcd")).resolve("etcd.log");
            InProcess tool = joiner.tool("--output", joiner.parameters.toString())
                    .env("PATH", EtcdLab.pathWithEtcd())
                    .env("ROLLCALL_UNIT_RUNS_ETCD", "1")
                    .env("ETCD_LOGGER", "zap")
                    .env("ETCD_LOG_OUTPUTS", file.toString());

            Run refused = tool.run();
            assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
            assertThat(lab.members()).hasSize(1);
            Run check = tool.args("--check", "--json").run();
            assertThat(check.exit()).as("%s", check).isEqualTo(78);
            assertThat(CheckReport.of(check).row("etcd paths").remedy()).contains("ReadWritePaths=" + file.getParent());

            Files.delete(file.getParent());
            Files.createDirectory(file.getParent());
            Run added = tool.run();
            assertThat(added.exit()).as("%s", added).isZero();
            joiner.startEtcd(Way.ENVIRONMENT_FILE, Map.of("ETCD_LOGGER", "zap", "ETCD_LOG_OUTPUTS", file.toString()));
            lab.awaitMembers(lab.nodes());
            assertThat(file).isNotEmptyFile();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ENVIRONMENT_FILE", "EVAL"})
    @Tag("servers")
    void aNodeWithALeftoverDiscoveryVariableJoins(Way way) throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            await().until(() -> lab.nodes().get(0).etcdLog().contains("initial cluster version"));
            Node joiner = lab.scale(2).get(0);

            Run run = joiner.tool("--output", joiner.parameters.toString())
                    .env("ETCD_DISCOVERY_SRV", "etcd.invalid")
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.err()).contains("ETCD_DISCOVERY_SRV has no effect");
            // As in the unit, the output is read after the user's variables.
            Files.writeString(
                    joiner.parameters, "ETCD_DISCOVERY_SRV=etcd.invalid\n" + Files.readString(joiner.parameters));
            joiner.startEtcd(way);
            lab.awaitMembers(lab.nodes());
        }
    }

    @Test
    @Tag("servers")
    void aJoinNamesTheLearnerThatBlocksIt() {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            Node founder = lab.nodes().get(0);
            await().until(() -> founder.etcdLog().contains("initial cluster version"));
            Node learner = lab.scale(2).get(0);
            Run added = learner.tool("--learner", "--output", learner.parameters.toString())
                    .run();
            assertThat(added.exit()).as("%s", added).isZero();
            learner.startEtcd(Way.ENVIRONMENT_FILE);
            // A learner refuses this request, so it goes to the founder.
            await().ignoreExceptions()
                    .until(() -> founder.etcd().cluster().members().members().stream()
                            .allMatch(EtcdMember::hasStarted));
            Node next = lab.scale(3).get(0);

            Run blocked = next.tool("--learner", "--wait", "0s").run();

            assertThat(blocked.exit()).as("%s", blocked).isEqualTo(75);
            assertThat(blocked.err()).contains("not promoted yet: " + learner.id, "#joining-as-a-learner");

            Run promoted = learner.tool("--promote").run();
            assertThat(promoted.exit()).as("%s", promoted).isZero();
            Run joined = next.tool("--learner").run();
            assertThat(joined.exit()).as("%s", joined).isZero();
        }
    }

    @Test
    void aNodeWithTooSmallAQuotaIsNotAdded() {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            long size = lab.nodes().get(0).etcd().cluster().databaseSize();

            Run run = lab.scale(2)
                    .get(0)
                    .tool()
                    .env("ETCD_QUOTA_BACKEND_BYTES", "" + (size - 1))
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(78);
            assertThat(run.err()).contains("would make the whole cluster read-only");
            assertThat(lab.members()).hasSize(1);
        }
    }

    @Test
    @Tag("servers")
    void aLeaderHandsOverBeforeItLeaves() {
        try (EtcdLab lab = EtcdLab.cluster(3)) {
            Node leader = lab.nodes().stream()
                    .filter(node -> node.status().leader() == node.status().memberId())
                    .findFirst()
                    .orElseThrow();

            Run run = leader.tool("--leave").run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.err()).containsSubsequence("leadership transferred", "leave done");
            assertThat(lab.nodes()).anyMatch(node -> node.etcdLog().contains("received MsgTimeoutNow"));
            lab.awaitMembers(lab.nodes().stream().filter(node -> node != leader).toList());
        }
    }

    @Test
    void aHealthyFirstStartLogsNoWarning() {
        try (EtcdLab lab = EtcdLab.of(2)) {
            Run early = lab.nodes().get(0).begin().says("has not reported that it has no data");
            Run late = lab.nodes().get(1).begin();

            for (Run run : List.of(early, late)) {
                assertThat(run.exit()).as("%s", run).isZero();
                assertThat(run.err()).doesNotContainIgnoringCase("warn").doesNotContainIgnoringCase("terminate");
            }
        }
    }

    @Test
    void proxyAsgMakesAClientOfTheOtherGroup() {
        try (EtcdLab ring = EtcdLab.cluster(1);
                EtcdLab workers = EtcdLab.of(1)) {
            Node worker = workers.nodes().get(0);

            Run run = workers.bare(worker)
                    .args(ring.options(worker.dataDir).toArray(String[]::new))
                    .env("PROXY_ASG", ring.group)
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out())
                    .isEqualTo("ETCDCTL_ENDPOINTS=" + ring.nodes().get(0).clientUrl() + "\n");
            assertThat(ring.members()).hasSize(1);
        }
    }
}
