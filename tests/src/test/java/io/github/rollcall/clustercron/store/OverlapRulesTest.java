package io.github.rollcall.clustercron.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lock of {@code --no-overlap} on a simulated clock. */
class OverlapRulesTest {
    private final Simulation time = new Simulation(1);
    private MemoryEtcd server;
    private EtcdConnection etcd;

    @BeforeEach
    void connect() throws IOException {
        server = new MemoryEtcd(time::nanoTime, () -> false);
        etcd = new EtcdOptions().connect(List.of(server.url()), Duration.ofMinutes(2));
    }

    @AfterEach
    void disconnect() {
        time.close();
        etcd.close();
        server.close();
    }

    private OverlapLock lock(Simulation.Host node) {
        return new OverlapLock(etcd, RunIdentity.create("import", "i-1"), EtcdJobStore.TTL, node);
    }

    @Test
    void theLockLastsUntilItsNodeDiesOrReleasesIt() {
        Simulation.Host node = time.host();
        OverlapLock second = lock(time.host());
        assertThat(lock(node).acquire()).isTrue();
        time.sleep(Duration.ofSeconds(40));
        assertThat(second.acquire()).isFalse();
        assertThat(second.isHeld()).isFalse();
        node.kill();
        time.sleep(EtcdJobStore.TTL);
        assertThat(second.acquire()).isTrue();
        assertThat(second.isHeld()).isTrue();
        second.release();
        assertThat(server.content()).isEmpty();
    }

    @Test
    void anOverlapAfterAnOutageIsReportedOnce() {
        OverlapLock first = lock(time.host());
        String log = InProcess.logOf(() -> {
            first.acquire();
            time.sleep(Duration.ofSeconds(6));
            server.refuse("Txn", MemoryEtcd.TIMED_OUT);
            time.sleep(Duration.ofSeconds(5));
            server.recover();
            server.loseLeases();
            lock(time.host()).acquire();
            time.sleep(Duration.ofSeconds(10));
        });
        assertThat(log).contains("if the lock expires", "recovered").containsOnlyOnce("another run has started");
        assertThat(first.isHeld()).isFalse();
    }
}
