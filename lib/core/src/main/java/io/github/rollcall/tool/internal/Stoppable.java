package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Runs work on another thread, because a request to AWS or etcd cannot be interrupted and a signal must not wait for it. */
@NullMarked
public final class Stoppable {
    private Stoppable() {}

    /**
     * Returns the result of the work, or throws its failure.
     *
     * @param thread the name of the thread
     * @param consequence continues the message "stopped by SIGTERM"
     * @throws RollcallException with {@link ExitCode#TEMPORARY} as soon as the shutdown is requested
     */
    public static <T> T get(String thread, Shutdown shutdown, String consequence, Supplier<T> work) {
        Supplier<RollcallException> stopped =
                () -> new RollcallException(ExitCode.TEMPORARY, "stopped by " + shutdown.await() + consequence);
        CompletableFuture<T> outcome = CompletableFuture.supplyAsync(
                work, task -> new DaemonThreads(thread).newThread(task).start());
        // A shutdown also ends the waits and retries of the work, which can then finish before the action below runs.
        CompletableFuture<T> result = outcome.handle((value, failure) -> {
            if (shutdown.isRequested()) {
                throw stopped.get();
            }
            return outcome.join();
        });
        shutdown.onRequest(() -> result.completeExceptionally(stopped.get()));
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
