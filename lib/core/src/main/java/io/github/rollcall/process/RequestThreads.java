package io.github.rollcall.process;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the requests of the status server on a bounded number of threads. It is thread-safe.
 *
 * <p>The JDK's server blocks one thread for each client that is slow to send or to receive. A plain thread pool would
 * let a few such clients block {@code /healthz}. While requests are waiting, this class therefore disconnects the clients
 * that have held a thread the longest, and it serves the newest request first.
 */
@NullMarked
final class RequestThreads implements Executor, AutoCloseable {
    static final int MOST_THREADS = 32;

    /** A client is never disconnected for the benefit of another before it has had this much time. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final long IDLE_SECONDS = 30;

    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            MOST_THREADS,
            MOST_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DaemonThreads("http"));
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, new DaemonThreads("http"));

    // The remaining fields are guarded by this.

    private final Deque<Runnable> waiting = new ArrayDeque<>();

    /** Holds the threads that exchange data with a client, with the time at which they began, the oldest first. */
    private final Map<Thread, Long> withClient = new LinkedHashMap<>();

    private int unfinished;
    private boolean isCheckScheduled;
    private long nextWarning = System.nanoTime();

    RequestThreads() {
        pool.allowCoreThreadTimeOut(true);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public synchronized void execute(Runnable request) {
        waiting.push(request);
        unfinished++;
        // The pool adds a thread for each task until it has its core size, so that size follows the demand.
        pool.setCorePoolSize(Math.min(unfinished, MOST_THREADS));
        pool.execute(this::runNewest);
        scheduleCheck();
    }

    /**
     * Runs work that does not wait for the client. It is never interrupted, because it calls into the daemon.
     *
     * @throws InterruptedIOException if the client has already been disconnected
     */
    <T> T withoutClient(Supplier<T> work) throws InterruptedIOException {
        synchronized (this) {
            if (withClient.remove(Thread.currentThread()) == null) {
                throw new InterruptedIOException("the client was too slow");
            }
        }
        try {
            return work.get();
        } finally {
            beginWithClient();
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
        pool.shutdownNow();
    }

    private void runNewest() {
        Runnable request;
        synchronized (this) {
            request = waiting.pop();
            beginWithClient();
        }
        try {
            request.run();
        } finally {
            synchronized (this) {
                withClient.remove(Thread.currentThread());
                unfinished--;
            }
        }
    }

    private synchronized void beginWithClient() {
        withClient.put(Thread.currentThread(), System.nanoTime());
    }

    private synchronized void scheduleCheck() {
        if (unfinished > MOST_THREADS && !isCheckScheduled && !timer.isShutdown()) {
            isCheckScheduled = true;
            var _ = timer.schedule(this::disconnectSlowClients, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void disconnectSlowClients() {
        long now = System.nanoTime();
        Iterator<Map.Entry<Thread, Long>> oldest = withClient.entrySet().iterator();
        for (int excess = unfinished - MOST_THREADS; excess > 0 && oldest.hasNext(); excess--) {
            Map.Entry<Thread, Long> client = oldest.next();
            if (now - client.getValue() < GRACE.toNanos()) {
                break;
            }
            // Interrupting a thread closes the channel on which it is blocked.
            client.getKey().interrupt();
            oldest.remove();
            if (now - nextWarning >= 0) {
                nextWarning = now + WARNING_INTERVAL.toNanos();
                Log.of("http")
                        .warn("--http serves at most " + MOST_THREADS
                                + " requests at a time; closing slow connections");
            }
        }
        isCheckScheduled = false;
        scheduleCheck();
    }
}
