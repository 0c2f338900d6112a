package io.github.rollcall.etcd;

import static io.github.rollcall.etcd.PrefixWatcher.DELETED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.internal.ReportedKeys;
import io.github.rollcall.harness.MemoryEtcd;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the listener of a {@link PrefixWatcher} learns every change once. An empty etcd is at revision 1. */
class WatcherRulesTest extends SimulatedEtcd {
    private static final Duration LIMIT = Duration.ofSeconds(50);
    private static final String RESET = "reset";
    private static final String CAUGHT_UP = "caught up";

    private final BlockingQueue<Object> reports = new LinkedBlockingQueue<>();
    private PrefixWatcher watcher;
    private Thread watching;

    @BeforeEach
    void createWatcher() {
        watcher = new PrefixWatcher(
                etcd,
                "/p/",
                Duration.ofMinutes(1),
                changes -> reports.add(Map.copyOf(changes)),
                reason -> reports.add(RESET));
        watching = new Thread(watcher::run, "watcher");
        watching.setDaemon(true);
    }

    @AfterEach
    void stopWatcher() throws InterruptedException {
        watching.interrupt();
        watching.join();
    }

    private void expect(Object... next) {
        for (Object report : next) {
            until(() -> !reports.isEmpty());
            assertThat(reports.remove()).isEqualTo(report);
        }
    }

    private void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(LIMIT)
                .failFast(
                        "the watcher has crashed or is in a loop",
                        () -> !watching.isAlive() || server.requests().size() > 50)
                .until(condition);
    }

    private void watchOneKey() {
        server.write("/p/a", "");
        watching.start();
        expect(Map.of("/p/a", 2L));
        until(() -> count("Watch") == 1);
    }

    private void catchUp() {
        watcher.catchUp(() -> reports.add(CAUGHT_UP));
    }

    @Test
    void theListenerCannotChangeTheWatchersKeys() {
        server.write("/p/a", "");
        List<Map<String, Long>> received = new ArrayList<>();
        new PrefixWatcher(etcd, "/p/", LIMIT, received::add, reason -> {}).readOnce();
        Map<String, Long> keys = received.get(0);

        assertThatThrownBy(() -> keys.put("/p/b", 3L)).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> keys.remove("/p/a")).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(keys::clear).isInstanceOf(UnsupportedOperationException.class);
        assertThat(keys).isEqualTo(Map.of("/p/a", 2L));
    }

    @Test
    void aLaterReadKeepsTheNamesThatTheListenerHas() {
        List<String> names = new ArrayList<>();
        PrefixWatcher reader = new PrefixWatcher(
                etcd,
                "/p/",
                LIMIT,
                changes -> ReportedKeys.visitAll(changes, (folder, name, revision) -> names.add(name)),
                reason -> {});

        for (int read = 0; read < 2; read++) {
            server.write("/p/name", "");
            reader.readOnce();
        }

        assertThat(names).containsExactly("name", "name");
        assertThat(names.get(1)).isSameAs(names.get(0));
    }

    @Test
    void aReadReportsWhichKeysHaveALease() {
        List<Boolean> leases = new ArrayList<>();
        PrefixWatcher reader = new PrefixWatcher(
                etcd, "/p/", LIMIT, changes -> leases.add(ReportedKeys.hasLease(changes, "/p/", "a")), _ -> {});
        long lease = Lease.grant(etcd, TTL).id();

        for (long each : List.of(lease, 0L, lease)) {
            etcd.transaction().put("/p/a", "", each).commit();
            reader.readOnce();
        }

        assertThat(leases).containsExactly(true, false, true);
    }

    @Test
    void aReadReportsWhatHasChangedBelowThePrefix() {
        watcher.readOnce();
        List.of("/p/a", "/p/b", "/p/c", "/p0").forEach(key -> server.write(key, ""));
        watcher.readOnce();
        watcher.readOnce();
        server.delete("/p/a");
        server.write("/p/b", "");
        watcher.readOnce();
        assertThat(reports)
                .containsExactly(
                        Map.of(), Map.of("/p/a", 2L, "/p/b", 3L, "/p/c", 4L), Map.of("/p/a", DELETED, "/p/b", 7L));
        assertThat(watcher.state().revision()).isEqualTo(7);
        assertThat(watcher.lastContact()).isEqualTo(watcher.state().at());
        assertThat(List.of(watcher.hasReached(7), watcher.hasReached(8))).containsExactly(true, false);
    }

    @Test
    void allPagesAreFromOneRevisionOfOneCluster() {
        IntStream.range(0, 5001).forEach(i -> server.write("/p/" + i, ""));
        server.afterNext("Range", () -> server.write("/p/later", ""));
        watcher.readOnce();
        assertThat(((Map<?, ?>) reports.remove()).size()).isEqualTo(5001);
        assertThat(count("Range")).isEqualTo(2);
        server.afterNext("Range", () -> server.replace(2, 9000));
        assertThatThrownBy(watcher::readOnce).hasMessageContaining("cluster id");
        assertThat(reports).containsExactly(RESET);
    }

    @ParameterizedTest(name = "cluster {0} at {1}, then {2} other writes")
    @CsvSource({"2, 9, 0", "1, 1, 0", "1, 2, 5", "1, 1000000000, 0"})
    void aRestoreIsReportedBeforeItsChanges(long cluster, long revision, int writes) {
        server.write("/p/a", "");
        server.write("/other", "");
        watcher.readOnce();
        reports.clear();
        server.replace(cluster, revision);
        server.write("/p/b", "");
        IntStream.range(0, writes).forEach(i -> server.write("/other", ""));
        watcher.readOnce();
        assertThat(reports).containsExactly(RESET, Map.of("/p/a", DELETED, "/p/b", revision + 1));
    }

    @ParameterizedTest(name = "revision {0} after {1} s")
    @CsvSource({"500, 0, false", "499, 0, true", "100500, 0, false", "100501, 0, true", "300500, 2, false"})
    void aRevisionGrowsBy100000PerSecondAtMost(long revision, int seconds, boolean isReset) {
        EtcdState before = new EtcdState("1", 500, Instant.EPOCH);
        assertThat(new EtcdState("1", revision, Instant.ofEpochSecond(seconds)).resetSince(before) != null)
                .isEqualTo(isReset);
    }

    @Test
    void aWatchThatAgreesWithItsCheckIsKept() {
        watchOneKey();
        server.write("/p/a", "");
        server.write("/p/b", "");
        server.write("/p/c", "");
        server.delete("/p/b");
        expect(Map.of("/p/a", 3L), Map.of("/p/b", 4L), Map.of("/p/c", 5L), Map.of("/p/b", DELETED));
        catchUp();
        expect(CAUGHT_UP);
        server.write("/p/d", "");
        expect(Map.of("/p/d", 7L));
        assertThat(server.requests()).containsExactly("Range", "Watch", "Range");
    }

    @Test
    void anIdleWatchIsReplacedAfterItsCheck() {
        watchOneKey();
        catchUp();
        expect(CAUGHT_UP);
        until(() -> count("Watch") == 2);
        assertThat(count("Range")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"catchUp", "hasReached", "compaction"})
    void aChangeThatTheWatchMissedIsFound(String trigger) {
        watchOneKey();
        server.muteWatches();
        server.delete("/p/a");
        switch (trigger) {
            case "catchUp" -> catchUp();
            case "hasReached" -> assertThat(watcher.hasReached(3)).isFalse();
            default -> server.compact();
        }
        expect(Map.of("/p/a", DELETED));
    }

    @Test
    void anEventOfAnotherClusterIsNotBelieved() {
        watchOneKey();
        server.replace(2, 8);
        server.write("/p/b", "");
        expect(RESET, Map.of("/p/a", DELETED, "/p/b", 9L));
    }

    @Test
    void aFailedCheckIsAProblemAndNotACatchUp() {
        watchOneKey();
        server.refuse("Range", MemoryEtcd.TIMED_OUT);
        catchUp();
        until(() -> watcher.problem() != null);
        assertThat(watcher.problem()).hasMessageContaining("timed out");
        assertThat(reports).isEmpty();
    }
}
