package io.github.rollcall.etcdcluster.backup.internal;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs work on another thread, because a request to S3 cannot be interrupted and a signal must not wait for it.
 *
 * @param patience how long temporary failures are retried
 * @param shutdown ends the wait immediately
 */
@NullMarked
public record BackupWork(Duration patience, Shutdown shutdown) {
    /** Runs the work, and repeats it after a temporary failure. */
    public <T> T retried(Supplier<T> work) {
        return once(() -> Retry.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(10))
                .within(patience)
                .until(shutdown)
                .logging(new OutageLog(Log.of("backup")))
                .get(work));
    }

    /** Runs the work once. */
    public <T> T once(Supplier<T> work) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                work, task -> new DaemonThreads("backup").newThread(task).start());
        shutdown.onRequest(() -> result.completeExceptionally(
                new RollcallException(ExitCode.TEMPORARY, "stopped by " + shutdown.await() + " before completion")));
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
