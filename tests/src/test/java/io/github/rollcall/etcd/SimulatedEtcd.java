package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.ReconcileQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** An etcd in this process, and a connection whose leases age and are renewed on a simulated clock. */
public abstract class SimulatedEtcd {
    protected static final Duration TTL = Duration.ofSeconds(30);

    final Simulation time = new Simulation(1);
    final Simulation.Host host = time.host();
    protected MemoryEtcd server;
    protected EtcdConnection etcd;
    private int steps;

    @BeforeEach
    void connect() throws IOException {
        time.sleep(Duration.ofHours(1));
        time.checkAtEveryStep(
                () -> assertThat(++steps).as("steps, which a busy loop exceeds").isLessThan(300));
        server = new MemoryEtcd(time::nanoTime, () -> false);
        ReconcileQueue.Scheduler scheduler = new ReconcileQueue.Scheduler() {
            @Override
            public Executor atMost(int threads) {
                return task -> time.after(Duration.ZERO, task);
            }

            @Override
            public long nanoTime() {
                return time.nanoTime();
            }

            @Override
            public void after(Duration delay, Runnable task) {
                time.after(delay, task);
            }
        };
        etcd = new EtcdConnection(
                List.of(server.url()),
                new PemFiles(null, null, null),
                null,
                Duration.ofMinutes(2),
                true,
                host,
                scheduler);
    }

    @AfterEach
    void disconnect() {
        time.close();
        etcd.close();
        server.close();
    }

    /** Lets simulated time pass. */
    protected void pass(double seconds) {
        time.sleep(Duration.ofMillis(Math.round(seconds * 1000)));
    }

    /** Returns the number of requests of a method so far. */
    int count(String method) {
        return Collections.frequency(server.requests(), method);
    }
}
