package io.github.rollcall.clustercron.internal.run;

import io.github.rollcall.aws.internal.AutoScalingReader.Protection;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Protects this instance from scale-in during one run. It removes only a protection that it may have set.
 *
 * <p>One background thread sends all requests in order, so the job can start while AWS hangs or throttles. A failure never changes
 * the job's result. It is logged as an error, because cron mails nothing else by default.
 */
@NullMarked
public final class ScaleInProtection {
    private static final Duration LONGEST_START_DELAY = Duration.ofSeconds(10);

    /** This outlasts the throttling of a large fleet, and fits into the 90 seconds that the timer's service has for a stop. */
    private static final Duration LONGEST_EXIT_DELAY = Duration.ofSeconds(50);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15), 0.5);
    private static final String NO_RESPONSE = "AWS has not responded";

    /** The requests for this instance. Both throw a {@link RollcallException} if they fail. */
    public interface Api {
        Protection read();

        void write(Protection wanted);
    }

    private final Api api;
    private final Timeline time;
    private final Log log = Log.of("clustercron");
    private final CompletableFuture<Boolean> mayStart = new CompletableFuture<>();
    private final CompletableFuture<Boolean> runEnded = new CompletableFuture<>();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile String lastFailure = NO_RESPONSE;

    /** Holds the group while a request of this run may have left the instance protected. */
    private volatile Optional<String> changedGroup = Optional.empty();

    private ScaleInProtection(Api api, Timeline time) {
        this.api = api;
        this.time = time;
    }

    /** Requests the protection, and waits a limited time for it. A signal ends the wait. */
    public static ScaleInProtection begin(Api api, Shutdown shutdown, Timeline time) {
        ScaleInProtection protection = new ScaleInProtection(api, time);
        time.start("protection", protection::holdDuringRun);
        protection.awaitStart(shutdown);
        return protection;
    }

    private void awaitStart(Shutdown shutdown) {
        shutdown.onRequest(() -> mayStart.complete(true));
        time.await(LONGEST_START_DELAY, mayStart);
        if (!mayStart.isDone()) {
            log.error("starting the job without protection from scale-in, and retrying: " + lastFailure);
        }
    }

    /** Removes the protection, and waits a limited time for that. */
    public void end() {
        runEnded.complete(true);
        time.await(LONGEST_EXIT_DELAY, finished);
        finished.complete(true);
        changedGroup.ifPresent(group -> log.error(
                "this instance may still be protected from scale-in: " + lastFailure
                        + "; see docs/clustercron-runbook.md#removing-a-protection",
                "group",
                group));
    }

    private void holdDuringRun() {
        try {
            protect();
            mayStart.complete(true);
            time.await(Timeline.FOREVER, runEnded);
            changedGroup.ifPresent(this::unprotect);
        } finally {
            finished.complete(true);
        }
    }

    private void protect() {
        try {
            // The read is not repeated after a write, because it would mistake this run's protection for an earlier
            // one.
            Protection found = retryUntil(runEnded).get(api::read);
            if (found.isProtected()) {
                log.info("this instance is already protected from scale-in, and stays protected");
            } else if (!runEnded.isDone()) {
                retryUntil(runEnded).run(() -> set(found.group()));
                log.info("protected this instance from scale-in");
            }
        } catch (RollcallException e) {
            log.error("cannot protect this instance, so a scale-in can stop the job: " + e.getMessage());
        }
    }

    /** A request can take effect despite a transient failure. Only a rejection proves that it did not. */
    private void set(String group) {
        Optional<String> before = changedGroup;
        changedGroup = Optional.of(group);
        try {
            api.write(new Protection(group, /* isProtected= */ true));
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                changedGroup = before;
            }
            throw e;
        }
    }

    private void unprotect(String group) {
        try {
            retryUntil(finished).run(() -> api.write(new Protection(group, /* isProtected= */ false)));
            changedGroup = Optional.empty();
            log.info("removed the protection from scale-in");
        } catch (RollcallException e) {
            log.trace(e);
        }
    }

    /** Returns the retries of one request, which note each failure for the thread that waits. */
    private Retry retryUntil(CompletableFuture<?> end) {
        lastFailure = NO_RESPONSE;
        return Retry.withDelays((failure, failures) -> BACKOFF.delay(failures, time.random()))
                .when(failure -> {
                    lastFailure = String.valueOf(failure.getMessage());
                    return failure.isTransient();
                })
                .clock(time::nanoTime, delay -> {
                    time.await(delay, end);
                    return !end.isDone();
                });
    }
}
