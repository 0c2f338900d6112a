package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.observe.ExpectedWait;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells {@link Retry} how long one task of a node waits. Transient failures are retried for {@code --wait}. Refusals, and resources
 * that may appear shortly after boot, are retried for {@code --startup-patience}; the latter have a {@link NoSuchElementException}
 * as their cause. Not thread-safe.
 */
@NullMarked
final class WaitPolicy {
    /** The longest pause must be shorter than the time for which a founder publishes its decision; see {@link Bootstrap}. */
    private static final RetryPolicies BACKOFF = new RetryPolicies(Duration.ofMillis(300), Duration.ofSeconds(2));
    /** The pause while instances boot. AWS responses are cached, so only the peers are probed this often. */
    private static final Duration SHORTEST_POLL = Duration.ofMillis(100);

    private static final Duration LONGEST_POLL = Duration.ofSeconds(1);

    private final Duration wait;
    private final StartupPatience startup;
    private final DecisionLog log;
    private final Shutdown shutdown;
    private final OutageLog outage = new OutageLog(Log.of(EtcdClusterService.TOOL));
    private long attemptBegun;
    private int faults;

    WaitPolicy(Duration wait, StartupPatience startup, DecisionLog log, Shutdown shutdown) {
        this.wait = wait;
        this.startup = startup;
        this.log = log;
        this.shutdown = shutdown;
    }

    /**
     * Returns the result of the first successful attempt, or throws the last failure.
     *
     * @param uncounted returns the time so far that was spent working instead of waiting
     */
    <T> T untilDone(Supplier<T> attempt, Supplier<Duration> uncounted) {
        long begun = shutdown.nanoTime();
        T result = Retry.withDelays((failure, failures) -> pauseAfter(failure))
                .when(failure -> isRetried(
                        failure, Duration.ofNanos(shutdown.nanoTime() - begun).minus(uncounted.get())))
                .until(shutdown)
                .get(() -> {
                    attemptBegun = shutdown.nanoTime();
                    return attempt.get();
                });
        outage.recovered();
        return result;
    }

    /** An expected wait is polled. Any other failure is logged, and backs off. */
    private Duration pauseAfter(RollcallException failure) {
        if (failure.getCause() instanceof ExpectedWait) {
            return pollAfter(shutdown.nanoTime() - attemptBegun);
        }
        // The outage log shows only the first of several transient failures.
        log.report("waiting", failure.getMessage());
        outage.failed(failure, "retrying");
        return BACKOFF.delay(++faults);
    }

    /** Pauses as long as the attempt took, so that the nodes of a large group do not spend all their time probing each other. */
    private static Duration pollAfter(long attemptNanos) {
        return Duration.ofNanos(Math.min(Math.max(attemptNanos, SHORTEST_POLL.toNanos()), LONGEST_POLL.toNanos()));
    }

    private boolean isRetried(RollcallException failure, Duration elapsed) {
        return failure.isTransient()
                ? elapsed.compareTo(wait) < 0
                : startup.covers(failure, failure.getCause() instanceof NoSuchElementException, elapsed);
    }
}
