package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.etcdcluster.restore.StagingCopyTest;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * etcdctl writes through the DNS name of the etcd guide while a node is missing. lbmanager has the guide's options. Each write
 * is tried once, with etcdctl's default timeout, so other tests must not take the processors.
 */
@Isolated
@Tag(Tier.LONG)
class ClusterNameTest {
    private static final String NAME = "etcd.example.com";

    private final Moto moto = Moto.shared();
    private final String zone = moto.zone(NAME);
    private final Map<Node, InProcess.Run> announcers = new HashMap<>();
    private final List<Closeable> resources = new ArrayList<>();
    private EtcdLab lab;
    private String guide;
    private int port;

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws IOException {
        announcers.values().forEach(InProcess.Run::close);
        for (Closeable resource : resources) {
            resource.close();
        }
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {3, 5})
    void aClientWritesDuringARollAndWhileANodeIsLost(int size) throws IOException {
        assumeTrue(ToolRunner.command("unshare", "-rm", "true").run().exit() == 0, "this needs a mount namespace");
        guide = Files.readString(ToolRunner.root().resolve("docs/guides/etcd-cluster.md"));
        lab = EtcdLab.cluster(size);
        resources.add(lab::close);
        port = URI.create(lab.nodes().get(0).clientUrl()).getPort();
        lab.nodes().forEach(this::announce);
        writeThroughTheName("all nodes serve");

        restartInTurn();
        loseANode();
        replaceInTurn();
    }

    /** In the worst case, no announcer has started again before the last node restarts. */
    private void restartInTurn() throws IOException {
        for (Node node : lab.nodes()) {
            withdraw(node);
            node.stop();
            writeThroughTheName(node.address + " restarts");
            start(node);
        }
        lab.nodes().forEach(this::announce);
        writeThroughTheName("all nodes have restarted");
    }

    private void loseANode() throws IOException {
        Node lost = lab.nodes().get(0);
        Node survivor = lab.nodes().get(1);
        String key = "/etcd-dns/" + key(lost);
        assertThat(survivor.etcd().get(key)).isPresent();
        Node replacement = lab.replace(lost);
        dropPacketsTo(lost);
        await("the lease expires")
                .ignoreExceptions()
                .until(() -> survivor.etcd().get(key).isEmpty());
        writeThroughTheName(lost.address + " is lost");
        start(replacement);
        announce(replacement);
    }

    private void replaceInTurn() throws IOException {
        for (Node old : lab.nodes()) {
            writeThroughTheName("the group is complete");
            withdraw(old);
            InProcess.Run leave = old.tool("--leave").run();
            assertThat(leave.exit()).as("%s", leave).isZero();
            Node replacement = lab.replace(old);
            dropPacketsTo(old);
            writeThroughTheName(old.address + " is terminated");
            start(replacement);
            announce(replacement);
        }
    }

    /** Updates the record, and writes once with each of its addresses in the first place. */
    private void writeThroughTheName(String situation) throws IOException {
        lab.awaitQuorum();
        InProcess.Run manager =
                lbmanager(lab.serving().get(0), "--once", "ROLLCALL_OPTIONS").run();
        assertThat(manager.exit()).as("%s", manager).isEqualTo(manager.err().contains("held back") ? 75 : 0);
        List<String> addresses = new ArrayList<>(moto.addresses(zone, NAME));
        assertThat(addresses).as(situation).isNotEmpty();
        for (int i = 0; i < addresses.size(); i++) {
            Collections.rotate(addresses, 1);
            ToolRunner.Run put = put(addresses);
            assertThat(put.exit())
                    .as("%s, and the name has %s: %s", situation, addresses, put)
                    .isZero();
        }
    }

    /** moto serves no DNS, so etcdctl gets the record as its own hosts file. Go's resolver keeps the order of that file. */
    private ToolRunner.Run put(List<String> addresses) throws IOException {
        Path hosts = Files.write(
                folder.resolve("hosts"),
                addresses.stream().map(address -> address + " " + NAME).toList());
        return ToolRunner.command("unshare", "-rm", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"")
                .args(
                        hosts.toString(),
                        "env",
                        "GODEBUG=netdns=go",
                        "NO_PROXY=*",
                        Servers.program("etcd-client", "etcdctl"))
                .args("--endpoints", "http://" + NAME + ":" + port, "put", "key", "value")
                .run();
    }

    /** Linux drops the packets for a listener whose queue is full. */
    private void dropPacketsTo(Node node) throws IOException {
        ServerSocket listener = new ServerSocket();
        resources.add(listener);
        listener.bind(Ports.own(node.address, port), 1);
        while (true) {
            Socket filler = new Socket();
            resources.add(filler);
            try {
                filler.connect(listener.getLocalSocketAddress(), 500);
            } catch (SocketTimeoutException full) {
                return;
            }
        }
    }

    private void start(Node node) {
        lab.startAll(List.of(node));
        lab.awaitMembers(lab.nodes());
    }

    private void announce(Node node) {
        announcers.put(
                node,
                lbmanager(node, "announce", "OPTIONS").args(key(node)).start().says("ready"));
    }

    private void withdraw(Node node) {
        assertThat(announcers.remove(node).signal("TERM").exit()).isZero();
    }

    private String key(Node node) {
        return StagingCopyTest.setting(guide, "KEY").replace("ZONE_ID", zone).replace("$address", node.address);
    }

    private InProcess lbmanager(Node node, String mode, String variable) {
        return InProcess.script("LbManager")
                .aws(moto.url())
                .env("ETCDCTL_ENDPOINTS", node.clientUrl())
                .args(mode)
                .args(StagingCopyTest.setting(guide, variable).split(" "));
    }
}
