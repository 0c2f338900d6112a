package io.github.rollcall.clustercron.protection;

import io.github.rollcall.aws.internal.AutoScalingReader.Protection;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Protects this instance from scale-in during one run. It removes only a protection that it may have set.
 *
 * <p>Another job can remove the protection, and AWS rejects it while a launch hook holds the instance. The run therefore reads the
 * protection at intervals, and sets it if it is missing.
 *
 * <p>One background thread sends all requests in order, so the job can start while AWS hangs or throttles. A failure never changes
 * the job's result.
 */
@NullMarked
public final class ScaleInProtection {
    private static final Duration LONGEST_START_DELAY = Duration.ofSeconds(10);

    /** This outlasts the throttling of a large fleet, and fits into the 90 seconds that the timer's service has for a stop. */
    private static final Duration LONGEST_EXIT_DELAY = Duration.ofSeconds(50);

    private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(25);
    private static final Duration JITTER = Duration.ofSeconds(10);

    /** A read that hangs when the job ends must leave time for the removal. */
    private static final Duration LONGEST_LATER_READ = Duration.ofSeconds(10);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15), 0.5);
    private static final String NO_RESPONSE = "AWS has not responded";
    private static final String UNPROTECTED = "cannot protect this instance, so a scale-in can stop the job: ";

    /** The requests for this instance. They throw a {@link RollcallException} if they fail. */
    public interface Api {
        Protection read();

        Protection readWithin(Duration limit);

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
            boolean mayProtect = protect();
            mayStart.complete(true);
            while (mayProtect && awaitNextRead()) {
                mayProtect = restoreIfMissing();
            }
            time.await(Timeline.FOREVER, runEnded);
            changedGroup.ifPresent(this::unprotect);
        } finally {
            finished.complete(true);
        }
    }

    /** Makes the first attempt. Returns false if no later attempt can succeed. */
    private boolean protect() {
        return attempt(
                // The retries of the write do not read again, because they would mistake this run's protection for
                // an earlier one.
                () -> retryUntil(runEnded).get(api::read),
                found -> {
                    if (found.isProtected()) {
                        log.info("this instance is already protected from scale-in");
                    } else if (!runEnded.isDone()) {
                        retryUntil(runEnded).run(() -> set(found.group()));
                    }
                },
                log::error);
    }

    /** Makes a later attempt, without retries. Returns false if no further attempt can succeed. */
    private boolean restoreIfMissing() {
        return attempt(
                () -> api.readWithin(LONGEST_LATER_READ),
                found -> {
                    if (!found.isProtected() && !runEnded.isDone()) {
                        set(found.group());
                    }
                },
                log::warn);
    }

    /** A rejected read means a denial or an instance outside a group. A write is also rejected until the instance is in service. */
    private boolean attempt(Supplier<Protection> read, Consumer<Protection> change, Consumer<String> report) {
        Protection found;
        try {
            found = read.get();
        } catch (RollcallException e) {
            report.accept(UNPROTECTED + e.getMessage());
            return e.isTransient();
        }
        try {
            change.accept(found);
            return true;
        } catch (RollcallException e) {
            report.accept(UNPROTECTED + e.getMessage());
            return e.exit() != ExitCode.REFUSED;
        }
    }

    /** Returns false if the run has ended. */
    private boolean awaitNextRead() {
        time.await(SHORTEST_INTERVAL.plusMillis((long) (JITTER.toMillis() * time.random())), runEnded);
        return !runEnded.isDone();
    }

    /** A request can take effect despite a transient failure. Only a rejection proves that it did not. */
    private void set(String group) {
        Optional<String> before = changedGroup;
        changedGroup = Optional.of(group);
        try {
            api.write(new Protection(group, /* isProtected= */ true));
            log.info("protected this instance from scale-in");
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
