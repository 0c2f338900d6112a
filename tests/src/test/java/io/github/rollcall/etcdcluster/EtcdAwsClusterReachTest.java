package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that could not work with the members is not added: after each refusal the cluster of one still writes. */
@Order(2)
class EtcdAwsClusterReachTest {
    @TempDir
    private Path folder;

    private final List<SmallDisk> disks = new ArrayList<>();
    private EtcdLab lab;

    @AfterEach
    void close() {
        lab.close();
        disks.forEach(SmallDisk::close);
    }

    @Test
    void aMemberBehindAFirewallIsNotJoinedUntilItIsReached() {
        Node member = oneBehindAFirewall();
        Node joiner = lab.scale(2).get(0);

        for (String[] args : new String[][] {{"--wait", "1s"}, {"--wait", "1s", "--learner"}}) {
            Run run = joiner.start(args);
            assertThat(run.exit()).as("%s", run).isEqualTo(69);
            assertThat(run.err())
                    .contains("reaches the peer URLs of 0 of 1 voting members")
                    .contains(member.peerUrl())
                    .contains("security group");
            stillWritesAlone();
        }
        Run dryRun = joiner.tool("--dry-run").run();
        assertThat(dryRun.exit()).isEqualTo(69);
        assertThat(dryRun.err())
                .contains(member.peerUrl() + ": connection refused")
                .contains("verdict wait");

        member.kill();
        member.startEtcd(Way.ENVIRONMENT_FILE);
        Run reached = joiner.start("--wait", "60s");
        assertThat(reached.exit()).as("%s", reached).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void aNodeThatWasAddedAndIsCutOffIsNotStartedNorPromoted() {
        lab = EtcdLab.cluster(1);
        Node member = lab.nodes().get(0);
        Node learner = lab.scale(2).get(0);
        assertThat(learner.start("--learner").exit()).isZero();
        Awaitility.await().until(() -> learner.status() != null);

        restartBehindAFirewall(member);
        Run promote = learner.tool("--promote", "--wait", "1s").run();
        assertThat(promote.exit()).as("%s", promote).isEqualTo(69);
        assertThat(promote.err()).contains("reaches the peer URLs of 0 of 1");

        learner.loseDisk();
        Run replace = learner.start("--wait", "1s");
        assertThat(replace.exit()).as("%s", replace).isEqualTo(69);
        assertThat(lab.members()).hasSize(2);
        lab.write("/still");
    }

    @Test
    void anotherSchemeIsRefusedAndNothingIsAdded() {
        lab = EtcdLab.cluster(1);
        Node joiner = lab.scale(2).get(0);

        Run run = joiner.start("--peer-scheme", "https", "--wait", "1s");

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("use --peer-scheme http");
        stillWritesAlone();
    }

    @Test
    void membersWithTlsAreReachedWithTheRightCertificatesOnly() throws IOException {
        lab = EtcdLab.withTls(1);
        lab.startAll(lab.nodes());
        lab.awaitMembers(lab.nodes());
        Node joiner = lab.scale(2).get(0);
        Path other = lab.otherAuthority();

        Run untrusted = joiner.start("--peer-cacert", other.toString(), "--wait", "1s");
        assertThat(untrusted.exit()).as("%s", untrusted).isEqualTo(69);
        assertThat(untrusted.err()).contains("PKIX path", "--peer-cacert");
        List<String> options = new ArrayList<>(lab.options(joiner.dataDir));
        options.set(options.indexOf("--peer-scheme") + 1, "http");
        Run plain = lab.bare(joiner).args(options.toArray(String[]::new)).run();
        assertThat(plain.exit()).as("%s", plain).isEqualTo(78);
        assertThat(plain.err()).contains("use --peer-scheme https");
        stillWritesAlone();
        assertThat(joiner.start("--wait", "60s").exit()).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void aDiskAttachedElsewhereIsToldApartAndItsDeadUrlIsNotJoined() throws IOException {
        lab = EtcdLab.cluster(1);
        Node old = lab.nodes().get(0);
        Node moved = lab.scale(2).get(0);
        lab.retire(old);
        copy(old.dataDir, moved.dataDir);

        Run refused = moved.start("--wait", "1s");
        assertThat(refused.exit()).as("%s", refused).isEqualTo(75);
        assertThat(refused.err())
                .contains("lists this member at " + old.peerUrl() + ", but it is now at " + moved.peerUrl())
                .contains("#start-a-member-with-a-moved-disk", "the URL " + moved.peerUrl());

        startByHand(moved);
        Node joiner = lab.scale(2).get(0);
        Run run = joiner.start("--wait", "1s");
        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err()).contains(old.peerUrl(), "runbook.md#troubleshooting");
        stillWritesAlone();

        Run corrected = moved.tool("--output", moved.parameters.toString()).run();
        assertThat(corrected.exit()).as("%s", corrected).isZero();
        assertThat(corrected.err()).contains("verdict update peer URL").contains("verdict restart");
        assertThat(lab.members()).extracting(m -> m.peerUrls().get(0)).containsExactly(moved.peerUrl());
        assertThat(joiner.start("--wait", "60s").exit()).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void theDisksOfTerminatedInstancesGoOnOnTheirReplacements() throws IOException {
        lab = EtcdLab.cluster(3);
        List<Node> old = lab.nodes();

        Node first = replacementWithDisk(old.get(0));
        Run updated = first.start();
        assertThat(updated.exit()).as("%s", updated).isZero();
        assertThat(updated.err()).contains("verdict update peer URL").contains("verdict restart");
        lab.awaitMembers(lab.nodes());

        // Without a quorum nothing updates the URL, and this disk is what is missing.
        Node second = replacementWithDisk(old.get(1));
        Node without = lab.replace(old.get(2));
        Run refused = second.start("--wait", "1s");
        assertThat(refused.exit()).as("%s", refused).isEqualTo(75);
        assertThat(refused.err()).contains("#start-a-member-with-a-moved-disk").doesNotContain("#join-as-a-new-member");
        startByHand(second);
        Run corrected = second.tool().run();
        assertThat(corrected.exit()).as("%s", corrected).isZero();
        assertThat(corrected.err()).contains("verdict update peer URL");
        Run joined = without.start("--wait", "60s");
        assertThat(joined.exit()).as("%s", joined).isZero();
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void runByHandWithoutTheUnitsPortsItLeavesALiveMemberAlone() {
        lab = EtcdLab.cluster(3);
        Node node = lab.nodes().get(0);

        Run withData =
                lab.bare(node).args("--data-dir", node.dataDir.toString()).run();
        Run without = lab.bare(node)
                .args("--data-dir", node.dataDir.resolve("none").toString())
                .args("--endpoints", lab.nodes().get(1).clientUrl())
                .run();

        for (Run run : List.of(withData, without)) {
            assertThat(run.exit()).as("%s", run).isEqualTo(78);
            assertThat(run.err()).contains(node.peerUrl()).contains("--peer-port");
        }
        assertThat(lab.members()).hasSize(3).anyMatch(m -> m.peerUrls().contains(node.peerUrl()));
    }

    @Test
    void aMemberAtAnotherAddressHasItsPeerUrlUpdatedByTheOthers() {
        lab = EtcdLab.cluster(3);
        Node moved = lab.nodes().get(0);
        moved.kill();
        String address = moved.address.replaceFirst("\\d+$", "99");
        String peerUrl = moved.peerUrl().replace(moved.address, address);
        lab.moveInEc2(moved, address);

        Run run = moved.start("--wait", "30s");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).containsSubsequence("verdict update peer URL", "verdict restart");
        assertThat(moved.printed())
                .containsEntry("ETCD_LISTEN_PEER_URLS", peerUrl)
                .containsEntry("ETCD_INITIAL_CLUSTER_STATE", "existing");
        Awaitility.await()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(lab.members())
                        .filteredOn(m -> m.name().equals(moved.id))
                        .allSatisfy(m -> {
                            assertThat(m.peerUrls()).containsExactly(peerUrl);
                            assertThat(m.clientUrls())
                                    .containsExactly(moved.clientUrl().replace(moved.address, address));
                        }));
    }

    // ---

    private Node replacementWithDisk(Node old) throws IOException {
        Node replacement = lab.replace(old);
        Path disk = folder.resolve(replacement.id);
        disks.add(new SmallDisk(disk, "400m"));
        copy(old.dataDir, disk.resolve("etcd"));
        Files.createSymbolicLink(replacement.dataDir, disk.resolve("etcd"));
        return replacement;
    }

    private Node oneBehindAFirewall() {
        lab = EtcdLab.cluster(1);
        Node member = lab.nodes().get(0);
        restartBehindAFirewall(member);
        return member;
    }

    /** It listens for members where no other node looks. */
    private void restartBehindAFirewall(Node member) {
        member.kill();
        String elsewhere = member.peerUrl().replace(member.address, member.address.replaceFirst("\\d+$", "250"));
        member.startEtcd(Way.ENVIRONMENT_FILE, Map.of("ETCD_LISTEN_PEER_URLS", elsewhere));
        Awaitility.await().until(member::serves);
    }

    private void startByHand(Node node) throws IOException {
        Files.writeString(node.parameters, """
                ETCD_NAME=%1$s
                ETCD_LISTEN_CLIENT_URLS=%2$s
                ETCD_ADVERTISE_CLIENT_URLS=%2$s
                ETCD_LISTEN_PEER_URLS=%3$s
                ETCD_INITIAL_ADVERTISE_PEER_URLS=%3$s
                ETCD_INITIAL_CLUSTER=%1$s=%3$s
                """.formatted(node.id, node.clientUrl(), node.peerUrl()));
        node.startEtcd(Way.ENVIRONMENT_FILE);
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> node.serves()
                        && lab.members().stream().anyMatch(m -> m.name().equals(node.id)));
    }

    private void stillWritesAlone() {
        assertThat(lab.members()).hasSize(1).allMatch(EtcdMember::hasStarted);
        lab.write("/still");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
