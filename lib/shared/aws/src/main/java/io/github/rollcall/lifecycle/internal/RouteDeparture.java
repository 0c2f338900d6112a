package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The whole state of the departure from one route. The value is immutable, and its transitions and decisions are pure. {@link RouteExit}
 * makes the requests, and {@link LeaveSteps} decides when an attempt starts.
 *
 * @param latest the result of the last request; only {@link #outcome} may decide about a hook or an exit code
 * @param wasObserved true if any attempt has waited for a drain
 * @param leftAt when the last attempt to leave reached its outcome; a recheck does not change it
 * @param confirmedAt when the last attempt of either kind reached its outcome
 */
@NullMarked
record RouteDeparture(
        Phase phase,
        LeaveOutcome latest,
        DrainClock clock,
        boolean wasObserved,
        Optional<Moment> leftAt,
        Optional<Moment> confirmedAt) {
    /**
     * What the route's thread does. An attempt takes one of these paths, and a later attempt starts where the last one has ended.
     *
     * <pre>{@code
     * LEAVING    -> FINISHED
     * RECHECKING -> FINISHED
     * RECHECKING -> DRAINING_AGAIN -> DRAINED_AGAIN
     * }</pre>
     */
    enum Phase {
        /** It withdraws the instance and waits for the drain. */
        LEAVING,
        /** It checks an earlier outcome, or retries a misconfigured route. It may withdraw again, but no linger follows. */
        RECHECKING,
        /** The recheck has led to another drain within the drain timeout. */
        DRAINING_AGAIN,
        /** The attempt has ended. */
        FINISHED,
        /** The recheck has ended after another drain, so the linger must be repeated. */
        DRAINED_AGAIN
    }

    /** Returns the state before the first request. */
    static RouteDeparture initial() {
        return new RouteDeparture(
                Phase.LEAVING, unanswered(), new DrainClock.NotStarted(), false, Optional.empty(), Optional.empty());
    }

    // Transitions

    /** Starts an attempt to leave. It continues an unfinished drain, or else starts again with the whole timeout. */
    RouteDeparture leaving() {
        // The outcome of a soft drain does not hold for another attempt.
        RouteDeparture from = isShortened() ? after(new LeaveOutcome.Withdrawn()) : this;
        return from.in(Phase.LEAVING).with(isDrainUnfinished() ? clock : new DrainClock.NotStarted());
    }

    RouteDeparture rechecking() {
        return in(Phase.RECHECKING);
    }

    RouteDeparture after(LeaveOutcome result) {
        return new RouteDeparture(phase, result, clock, wasObserved, leftAt, confirmedAt);
    }

    /** Records the result of a withdrawal, which begins a new drain if it is accepted. */
    RouteDeparture afterWithdrawal(LeaveOutcome result, Moment now) {
        return after(result).with(result instanceof LeaveOutcome.Withdrawn ? clock.withdrawn(now) : clock);
    }

    RouteDeparture waitBegins(Moment now) {
        return new RouteDeparture(phase, latest, clock.waitBegins(now), true, leftAt, confirmedAt);
    }

    RouteDeparture waitEnds(Moment now) {
        return with(clock.waitEnds(now));
    }

    /** The recheck could not confirm the outcome. No linger follows once the timeout is used up, so that the repetitions end. */
    RouteDeparture refuted(Moment now, Duration drainTimeout) {
        RouteDeparture next = with(clock.resumed(now));
        return next.hasTimeLeft(now, drainTimeout) ? next.drainingAgain() : next;
    }

    RouteDeparture drainingAgain() {
        return in(Phase.DRAINING_AGAIN);
    }

    /** The attempt has reached its outcome. */
    RouteDeparture established(Moment now) {
        Optional<Moment> left = phase == Phase.LEAVING ? Optional.of(now) : leftAt;
        return new RouteDeparture(phase, latest, clock, wasObserved, left, Optional.of(now));
    }

    /** The attempt has ended, and its outcome becomes visible. */
    RouteDeparture finished() {
        return in(phase == Phase.DRAINING_AGAIN ? Phase.DRAINED_AGAIN : Phase.FINISHED);
    }

    private RouteDeparture in(Phase next) {
        return new RouteDeparture(next, latest, clock, wasObserved, leftAt, confirmedAt);
    }

    private RouteDeparture with(DrainClock next) {
        return new RouteDeparture(phase, latest, next, wasObserved, leftAt, confirmedAt);
    }

    // Decisions within an attempt

    /** Returns true if the withdrawal is accepted, and nothing has seen the end of the drain. */
    boolean isDrainUnfinished() {
        return LeavePolicy.isUnawaited(latest) || LeavePolicy.isUnobserved(latest);
    }

    /**
     * Returns true if a recheck with this result leaves the outcome as it is. A timeout from before the hook does not excuse a drain,
     * because another client may have begun a new drain while the route was not observed.
     */
    boolean isConfirmedBy(Route.State read, Moment now, Duration drainTimeout) {
        return switch (read) {
            case ABSENT -> true;
            case DRAINING ->
                latest instanceof LeaveOutcome.TimedOut && isFromThisHook(now) && !hasTimeLeft(now, drainTimeout);
            case REGISTERED -> false;
        };
    }

    /** Returns true if the wait has timed out, but a hook has begun during the wait, and earlier drains do not count against it. */
    boolean isExtendedByHook(Moment waitStart, Moment now, Duration drainTimeout) {
        return latest instanceof LeaveOutcome.TimedOut
                && !now.heldSince().equals(waitStart.heldSince())
                && hasTimeLeft(now, drainTimeout);
    }

    private boolean isFromThisHook(Moment now) {
        return confirmedAt
                .filter(then -> then.heldSince().equals(now.heldSince()))
                .isPresent();
    }

    private boolean hasTimeLeft(Moment now, Duration drainTimeout) {
        return clock.left(drainTimeout, now).compareTo(Duration.ZERO) > 0;
    }

    /** Returns true if a recheck that cannot read the route must repeat the drain, because the last one ended before the hook began. */
    boolean needsDrainIfUnreadable() {
        return confirmedAt.filter(Moment::isHeld).isEmpty();
    }

    // Decisions between attempts

    boolean isRunning() {
        return phase != Phase.FINISHED && phase != Phase.DRAINED_AGAIN;
    }

    /** Returns the outcome. It is unknown while an attempt is running. */
    LeaveOutcome outcome() {
        return isRunning() ? unanswered() : latest;
    }

    boolean isMisconfigured() {
        return outcome() instanceof LeaveOutcome.Misconfigured;
    }

    boolean hasDrainedAgain() {
        return phase == Phase.DRAINED_AGAIN;
    }

    /** Returns true if the route was left without a notice or without a wait for the drain. A termination hook needs both. */
    boolean isInsufficientForHook() {
        return leftAt.filter(Moment::isUnderNotice).isEmpty() || LeavePolicy.isUnawaited(latest);
    }

    /** Returns true if a soft drain has ended the wait before the end of the drain. */
    boolean isShortened() {
        return outcome() instanceof LeaveOutcome.StillDraining;
    }

    /** Returns true if the instance was out, and another client has had time to change that. */
    boolean isOutdated(Moment now) {
        boolean isCurrent = confirmedAt
                .filter(Moment::isHeld)
                .filter(then -> Recency.isOutcomeCurrent(Duration.ofNanos(now.nanoTime() - then.nanoTime())))
                .isPresent();
        return LeavePolicy.isOut(outcome(), true) && !isCurrent;
    }

    boolean isUnobservedSinceBeforeStop() {
        return leftAt.filter(Moment::isStopping).isEmpty() && LeavePolicy.isUnobserved(outcome());
    }

    private static LeaveOutcome unanswered() {
        return new LeaveOutcome.Unknown(new RollcallException(ExitCode.TEMPORARY, "timed out waiting for AWS"));
    }
}
