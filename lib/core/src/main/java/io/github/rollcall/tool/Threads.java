package io.github.rollcall.tool;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The threads of one run, as many as there is work: none of them keeps the process alive, and none dies unnoticed. Thread-safe. */
public final class Threads implements ReconcileQueue.Scheduler {
    private final Consumer<Throwable> died;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, new DaemonThreads("timer"));

    /** @param died learns the exception or Error that a task has ended by, on its thread, as {@link Shutdown#fail} */
    public Threads(Consumer<Throwable> died) {
        this.died = died;
        timer.setKeepAliveTime(5, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Its threads end when they are idle. */
    @Override
    public Executor atMost(int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("worker"));
        pool.allowCoreThreadTimeOut(true);
        return task -> pool.execute(() -> watched(task));
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void after(Duration delay, Runnable task) {
        timer.schedule(() -> watched(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Begins something that goes on, and is not interrupted at the end. */
    public Thread start(String name, Runnable task) {
        Thread thread = new DaemonThreads(name).newThread(() -> watched(task));
        thread.start();
        return thread;
    }

    /** Runs a task on this thread. */
    public void watched(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            died.accept(e);
        }
    }
}
