package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests what a watcher tells its listener about the gap in which changes were made. */
class WatchGapTest extends PrefixWatcherScene {
    private PrefixWatcher watcher;

    @Test
    void aLostConnectionDiffersFromARestartOfEtcd() {
        List<WatchGap> gaps = new CopyOnWriteArrayList<>();
        try (EtcdConnection connection = new EtcdOptions().connect(List.of(proxy.url()), Duration.ofMinutes(1))) {
            proxy.muteWatches();
            watcher = new PrefixWatcher(
                    connection, P, Duration.ofMinutes(1), changes -> gaps.add(watcher.gap()), reason -> {});
            watcher.readOnce();

            etcd.put(A, "");
            proxy.loseRequest("kv/range");
            runUntil(watcher, gaps, 2);

            etcd.put(A, "");
            watcher.readOnce();

            etcd.kill();
            etcd.startAgain();
            etcd.put(A, "");
            proxy.loseRequest("kv/range");
            runUntil(watcher, gaps, 4);
        }

        assertThat(gaps).map(WatchGap::hadElection).containsExactly(false, false, false, true);
        assertThat(gaps).map(WatchGap.NONE::equals).containsExactly(true, false, true, false);
    }

    private static void runUntil(PrefixWatcher watcher, List<WatchGap> gaps, int reports) {
        Thread thread = new Thread(watcher::run);
        thread.start();
        try {
            await().until(() -> gaps.size() == reports);
        } finally {
            thread.interrupt();
            await().until(() -> !thread.isAlive());
        }
    }
}
