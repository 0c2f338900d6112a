package io.github.rollcall.tool;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Whom to work on next, as the work queue of Kubernetes' client-go: it says that something is to be looked at, never what
 * has happened, so that any number of events come to one look.
 *
 * <p>What is queued is not queued twice; what is running is not run by another worker at the same time, but once more
 * afterwards. A delay ends early when the same is added. Each lane has as many workers as {@code concurrency}, so that
 * what is slow in one lane holds up no other. Thread-safe.
 */
public final class ReconcileQueue<K> {
    /** Threads and time as reconciliation needs them; in tests they are theirs. Thread-safe. */
    public interface Scheduler {
        /** An executor that runs so many tasks at once. */
        Executor atMost(int threads);

        /** As {@link System#nanoTime()}. */
        long nanoTime();

        /** Runs a task that is quick, later. */
        void after(Duration delay, Runnable task);
    }

    private final int concurrency;
    private final Function<K, String> laneOf;
    private final Function<K, Optional<Duration>> work;
    private final Scheduler scheduler;
    private final Map<String, Executor> lanes = new HashMap<>();
    /** What is queued or running, and whether it was added since its last run began. */
    private final Map<K, Boolean> added = new HashMap<>();
    /** What is delayed, and its alarm: that of a delay which has ended early has no meaning any more. */
    private final Map<K, Object> delayed = new HashMap<>();

    private volatile Runnable idleListener = () -> {};

    /** @param work returns after which time the same is to be worked on again, zero for at once, empty for not */
    public ReconcileQueue(
            int concurrency, Function<K, String> laneOf, Function<K, Optional<Duration>> work, Scheduler scheduler) {
        this.concurrency = concurrency;
        this.laneOf = laneOf;
        this.work = work;
        this.scheduler = scheduler;
    }

    /** Something may have changed: it is worked on as soon as a worker is free. */
    public synchronized void add(K key) {
        delayed.remove(key);
        if (added.put(key, true) == null) {
            enqueue(key);
        }
    }

    /** Whether nothing is queued or running; what is delayed does not count. */
    public synchronized boolean isIdle() {
        return added.isEmpty();
    }

    /** Sets the listener that runs, on a worker's thread and without a lock, each time the queue has become idle. */
    public void onIdle(Runnable listener) {
        idleListener = listener;
    }

    /** The same of one. */
    public synchronized boolean isIdle(K key) {
        return !added.containsKey(key);
    }

    private synchronized void enqueue(K key) {
        lanes.computeIfAbsent(laneOf.apply(key), lane -> scheduler.atMost(concurrency))
                .execute(() -> workOn(key));
    }

    private void workOn(K key) {
        synchronized (this) {
            added.put(key, false);
        }
        Optional<Duration> again = Optional.empty();
        try {
            again = work.apply(key);
        } finally {
            done(key, again);
            if (isIdle()) {
                idleListener.run();
            }
        }
    }

    private synchronized void done(K key, Optional<Duration> again) {
        if (added.get(key) || again.isPresent() && again.get().isZero()) {
            enqueue(key);
        } else {
            added.remove(key);
            again.ifPresent(delay -> {
                Object alarm = new Object();
                delayed.put(key, alarm);
                scheduler.after(delay, () -> ring(key, alarm));
            });
        }
    }

    private synchronized void ring(K key, Object alarm) {
        if (delayed.remove(key, alarm)) {
            add(key);
        }
    }
}
