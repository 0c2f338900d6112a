package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess.Run;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Instances with IPv6 addresses only or in addition, with several interfaces, and members under other addresses. */
class EtcdAwsClusterAddressesTest {
    private EtcdLab lab;

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void anIpv6OnlyInstanceStartsAClusterAndIsJoined() {
        lab = EtcdLab.of(1);
        Node node = lab.nodes().get(0);
        String six = EtcdLab.instance(
                node.id, null, nic(1, List.of(), List.of("fd00::9")), nic(0, List.of(), List.of("::1")));
        lab.ec2Knows(six);
        String peerUrl = node.peerUrl().replace(node.address, "[::1]");

        Run first = node.start();

        assertThat(first.exit()).as("%s", first).isZero();
        assertThat(node.printed())
                .containsEntry("ETCD_LISTEN_PEER_URLS", peerUrl)
                .containsEntry("ETCD_INITIAL_ADVERTISE_PEER_URLS", peerUrl)
                .containsEntry("ETCD_INITIAL_CLUSTER", node.id + "=" + peerUrl);

        Node second = lab.scale(2).get(0);
        lab.ec2Knows(six, EtcdLab.instance(second.id, second.address));
        Run joined = second.start();

        assertThat(joined.exit()).as("%s", joined).isZero();
        assertThat(second.printed().get("ETCD_INITIAL_CLUSTER")).contains(node.id + "=" + peerUrl);
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> second.membersByPeerPort().members().stream()
                                .filter(EtcdMember::hasStarted)
                                .count()
                        == 2);
    }

    @Test
    void ofSeveralAddressesThePrimaryInterfacesIpv4Counts() {
        lab = EtcdLab.of(1);
        Node node = lab.nodes().get(0);
        lab.ec2Knows(EtcdLab.instance(
                node.id,
                node.address,
                nic(1, List.of("127.0.0.3"), List.of("fd00::1")),
                nic(0, List.of(node.address, "127.0.0.2"), List.of("fd00::2"))));

        Run run = node.start();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(node.printed()).containsEntry("ETCD_INITIAL_CLUSTER", node.id + "=" + node.peerUrl());
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void membersAddedByHandAreNotRemovedBeforeTheyStart() {
        lab = EtcdLab.cluster(3);
        Node alive = lab.nodes().get(0);
        assumeTrue(
                alive.status().version().startsWith("3.4."), "etcd 3.5 adds a member while another has yet to start");
        Node newcomer = lab.scale(4).get(0);
        lab.ec2Knows(lab.nodes().stream()
                .map(n -> EtcdLab.instance(
                        n.id,
                        n.address,
                        nic(0, List.of(n.address), List.of()),
                        nic(1, List.of("127.0.0.2"), List.of())))
                .toArray(String[]::new));

        for (String elsewhere : List.of("etcd-4.internal.invalid", "127.0.0.2")) {
            String peerUrl = alive.peerUrl().replace(alive.address, elsewhere);
            Awaitility.await().ignoreExceptions().until(() -> addByHand(peerUrl));

            Run run = newcomer.start("--wait", "3s");

            // etcd 3.4 adds nobody while another member has yet to start.
            assertThat(run.exit()).as("%s", run).isEqualTo(69);
            assertThat(run.err()).contains("unhealthy cluster").doesNotContain("removed");
            List<EtcdMember> byHand =
                    lab.members().stream().filter(m -> !m.hasStarted()).toList();
            assertThat(byHand).hasSize(1).allMatch(m -> m.peerUrls().contains(peerUrl));
            lab.serving().get(0).etcd().cluster().remove(byHand.get(0).id());
        }
    }

    private boolean addByHand(String peerUrl) {
        lab.serving().get(0).etcd().cluster().add(peerUrl, false);
        return true;
    }

    private static String nic(int device, List<String> addresses, List<String> ipv6) {
        return "<item><attachment><deviceIndex>" + device + "</deviceIndex></attachment><privateIpAddressesSet>"
                + items("privateIpAddress", addresses.stream()) + "</privateIpAddressesSet><ipv6AddressesSet>"
                + items("ipv6Address", ipv6.stream()) + "</ipv6AddressesSet></item>";
    }

    private static String items(String name, Stream<String> values) {
        return values.map(v -> "<item><" + name + ">" + v + "</" + name + "></item>")
                .collect(Collectors.joining());
    }
}
