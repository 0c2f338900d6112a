package io.github.rollcall.clustercron.internal.store;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.retry.Retry;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Repeats the requests to a store that fail with a transient error. All requests share one deadline. Not thread-safe. */
@NullMarked
public final class StoreRetry {
    /** Long enough for a restart of etcd or the election of a leader. */
    static final Duration USUAL = Duration.ofSeconds(8);

    private final Retry retry;

    private StoreRetry(Duration time, Shutdown shutdown) {
        retry = Retry.withBackoff(Duration.ofMillis(200), Duration.ofSeconds(1))
                .within(time)
                .until(shutdown)
                .logging(new OutageLog(Log.of("store")));
    }

    /** Retries for the given time after the first failure, or until a signal arrives. */
    public static StoreRetry within(Duration time, Shutdown shutdown) {
        return new StoreRetry(time, shutdown);
    }

    /** Retries for the usual time, also after a signal. This is for requests that record or release something. */
    public static StoreRetry despiteSignals() {
        return new StoreRetry(USUAL, Shutdown.byCode());
    }

    /**
     * Returns the response.
     *
     * @throws RollcallException with the last failure
     */
    public <T> T get(Supplier<T> request) {
        return retry.get(request);
    }

    /** Sends a request that has no result. */
    public void run(Runnable request) {
        retry.run(request);
    }

    /** Sends a request whose failure must not change the result of the job. A failure is logged after the given words. */
    public void runOrWarn(String warning, Runnable request) {
        try {
            retry.run(request);
        } catch (RollcallException e) {
            Log.of("clustercron").warn(warning + ": " + e.getMessage());
        }
    }
}
