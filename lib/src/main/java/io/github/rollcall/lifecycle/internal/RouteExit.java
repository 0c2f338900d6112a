package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Withdraws the instance from one route and waits for its drain. One thread at a time may act, and any thread may read. */
@NullMarked
final class RouteExit {
    /** A withdrawal is not repeated if less time than this remains. */
    private static final Duration LAST_CHANCE = Duration.ofMillis(500);

    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

    /** An outcome that is older than this is checked again before it completes a hook. */
    private static final Duration CURRENT_FOR = Duration.ofSeconds(1);

    /** That check is retried this long if AWS throttles or is unreachable. */
    private static final Duration RECHECK_PATIENCE = Duration.ofMinutes(2);

    private static final String REGISTERED_AGAIN =
            "the instance is registered again, probably by another client; deregistering again";

    private final Route route;
    private final LeaveLimits limits;
    private final TriggerTracker triggers;
    private final Log log;
    private final OutageLog outage;
    private OptionalLong drainStart = OptionalLong.empty();
    private long drainEnd;
    private boolean hasResumedDrain;
    private volatile LeaveOutcome outcome = unanswered();
    private volatile boolean isRunning = true;
    private volatile boolean wasObserved;
    private volatile boolean endedUnderNotice;
    private volatile boolean endedDuringStop;
    private volatile boolean hasDrainedAgain;

    /** This is when the outcome was last established while a termination hook was waiting. */
    private volatile OptionalLong confirmedAt = OptionalLong.empty();

    RouteExit(Route route, LeaveLimits limits) {
        this.route = route;
        this.limits = limits;
        this.triggers = limits.triggers();
        this.log = route.log();
        this.outage = new OutageLog(log);
    }

    /** Leaves the route on a new thread, or continues from the last outcome. */
    void start(Period period, Runnable afterwards) {
        start(period, afterwards, () -> {
            outcome = leave(period);
            endedUnderNotice = triggers.isUnderNotice();
            endedDuringStop = triggers.isStopping();
            return true;
        });
    }

    /** Checks the last outcome on a new thread, and leaves again if it is no longer true. */
    void startRecheck(Period period, Runnable afterwards) {
        hasDrainedAgain = false;
        start(period, afterwards, () -> {
            LeaveOutcome before = outcome;
            outcome = before instanceof LeaveOutcome.Misconfigured ? retryMisconfigured(period) : recheck(period);
            return !before.getClass().isInstance(outcome);
        });
    }

    /** The attempt sets the outcome, and returns true if the route must be told. */
    private void start(Period period, Runnable afterwards, BooleanSupplier attempt) {
        isRunning = true;
        period.timeline().start("leave", () -> {
            try {
                boolean isNew = attempt.getAsBoolean();
                confirmedAt = triggers.isHeld() ? OptionalLong.of(period.nanoTime()) : OptionalLong.empty();
                if (isNew && !period.isOver()) {
                    route.ended(outcome, period, triggers);
                }
            } catch (RuntimeException | Error e) {
                outcome = new LeaveOutcome.Unknown(new RollcallException(Tool.internalError(log, e), "internal error"));
            }
            isRunning = false;
            afterwards.run();
        });
    }

    private LeaveOutcome leave(Period period) {
        if (outcome instanceof LeaveOutcome.Withdrawn || LeavePolicy.isUnobserved(outcome)) {
            return drainUntilOut(period);
        }
        drainStart = OptionalLong.empty();
        return withdrawAndDrain(period);
    }

    private LeaveOutcome withdrawAndDrain(Period period) {
        outcome = withdraw(period);
        return outcome instanceof LeaveOutcome.Withdrawn ? drainUntilOut(period) : outcome;
    }

    private LeaveOutcome retryMisconfigured(Period period) {
        LeaveOutcome result = withdrawAndDrain(period);
        hasDrainedAgain = !(result instanceof LeaveOutcome.Misconfigured) && hadTraffic();
        return result;
    }

    private LeaveOutcome recheck(Period period) {
        Route.State state;
        try {
            state = read(period);
        } catch (RollcallException e) {
            return period.isOver() ? outcome : withoutRecheck(period, e);
        }
        if (state == Route.State.ABSENT
                || (state == Route.State.DRAINING && outcome instanceof LeaveOutcome.TimedOut)) {
            return outcome;
        }
        resumeDrain(period);
        if (state == Route.State.REGISTERED) {
            log.warn(REGISTERED_AGAIN);
            return withdrawAndDrain(period);
        }
        log.info("the instance is not drained any more; waiting again");
        outcome = new LeaveOutcome.Withdrawn();
        return drainUntilOut(period);
    }

    private Route.State read(Period period) {
        Polling polling = Polling.ofReads(period.timeline()::random);
        long start = period.nanoTime();
        return Retry.withDelays((failure, failures) -> polling.nextPause())
                .when(error -> error.isTransient()
                        && !LeavePolicy.isUnobserved(outcome)
                        && !limits.extension().isZero()
                        && period.since(start).compareTo(RECHECK_PATIENCE) < 0)
                .clock(period::nanoTime, period::sleep)
                .get(() -> polling.call(() -> route.recheck(period)));
    }

    /** The instance may have been registered again. A full drain is repeated only if the last one ended before the hook began. */
    private LeaveOutcome withoutRecheck(Period period, RollcallException cause) {
        if (confirmedAt.isEmpty() && !(outcome instanceof LeaveOutcome.TimedOut)) {
            log.warn("cannot check that the instance is still out; leaving again: " + cause.getMessage());
            resumeDrain(period);
            return withdrawAndDrain(period);
        }
        try {
            route.repeatWithdrawal(period);
        } catch (RollcallException e) {
            log.warn("cannot check that the instance is still out; continuing: " + e.getMessage());
        }
        return outcome;
    }

    /**
     * All drains share one timeout. The time before the first repetition does not count. Later pauses do, so that a client that keeps
     * registering the instance cannot delay the hook indefinitely.
     */
    private void resumeDrain(Period period) {
        long now = period.nanoTime();
        long pause = hasResumedDrain ? 0 : now - drainEnd;
        long start = drainStart.isPresent() ? drainStart.getAsLong() + pause : now;
        drainStart = OptionalLong.of(start);
        hasResumedDrain = true;
        hasDrainedAgain = period.since(start).compareTo(limits.policy().drainTimeout()) < 0;
    }

    private LeaveOutcome drainUntilOut(Period period) {
        while (true) {
            outcome = drain(period);
            if (!(outcome instanceof LeaveOutcome.RegisteredAgain) || !triggers.isUnderNotice() || period.isOver()) {
                return outcome;
            }
            log.warn(REGISTERED_AGAIN);
            outcome = withdraw(period);
            if (!(outcome instanceof LeaveOutcome.Withdrawn)) {
                return outcome;
            }
        }
    }

    /** Retries until the time is over. Under a notice it then reports the failure, and continues until the stop. */
    private LeaveOutcome withdraw(Period period) {
        long start = period.nanoTime();
        for (Duration beforeStop = limits.retryFor(); ; beforeStop = Timeline.FOREVER) {
            try {
                return retry(period, start, beforeStop);
            } catch (RollcallException e) {
                LeaveOutcome unknown = new LeaveOutcome.Unknown(e);
                if (period.isOver() || triggers.isStopping()) {
                    return unknown;
                }
                route.ended(unknown, period, triggers);
            }
        }
    }

    private LeaveOutcome retry(Period period, long start, Duration beforeStop) {
        Polling polling = Polling.ofChanges(period.timeline()::random);
        AtomicReference<Duration> left = new AtomicReference<>(Duration.ZERO);
        return Retry.withDelays((failure, failures) -> pause(polling, Objects.requireNonNull(left.get())))
                .when(error -> {
                    Duration time = (triggers.isStopping() ? limits.retryFor() : beforeStop)
                            .minus(period.since(triggers.orStop(start)))
                            .plus(error.isTransient() ? limits.extension() : Duration.ZERO);
                    left.set(time);
                    return time.compareTo(LAST_CHANCE) >= 0;
                })
                .clock(period::nanoTime, time -> sleep(period, time))
                .logging(outage)
                .get(() -> polling.call(() -> route.withdraw(period, triggers)));
    }

    /** Pauses shrink towards the deadline. Otherwise a fleet would leave part of AWS's request limit unused and miss it. */
    private static Duration pause(Polling polling, Duration left) {
        long share = Math.max(left.toMillis() / 5, Math.min(left.toMillis() / 2, SHORTEST_PAUSE.toMillis()));
        return Duration.ofMillis(Math.min(polling.nextPause().toMillis(), share));
    }

    /** A stop ends the pause, because it sets a new deadline. */
    private boolean sleep(Period period, Duration time) {
        boolean wasStopping = triggers.isStopping();
        period.await(() -> triggers.isStopping() != wasStopping, time);
        return !period.isOver();
    }

    /** The timeout counts from the first wait, and a repeated withdrawal does not restart it. */
    private LeaveOutcome drain(Period period) {
        LeaveOutcome result = outcome;
        if (limits.awaitsDrain() && !period.isOver()) {
            wasObserved = true;
            drainStart = OptionalLong.of(drainStart.orElseGet(period::nanoTime));
            Duration left = limits.policy().drainTimeout().minus(period.since(drainStart.getAsLong()));
            result = route.observe(period.orUntil(() -> !limits.awaitsDrain()), left, triggers);
            drainEnd = period.nanoTime();
            logIfUnobserved(result);
            if (result instanceof LeaveOutcome.Withdrawn && !limits.isServing()) {
                log.info("stopped waiting for the drain because the command has exited");
            }
        }
        boolean isWithdrawn = result instanceof LeaveOutcome.Withdrawn || LeavePolicy.isUnobserved(result);
        return isWithdrawn && !limits.isServing() ? new LeaveOutcome.Drained() : result;
    }

    private void logIfUnobserved(LeaveOutcome result) {
        Duration timeout = limits.policy().drainTimeout();
        if (result instanceof LeaveOutcome.Presumed presumed) {
            log.warn("the drain could not be confirmed; continuing", "reason", presumed.reason());
        } else if (result instanceof LeaveOutcome.TimedOut late) {
            if (limits.policy().unobservedDrain() == LeavePolicy.UnobservedDrain.FAILS) {
                log.error("not drained in " + Durations.format(timeout), "last", late.reason());
            } else {
                log.warn("not drained after --drain-timeout; continuing", "after", timeout, "reason", late.reason());
            }
        }
    }

    /** Returns true if a termination hook depends on this route, and the last outcome is older than the notice. */
    boolean predatesHook() {
        return triggers.isForHook() && (!endedUnderNotice || outcome instanceof LeaveOutcome.Withdrawn);
    }

    /** Returns true if the instance was out, and another client has had time to change that. */
    boolean isOutdated(Period period) {
        OptionalLong time = confirmedAt;
        return LeavePolicy.isOut(outcome(), true)
                && (time.isEmpty() || period.since(time.getAsLong()).compareTo(CURRENT_FOR) >= 0);
    }

    boolean isMisconfigured() {
        return outcome() instanceof LeaveOutcome.Misconfigured;
    }

    /** Returns true if the last recheck has started another drain within the drain timeout, so that a linger must follow. */
    boolean hasDrainedAgain() {
        return hasDrainedAgain;
    }

    boolean isUnobservedSinceBeforeStop() {
        return !endedDuringStop && LeavePolicy.isUnobserved(outcome());
    }

    /** An earlier process may have registered the instance, so an observed drain counts as traffic. */
    boolean hadTraffic() {
        return wasObserved || route.hadTraffic();
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Returns the outcome. It is unknown while a request is still in progress. */
    LeaveOutcome outcome() {
        return isRunning ? unanswered() : outcome;
    }

    private static LeaveOutcome unanswered() {
        return new LeaveOutcome.Unknown(new RollcallException(ExitCode.TEMPORARY, "timed out waiting for AWS"));
    }

    void logAbandoned() {
        String state = outcome instanceof LeaveOutcome.Withdrawn ? "draining" : "registered";
        log.error("timed out waiting for AWS; the instance may still be " + state);
    }
}
