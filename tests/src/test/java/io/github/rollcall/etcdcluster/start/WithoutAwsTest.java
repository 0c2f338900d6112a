package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.files.DataDirectoryTest;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.group.ScalingGroupReaderTest;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterObserver.Purpose;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has its data restarts while AWS is away, and one that leaves needs neither AWS nor its disk. */
class WithoutAwsTest extends ClusterScene {
    private static final InstanceIdentity ME = new InstanceIdentity(A, "127.0.0.1", "us-east-1", null);

    @TempDir
    private Path folder;

    private final Simulation clock = new Simulation();
    private int clientPort = Ports.next();
    private String token = "etcd";

    private ScalingGroupReader groups(Duration silence) {
        return new ScalingGroupReader(
                () -> {
                    clock.sleep(silence);
                    throw new RollcallException(ExitCode.UNAVAILABLE, "AWS is away");
                },
                () -> null,
                "etcd",
                null,
                clock::nanoTime);
    }

    private void writeLog() throws IOException {
        Path wal = Files.createDirectories(folder.resolve("member/wal"));
        Files.write(wal.resolve("0.wal"), HexFormat.of().parseHex(DataDirectoryTest.LOG));
    }

    private void optionsWith(int peerPort) {
        options("--data-dir", "" + folder, "--client-port", "" + clientPort, "--peer-port", "" + peerPort);
    }

    private List<String> restarted(InstanceIdentity me, Duration silence) throws Exception {
        writeLog();
        optionsWith(Ports.next());
        options.token = token;
        return run(Mode.START, me, silence);
    }

    private List<String> run(Mode mode, InstanceIdentity me, Duration silence) {
        return new EtcdClusterService(
                        options, new EtcdOptions(), me, groups(silence), Duration.ofMinutes(1), clock.shutdown())
                .run(mode, new StartupPatience(), null)
                .lines();
    }

    @Test
    void anAwsThatIsSilentForLongDelaysNoRestart() throws Exception {
        assertThat(restarted(ME, Duration.ofSeconds(63))).contains("ETCD_INITIAL_CLUSTER_STATE=existing");
    }

    /** This process was paused, and the group has another node by now. */
    @Test
    void noClusterIsFoundedByWhatWasSeenLongAgo() {
        optionsWith(Ports.next());
        ScalingGroupReader paused = new ScalingGroupReader(
                () -> {
                    clock.sleep(Duration.ofSeconds(63));
                    return new ScalingGroupReaderTest.Scaling();
                },
                () -> new ScalingGroupReaderTest.Ec2(id -> "127.0.0.1"),
                "etcd",
                null,
                clock::nanoTime);
        EtcdClusterService service =
                new EtcdClusterService(options, new EtcdOptions(), ME, paused, Duration.ofMinutes(1), clock.shutdown());

        assertThatThrownBy(() -> service.run(Mode.START, new StartupPatience(), null))
                .hasMessageContaining("out of date");
    }

    @Test
    void anAwsThatIsSilentForLongKeepsNobodyFromLeaving() {
        try (EtcdServer another = EtcdServer.start();
                EtcdConnection client = another.connect()) {
            int port = Ports.next();
            client.cluster().add("http://127.0.0.1:" + port, true);
            clientPort = another.url().getPort();
            optionsWith(port);

            assertThat(run(Mode.LEAVE, ME, Duration.ofSeconds(63))).isEmpty();
            assertThat(client.cluster().members().members()).hasSize(1);
        }
    }

    @Test
    void aTokenThatCannotBePrintedIsFoundBeforeAnythingElse() {
        try (EtcdServer another = EtcdServer.start()) {
            clientPort = another.url().getPort();
            token = "two words";

            assertThatThrownBy(() -> restarted(ME, Duration.ZERO))
                    .hasMessageContaining("two words cannot be written without quotes; set another");
        }
    }

    @Test
    void anInstanceWithoutIpv4RestartsAtItsIpv6Address() throws Exception {
        InstanceIdentity me = new InstanceIdentity(A, null, "us-east-1", "::1");

        assertThat(restarted(me, Duration.ZERO))
                .anyMatch(line -> line.startsWith("ETCD_INITIAL_ADVERTISE_PEER_URLS=http://[::1]:"));
    }

    @Test
    void whoIsStoppedIsGivenNothing() {
        Shutdown shutdown = clock.shutdown();
        shutdown.request("SIGTERM");

        try (ClusterJoiner joiner = new ClusterJoiner(Mode.START, observer(Purpose.START), null, null, shutdown)) {
            assertThatThrownBy(() -> joiner.run(DependencyRules.strict()))
                    .hasMessageContaining("no further changes are made");
        }
    }

    @Test
    void theDiskIsNeededToStartAndNotToLeave() throws Exception {
        options("--data-dir", "" + folder);
        writeLog();
        assertThat(observer(Purpose.OWN_MEMBER).unprobed().data().isInitialised())
                .isTrue();

        options("--data-dir", "" + Files.writeString(folder.resolve("data"), ""));

        assertThat(observer(Purpose.OWN_MEMBER).unprobed().data()).isEqualTo(DataDirectory.NO_DATA);
        assertThatThrownBy(() -> observer(Purpose.START).unprobed()).hasMessageContaining("is not a directory");
    }

    @Test
    void aListedAddressMayBeAnotherClustersByNow() throws Exception {
        int port = Ports.next();
        optionsWith(port);
        String member = "{\"id\": %d, \"peerURLs\": [\"http://127.0.0.%1$d:" + port + "\"]}";
        String members = "[" + member.formatted(1) + "," + member.formatted(2) + "]";
        HttpServer here = peerPort("127.0.0.1", port, "7", members);
        HttpServer dead = peerPort("127.0.0.2", port, "63", members);
        try {
            assertThat(observer(Purpose.OWN_MEMBER).observe().clusterIds()).containsExactly(7L);
        } finally {
            here.stop(0);
            dead.stop(0);
        }
    }

    private ClusterObserver observer(Purpose purpose) {
        DecisionLog log = new DecisionLog(A);
        Prober prober = options.prober(new EtcdOptions());
        return new ClusterObserver(options, List.of(), ME, groups(Duration.ZERO), prober, purpose, log);
    }
}
