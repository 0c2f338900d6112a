package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Drained;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Misconfigured;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.NeverRegistered;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Presumed;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.RegisteredAgain;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.StillDraining;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.TimedOut;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Unknown;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Withdrawn;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the requests that take the instance out of one route, and records their results in a {@link RouteDeparture}. Each attempt has a
 * thread, and the next attempt may start only after the last one has finished. Any thread may read the state.
 */
@NullMarked
final class RouteExit {
    /** A recheck is retried this long if AWS throttles or is unreachable. */
    private static final Duration RECHECK_PATIENCE = Duration.ofMinutes(2);

    private static final String REGISTERED_AGAIN =
            "the instance is registered again, probably by another client; deregistering again";

    private final Route route;
    private final LeaveLimits limits;
    private final TriggerTracker triggers;
    private final Log log;
    private final Withdrawal withdrawal;
    private volatile RouteDeparture state = RouteDeparture.initial();

    RouteExit(Route route, LeaveLimits limits) {
        this.route = route;
        this.limits = limits;
        this.triggers = limits.triggers();
        this.log = route.log();
        this.withdrawal = new Withdrawal(route, limits);
    }

    RouteDeparture state() {
        return state;
    }

    /** Leaves the route on a new thread, or continues from the last outcome. */
    void start(Period period, Runnable afterwards) {
        state = state.leaving();
        startAttempt(period, afterwards, () -> {
            if (state.isDrainUnfinished()) {
                drainUntilOut(period);
            } else {
                withdrawAndDrain(period);
            }
            state = state.established(triggers.now());
            tellRoute(period);
        });
    }

    /** Checks the last outcome on a new thread, and leaves again if it is no longer true. */
    void startRecheck(Period period, Runnable afterwards) {
        LeaveOutcome before = state.outcome();
        state = state.rechecking();
        startAttempt(period, afterwards, () -> {
            if (before instanceof Misconfigured) {
                retryMisconfigured(period);
            } else {
                recheck(period);
            }
            state = state.established(triggers.now());
            if (!before.getClass().isInstance(state.latest())) {
                tellRoute(period);
            }
        });
    }

    private void startAttempt(Period period, Runnable afterwards, Runnable attempt) {
        period.timeline().start("leave", () -> {
            try {
                attempt.run();
            } catch (RuntimeException | Error e) {
                RollcallException cause = new RollcallException(Tool.internalError(log, e), "internal error");
                state = state.after(new Unknown(cause));
            }
            state = state.finished();
            afterwards.run();
        });
    }

    private void tellRoute(Period period) {
        if (!period.isOver()) {
            route.ended(state.latest(), period, triggers);
        }
    }

    private void retryMisconfigured(Period period) {
        withdrawAndDrain(period);
        if (!(state.latest() instanceof Misconfigured) && hadTraffic()) {
            state = state.drainingAgain();
        }
    }

    private void recheck(Period period) {
        Route.State read;
        try {
            read = read(period);
        } catch (RollcallException e) {
            if (!period.isOver()) {
                withoutRecheck(period, e);
            }
            return;
        }
        if (state.isConfirmedBy(read, triggers.now(), drainTimeout())) {
            return;
        }
        state = state.refuted(triggers.now(), drainTimeout());
        if (read == Route.State.REGISTERED) {
            log.warn(REGISTERED_AGAIN);
            withdrawAndDrain(period);
        } else {
            log.info("the instance is not drained any more; waiting again");
            state = state.after(new Withdrawn());
            drainUntilOut(period);
        }
    }

    private Route.State read(Period period) {
        Polling polling = Polling.ofReads(period.timeline()::random);
        long start = period.nanoTime();
        return Retry.withDelays((failure, failures) -> polling.nextPause())
                .when(error -> error.isTransient()
                        && !LeavePolicy.isUnobserved(state.latest())
                        && !limits.extension().isZero()
                        && period.since(start).compareTo(RECHECK_PATIENCE) < 0)
                .clock(period::nanoTime, period::sleep)
                .get(() -> polling.call(() -> route.recheck(period)));
    }

    /** The instance may have been registered again, so at least the withdrawal is repeated. */
    private void withoutRecheck(Period period, RollcallException cause) {
        if (state.needsDrainIfUnreadable()) {
            log.warn("cannot check that the instance is still out; leaving again: " + cause.getMessage());
            state = state.refuted(triggers.now(), drainTimeout());
            withdrawAndDrain(period);
            return;
        }
        try {
            route.repeatWithdrawal(period);
        } catch (RollcallException e) {
            log.warn("cannot check that the instance is still out; continuing: " + e.getMessage());
        }
    }

    private void withdrawAndDrain(Period period) {
        if (withdraw(period)) {
            drainUntilOut(period);
        }
    }

    /** Returns true if a drain follows. */
    private boolean withdraw(Period period) {
        LeaveOutcome result = withdrawal.run(period);
        state = state.afterWithdrawal(result, triggers.now());
        return result instanceof Withdrawn;
    }

    /** Under a notice, it undoes each registration that another client makes during the drain. */
    private void drainUntilOut(Period period) {
        do {
            drain(period);
            if (!(state.latest() instanceof RegisteredAgain) || !triggers.isUnderNotice() || period.isOver()) {
                return;
            }
            log.warn(REGISTERED_AGAIN);
        } while (withdraw(period));
    }

    private void drain(Period period) {
        if (!drainSoftly(period) && limits.awaitsDrain() && !period.isOver()) {
            observe(period.orUntil(() -> !limits.awaitsDrain()));
            logIfUnobserved(state.latest(), drainTimeout());
        }
        if (state.isDrainUnfinished() && !limits.isServing()) {
            state = state.after(new Drained());
        }
    }

    /** Returns true if a soft drain has reached an outcome. Otherwise the ordinary wait applies, and continues the same drain. */
    private boolean drainSoftly(Period period) {
        Optional<Duration> timeout = limits.softTimeout();
        if (timeout.isEmpty()) {
            return false;
        }
        Period wanted = period.orUntil(() -> limits.softTimeout().isEmpty());
        state = state.waitBegins(triggers.now());
        LeaveOutcome result = route.observeSoftly(wanted, timeout.get(), triggers);
        state = state.waitEnds(triggers.now()).after(result);
        logIfUnobserved(result, timeout.get());
        return !(result instanceof Withdrawn);
    }

    private void observe(Period wanted) {
        Moment start;
        do {
            start = triggers.now();
            state = state.waitBegins(start);
            LeaveOutcome result = route.observe(wanted, state.clock().left(drainTimeout(), start), triggers);
            state = state.waitEnds(triggers.now()).after(result);
        } while (state.isExtendedByHook(start, triggers.now(), drainTimeout()));
    }

    private void logIfUnobserved(LeaveOutcome result, Duration timeout) {
        switch (result) {
            case Presumed(String reason) -> log.warn("the drain could not be confirmed; continuing", "reason", reason);
            case TimedOut(String reason)
            when limits.policy().unobservedDrain() == LeavePolicy.UnobservedDrain.FAILS ->
                log.error(
                        "not drained in " + Durations.format(timeout) + "; see docs/lifecycle.md#choosing-the-timeouts",
                        "last",
                        reason);
            case TimedOut(String reason) ->
                log.warn("not drained after --drain-timeout; continuing", "after", timeout, "reason", reason);
            case Withdrawn _
            when !limits.isServing() -> log.info("stopped waiting for the drain because the command has exited");
            case Withdrawn _,
                    Drained _,
                    NeverRegistered _,
                    StillDraining _,
                    RegisteredAgain _,
                    Unknown _,
                    Misconfigured _ -> {}
        }
    }

    private Duration drainTimeout() {
        return limits.policy().drainTimeout();
    }

    /** An earlier process may have registered the instance, so an observed drain counts as traffic. */
    private boolean hadTraffic() {
        return state.wasObserved() || route.hadTraffic();
    }

    /** A linger would prolong an outage, as the wait for the drain would. */
    boolean needsLinger() {
        return hadTraffic() && state.outcome() != StillDraining.TARGET_EMPTY;
    }

    /** Returns the longer of the policy's linger and the route's own. */
    Duration linger() {
        return Collections.max(List.of(limits.policy().linger(), route.linger()));
    }

    void logAbandoned() {
        String left = state.latest() instanceof Withdrawn ? "draining" : "registered";
        log.error("timed out waiting for AWS; the instance may still be " + left);
    }
}
