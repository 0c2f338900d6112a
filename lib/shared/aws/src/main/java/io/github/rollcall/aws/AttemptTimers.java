package io.github.rollcall.aws;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.ThreadLimit;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Times the attempts of all AWS clients on one thread, which is started in advance. The SDK would start five threads for each client,
 * one per call. If such a thread is refused, the call fails, and its timer later interrupts the caller. Thread-safe.
 */
@NullMarked
final class AttemptTimers extends ScheduledThreadPoolExecutor {
    static final AttemptTimers SHARED = new AttemptTimers();

    private AttemptTimers() {
        super(1, new DaemonThreads("aws-timer"));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable abort, long delay, TimeUnit unit) {
        return super.schedule(() -> start(abort), delay, unit);
    }

    /** Closing a connection can block, so each abort gets its own thread if one is available. */
    private static void start(Runnable abort) {
        try {
            new DaemonThreads("aws-abort").newThread(abort).start();
        } catch (OutOfMemoryError e) {
            Log.of("aws").debug(ThreadLimit.failure(e).getMessage());
            abort.run();
        }
    }
}
