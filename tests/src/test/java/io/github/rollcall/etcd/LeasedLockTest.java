package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.internal.LeasedLock;
import io.github.rollcall.etcd.internal.LeasedLock.Acquired;
import io.github.rollcall.etcd.internal.LeasedLock.HeldBy;
import io.github.rollcall.tool.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LeasedLockTest extends EtcdScene {
    private static final String KEY = "/lock";
    private static final Duration LONG = Duration.ofMinutes(10);

    private final EtcdConnection etcd = connect(Duration.ofSeconds(60), etcd().url());

    private String holder() {
        return etcd.get(KEY).map(EtcdEntry::value).orElse("nobody");
    }

    @Test
    void hasOneHolder() {
        LeasedLock first = new LeasedLock(etcd, KEY, "first", LONG);
        LeasedLock second = new LeasedLock(etcd, KEY, "second", LONG);

        assertThat(first.tryAcquire()).isEqualTo(new Acquired());
        assertThat(first.tryAcquire()).isEqualTo(new Acquired());
        assertThat(second.tryAcquire()).isEqualTo(new HeldBy("first"));
        assertThat(second.isHeld()).isFalse();
        assertThat(holder()).isEqualTo("first");

        assertThat(second.tryAcquire("first"::equals)).isEqualTo(new Acquired());
        assertThat(holder()).isEqualTo("second");
        first.release();
        assertThat(etcd.get(KEY).map(EtcdEntry::value)).contains("second");

        second.release();
        assertThat(etcd.get(KEY)).isEmpty();
    }

    @Test
    void callbacksUseTheReserveOnlyIfAThreadIsRefused() {
        AtomicBoolean isRefused = new AtomicBoolean();
        CallbackThreads threads = new CallbackThreads(task -> {
            if (isRefused.get()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return new DaemonThreads("new").newThread(task);
        });
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        CountDownLatch running = new CountDownLatch(100);
        try {
            for (int i = 0; i < 100; i++) {
                threads.execute(() -> {
                    running.countDown();
                    unblocked.join();
                });
            }
            await().atMost(Duration.ofSeconds(60)).until(() -> running.getCount() == 0);

            isRefused.set(true);
            assertThat(threads.submit(() -> Thread.currentThread().getName()))
                    .succeedsWithin(Duration.ofSeconds(60))
                    .isEqualTo("etcd-reserve");
        } finally {
            unblocked.complete(true);
            threads.shutdownNow();
        }
    }

    @Test
    void isAcquiredAgainAfterItsLeaseWasLost() {
        LeasedLock lock = new LeasedLock(etcd, KEY, "first", Duration.ofSeconds(6));
        lock.tryAcquire();
        etcd.get(KEY).ifPresent(entry -> Lease.revoke(etcd, entry.lease()));

        lock.keepRenewed(outcome -> {});

        await().atMost(Duration.ofSeconds(60)).until(() -> lock.isHeld() && holder().equals("first"));
        lock.release();
    }
}
