package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates real members in each way that etcd 3.5.1 to 3.5.19 do not store in their database, and then stops the whole cluster. */
@Tag("etcd-files")
class UpdatedMemberTest {
    private static final String WRONG_URL = "--backup-url=s3:/bucket";

    @ParameterizedTest(name = "a snapshot every {0} entries")
    @ValueSource(ints = {100_000, 5})
    void theDataOfAStoppedClusterHasEveryUpdate(int snapshotCount) {
        Map<String, String> variables = Map.of("ETCD_SNAPSHOT_COUNT", "" + snapshotCount);
        try (EtcdLab lab = EtcdLab.of(1)) {
            Node founder = lab.nodes().get(0);
            expect(founder.begin(), 0, "verdict new");
            String firstUrl = "http://" + founder.address + ":" + Ports.next();
            founder.startEtcd(
                    Way.ENVIRONMENT_FILE,
                    Map.of(
                            "ETCD_SNAPSHOT_COUNT", "" + snapshotCount,
                            "ETCD_INITIAL_ADVERTISE_PEER_URLS", firstUrl,
                            "ETCD_INITIAL_CLUSTER", founder.id + "=" + firstUrl));
            lab.awaitMembers(List.of(founder));
            await().until(() -> founder.etcdLog().contains("initial cluster version"));
            assertThat(updatePeerUrl(founder, founder.peerUrl()).exit()).isZero();

            Node joiner = lab.scale(2).get(0);
            expect(joiner.begin("--learner"), 0, "verdict join");
            joiner.startEtcd(Way.ENVIRONMENT_FILE, variables);
            await().until(() -> joiner.etcdLog().contains("ready to serve client requests"));
            expect(joiner.tool("--promote").run(), 0, "promote");
            lab.awaitMembers(lab.nodes());
            for (int i = 0; i < 10; i++) {
                lab.awaitQuorum();
            }
            assertThat(updatePeerUrl(founder, joiner.peerUrl()).err()).contains("Peer URLs already exists");
            List<EtcdMember> members = lab.members();
            lab.nodes().forEach(Node::stop);

            expect(founder.begin("--wait=0s"), 0, "verdict restart");
            for (Node node : lab.nodes()) {
                assertThat(DataDirectory.read(node.dataDir, null)
                                .membersOnDisk()
                                .members())
                        .containsExactlyInAnyOrderElementsOf(members);
                expect(node.begin("--wait=0s", WRONG_URL), 0, "continuing without the backup settings");
            }
            var withCopy = lab.bare(founder).args(lab.options(joiner.dataDir).toArray(String[]::new));
            expect(withCopy.args("--wait=0s").run(), 75, "lists this member at " + joiner.peerUrl());
            expect(withCopy.args("--wait=0s", WRONG_URL).run(), 64, "--backup-url is not valid");
        }
    }

    private static ToolRunner.Run updatePeerUrl(Node node, String url) {
        String id = Long.toHexString(node.status().memberId());
        return ToolRunner.command(Servers.program("etcd-client", "etcdctl"))
                .args("--endpoints", node.clientUrl(), "member", "update", id, "--peer-urls", url)
                .run();
    }

    private static void expect(Run run, int exit, String logged) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(logged);
    }
}
