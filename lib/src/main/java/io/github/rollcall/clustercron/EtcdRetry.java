package io.github.rollcall.clustercron;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Repeats etcd requests that fail with a transient error, until a deadline. Each request is tried at least once. The time counts
 * from the first failure, because on a busy host the first request can spend all of it loading the client. Not thread-safe.
 */
@NullMarked
final class EtcdRetry {
    /** Long enough for a restart of etcd or the election of a leader. */
    static final Duration USUAL = Duration.ofSeconds(8);

    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofMillis(200), Duration.ofSeconds(1));

    private final Duration time;
    private final Shutdown shutdown;
    private final OutageLog outage = new OutageLog(Log.of("etcd"));
    private OptionalLong firstFailure = OptionalLong.empty();

    private EtcdRetry(Duration time, Shutdown shutdown) {
        this.time = time;
        this.shutdown = shutdown;
    }

    /** Retries for the given time, or until a signal arrives. */
    static EtcdRetry within(Duration time, Shutdown shutdown) {
        return new EtcdRetry(time, shutdown);
    }

    /** Retries for the usual time, also after a signal. This is for requests that record or release something. */
    static EtcdRetry despiteSignals() {
        return new EtcdRetry(USUAL, Shutdown.byCode());
    }

    /**
     * Returns the response.
     *
     * @throws RollcallException with the last failure
     */
    <T> T get(Supplier<T> request) {
        return RETRY.retry(
                failure -> failure.isTransient() && hasTimeLeft(), shutdown::sleepUnlessStopped, outage, request);
    }

    private boolean hasTimeLeft() {
        long now = System.nanoTime();
        if (firstFailure.isEmpty()) {
            firstFailure = OptionalLong.of(now);
        }
        return now - firstFailure.getAsLong() < time.toNanos();
    }

    /** Sends a request whose failure must not change the result of the job. A failure is logged after the given words. */
    void runOrWarn(String warning, Runnable request) {
        try {
            get(() -> {
                request.run();
                return true;
            });
        } catch (RollcallException e) {
            Log.of("clustercron").warn(warning + ": " + e.getMessage());
        }
    }
}
