package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Starts each task on a new thread, and falls back to threads that were started in advance. Without such threads, a refused thread
 * is an error as usual. Thread-safe.
 */
@NullMarked
public final class SpareThreads {
    /** The spare threads that {@link Timeline#system} uses. */
    public static final SpareThreads OF_PROCESS = new SpareThreads();

    private final SynchronousQueue<Runnable> handOver = new SynchronousQueue<>();
    private final OutageLog outage = new OutageLog(Log.of("threads"));
    private volatile int count;

    /** Raises the number of spare threads to this value. Call it before starting a command that may use up the limit. */
    public synchronized void keep(int threads) {
        while (count < threads) {
            new DaemonThreads("spare").newThread(this::serve).start();
            count += 1;
        }
    }

    /** Starts the task. If all spare threads are busy, this waits until one is free or a new thread can be started. */
    void start(ThreadFactory factory, Runnable task) {
        do {
            try {
                factory.newThread(task).start();
                outage.recovered();
                return;
            } catch (OutOfMemoryError e) {
                if (count == 0) {
                    throw e;
                }
                outage.failed(ThreadLimit.failure(e), "using spare threads");
            }
        } while (!offer(task));
    }

    private boolean offer(Runnable task) {
        try {
            return handOver.offer(task, 1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a thread", e);
        }
    }

    private void serve() {
        while (true) {
            try {
                handOver.take().run();
            } catch (InterruptedException e) {
                // The interrupt was meant for the previous task, so this thread stays available.
            }
        }
    }
}
