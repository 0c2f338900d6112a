package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.DaemonThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the writes of the log in order on one thread, so that a stuck reader blocks no other thread. Thread-safe.
 *
 * <p>A caller normally waits for its write. The log therefore keeps its order with standard output and with a command's output, and a
 * killed process loses no line. After one such wait has timed out, nobody waits until the queue is empty again. A full queue drops
 * its oldest writes.
 */
@NullMarked
public final class LogQueue {
    /** The queue of this process. */
    public static final LogQueue OF_PROCESS = new LogQueue(1024 * 1024, Duration.ofMillis(200));

    /** The time that the remaining lines get before the process exits. */
    public static final Duration AT_EXIT = Duration.ofSeconds(2);

    private record Write(int size, Runnable action) {}

    private final int capacity;
    private final Duration patience;
    private final Deque<Write> waiting = new ArrayDeque<>();
    private volatile @Nullable Thread writer;
    private volatile LongConsumer reportDropped = _ -> {};
    private long size;
    private long submitted;
    private long finished;
    private long dropped;
    private boolean isBehind;

    /**
     * Creates a queue that is not started yet.
     *
     * @param capacity the number of characters that may wait
     * @param patience how long a caller waits for its write
     */
    LogQueue(int capacity, Duration patience) {
        this.capacity = capacity;
        this.patience = patience;
    }

    /** Sets the receiver of the number of dropped writes. It is called at their position in the order. */
    public void onDropped(LongConsumer report) {
        reportDropped = report;
    }

    /** Starts the thread. Until then, each write runs on its caller's thread. */
    public synchronized void start() {
        if (writer == null) {
            Thread thread = new DaemonThreads("log").newThread(this::serve);
            thread.start();
            writer = thread;
        }
    }

    /** Starts the thread for a plain {@code main} method, and flushes the queue at the exit. This has no effect on other threads. */
    public synchronized void startForMain() {
        if (Thread.currentThread().getName().equals("main") && writer == null) {
            start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> flush(AT_EXIT), "log-flush"));
        }
    }

    /** Runs a write of this many characters after all earlier writes. */
    public void submit(int characters, Runnable action) {
        Thread thread = writer;
        if (thread == null || thread.equals(Thread.currentThread())) {
            action.run();
        } else {
            enqueue(new Write(characters, action));
        }
    }

    private synchronized void enqueue(Write write) {
        waiting.add(write);
        size += write.size;
        long number = ++submitted;
        while (size > capacity && waiting.size() > 1) {
            size -= waiting.remove().size;
            dropped++;
        }
        notifyAll();
        if (!await(() -> isBehind || finished >= number, patience)) {
            isBehind = true;
        }
    }

    /** Waits at most this long for the remaining writes. */
    public synchronized void flush(Duration limit) {
        await(() -> finished == submitted, limit);
    }

    /** An interrupt does not end the wait, because an interrupted thread must also keep the order of its output. */
    private synchronized boolean await(BooleanSupplier condition, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        boolean wasInterrupted = false;
        while (!condition.getAsBoolean() && deadline - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return condition.getAsBoolean();
    }

    private void serve() {
        while (true) {
            Write next;
            long skipped;
            synchronized (this) {
                while (waiting.isEmpty()) {
                    isBehind = false;
                    awaitWrite();
                }
                next = waiting.remove();
                size -= next.size;
                skipped = dropped;
                dropped = 0;
            }
            write(next, skipped);
            synchronized (this) {
                finished += skipped + 1;
                notifyAll();
            }
        }
    }

    /** This allocates nothing, so the thread survives a lack of memory. */
    @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
    private synchronized void awaitWrite() {
        try {
            wait();
        } catch (InterruptedException e) {
            // The thread serves the log until the process exits.
        }
    }

    private void write(Write next, long skipped) {
        try {
            if (skipped > 0) {
                reportDropped.accept(skipped);
            }
            next.action.run();
        } catch (RuntimeException | Error e) {
            report(e);
        }
    }

    private static void report(Throwable error) {
        Thread self = Thread.currentThread();
        try {
            self.getUncaughtExceptionHandler().uncaughtException(self, error);
        } catch (RuntimeException | Error again) {
            // The handler also writes to the log. A later write may succeed.
        }
    }
}
