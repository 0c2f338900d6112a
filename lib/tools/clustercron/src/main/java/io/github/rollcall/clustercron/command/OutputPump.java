package io.github.rollcall.clustercron.command;

import io.github.rollcall.tool.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;

/** Copies one output stream of a command to an {@link OutputTail} and to a destination, on its own thread. */
@NullMarked
final class OutputPump {
    private static final Duration POLL = Duration.ofMillis(10);
    /** After the command has exited, the pump may be found waiting for more output this many times. */
    private static final int IDLE_POLLS = 25;
    /** Linux's default limit for the size of a pipe. Output beyond it was written after the command had exited. */
    private static final long LARGEST_PIPE = 1024 * 1024;

    /** A destination that accepts nothing for this long must not keep the job's lock any longer. */
    private static final Duration STALLED = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final AtomicLong copied = new AtomicLong();
    private volatile boolean isReading;
    private volatile boolean hasFailed;

    private OutputPump() {}

    /** Call this before the command starts, because the command can use up the limit on threads. The source must be completed. */
    static OutputPump start(
            CompletableFuture<InputStream> source, ObjIntConsumer<byte[]> tail, PrintStream destination) {
        OutputPump pump = new OutputPump();
        new DaemonThreads("output")
                .newThread(() -> pump.copy(source.join(), tail, destination))
                .start();
        return pump;
    }

    private void copy(InputStream source, ObjIntConsumer<byte[]> tail, PrintStream destination) {
        byte[] chunk = new byte[32 * 1024];
        // When a process exits, the JDK takes this monitor and reads the pipe into memory until it is empty.
        // A background process that keeps writing would make that buffer grow without a limit.
        synchronized (source) {
            try {
                for (int count = read(source, chunk); count >= 0; count = read(source, chunk)) {
                    tail.accept(chunk, count);
                    destination.write(chunk, 0, count);
                    // This flushes. After a failure the pump keeps reading, so that the command can finish.
                    if (destination.checkError()) {
                        hasFailed = true;
                    }
                    copied.addAndGet(count);
                }
            } catch (IOException closed) {
                // Killing the command closes the stream, which is the end of the output.
            } finally {
                ended.complete(true);
            }
        }
    }

    private int read(InputStream source, byte[] chunk) throws IOException {
        isReading = true;
        int count = source.read(chunk);
        isReading = false;
        return count;
    }

    /**
     * Waits until everything that the exited command wrote is copied, unless the destination has stalled. It does not wait for
     * background processes that keep the pipe open.
     *
     * @return false if the destination has failed or stalled
     */
    boolean drain() {
        return drain(STALLED);
    }

    boolean drain(Duration stalled) {
        long seen = copied.get();
        long progressAt = System.nanoTime();
        long limit = copied.get() + LARGEST_PIPE;
        int idlePolls = 0;
        while (idlePolls < IDLE_POLLS && copied.get() <= limit && !Waits.completes(ended, POLL)) {
            idlePolls += isReading ? 1 : 0;
            if (copied.get() != seen) {
                seen = copied.get();
                progressAt = System.nanoTime();
            } else if (System.nanoTime() - progressAt > stalled.toNanos()) {
                return false;
            }
        }
        return !hasFailed;
    }
}
