package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One departure: withdraw, confirm, drain, linger and report. A stop continues a departure that a notice has started. A
 * notice that arrives during a stop repeats the steps, so that a hook always follows a drain and a linger, in that order.
 * Another client can undo a departure, so the routes are checked again before a termination hook is completed.
 *
 * <p>After a linger, an earlier notice or a failed completion, each load balancer is read once more. While the hook is not
 * active yet, the tool sends heartbeats and does not poll the load balancers. No linger follows a registration that begins and
 * is drained between two reads.
 *
 * <p>If that read fails for 2 minutes or is denied, the tool deregisters the instance again. It also repeats the drain, if the
 * last one ended or timed out before the hook began to wait.
 *
 * <p>Only an observation from the last few seconds completes the termination hook.
 */
@NullMarked
final class LeaveSteps {
    /** A route that gives up at its deadline has this long to log the reason. */
    private static final Duration GRACE = Duration.ofMillis(500);

    /** If a recheck takes longer than this, the hook gets heartbeats again. */
    private static final Duration QUICK_RECHECK = Duration.ofSeconds(5);

    private final LeaveLimits limits;
    private final TriggerTracker triggers;
    private final Period period;
    private final Log log;
    private final List<RouteExit> exits = new CopyOnWriteArrayList<>();
    private boolean isReportedOut;
    private boolean isAbandonedHookLogged;

    LeaveSteps(LeaveLimits limits, Period period, Log log) {
        this.limits = limits;
        this.triggers = limits.triggers();
        this.period = period;
        this.log = log;
    }

    /**
     * Runs the steps, at most until the period is over.
     *
     * @param routes passes on the routes. A route may pass on further routes while it withdraws.
     */
    void run(Consumer<Consumer<Route>> routes) {
        routes.accept(this::add);
        continueSteps();
    }

    private void continueSteps() {
        boolean areFinished = awaitRoutes();
        while (!period.isOver()) {
            if (areFinished && isAnyInsufficient()) {
                exitsWhere(this::isInsufficient).forEach(this::start);
                areFinished = awaitRoutes();
            } else if (linger(areFinished ? period.orUntil(this::isAnyInsufficient) : period)) {
                if (!areFinished || !recheckForHook()) {
                    report();
                    return;
                }
                areFinished = areRoutesFinished();
            }
        }
    }

    /** Keeps the report up to date until the stop. It confirms the report for a hook, and retries a misconfigured route. */
    void awaitStop() {
        Polling retries = Polling.ofReads(period.timeline()::random);
        while (!period.isOver()) {
            boolean isMisconfigured = isMisconfigured();
            period.await(
                    () -> triggers.isStopping() || triggers.isConfirmationDue(),
                    isMisconfigured ? retries.nextPause() : Timeline.FOREVER);
            if (period.isOver() || (triggers.isStopping() && !triggers.isConfirmationDue())) {
                return;
            }
            if (isMisconfigured && recheck(RouteDeparture::isMisconfigured)) {
                continueSteps();
            } else {
                confirm();
            }
            if (triggers.isStopping()) {
                return;
            }
        }
    }

    /** Reports the progress again. If a termination hook depends on it, it first checks the routes and leaves them again if necessary. */
    void confirm() {
        if (recheckForHook()) {
            continueSteps();
        } else {
            report();
        }
    }

    private boolean recheckForHook() {
        return triggers.isHeld() && !isMisconfigured() && recheck(state -> state.isOutdated(triggers.now()));
    }

    /** Returns true if a route was left again, so that the linger must be repeated. */
    private boolean recheck(Predicate<RouteDeparture> which) {
        List<RouteExit> chosen = exitsWhere(which);
        chosen.forEach(exit -> exit.startRecheck(period, this::wakeIfFinished));
        if (!period.await(this::areRoutesFinished, QUICK_RECHECK)) {
            report(Progress.IN_TRANSITION);
        }
        if (!awaitRoutes() || chosen.stream().noneMatch(exit -> exit.state().hasDrainedAgain())) {
            return false;
        }
        report(Progress.IN_TRANSITION);
        return true;
    }

    /** Polls a drain again that could not be observed under the notice, because it may have ended before the stop. */
    void reviewAtStop() {
        List<RouteExit> failing =
                exitsWhere(state -> state.isUnobservedSinceBeforeStop() && exitCode(state) != ExitCode.OK);
        if (!failing.isEmpty()) {
            failing.forEach(this::start);
            if (awaitRoutes()) {
                confirm();
            } else {
                report();
            }
        }
    }

    /** Returns the highest exit code of all routes. */
    int exitCode() {
        return states().mapToInt(this::exitCode).max().orElse(ExitCode.OK);
    }

    private int exitCode(RouteDeparture state) {
        return limits.policy().exitCode(state.outcome(), limits.mode());
    }

    private Stream<RouteDeparture> states() {
        return exits.stream().map(RouteExit::state);
    }

    private List<RouteExit> exitsWhere(Predicate<RouteDeparture> condition) {
        return exits.stream().filter(exit -> condition.test(exit.state())).toList();
    }

    private boolean isMisconfigured() {
        return states().anyMatch(RouteDeparture::isMisconfigured);
    }

    private void add(Route route) {
        RouteExit exit = new RouteExit(route, limits);
        exits.add(exit);
        start(exit);
    }

    private void start(RouteExit exit) {
        exit.start(period, this::wakeIfFinished);
    }

    private void wakeIfFinished() {
        if (areRoutesFinished()) {
            period.wakeup().wake();
        }
    }

    /** The list is read again afterwards, because a route may have added another one just before it finished. */
    private boolean areRoutesFinished() {
        int count = exits.size();
        return states().noneMatch(RouteDeparture::isRunning) && count == exits.size();
    }

    /** Returns true if every route has finished. A stopping daemon does not wait for a request that hangs beyond its limits. */
    private boolean awaitRoutes() {
        long start = period.nanoTime();
        boolean isDaemon = limits.mode() == LeavePolicy.Mode.DAEMON;
        period.await(() -> areRoutesFinished() || (isDaemon && triggers.isStopping()), Timeline.FOREVER);
        Duration limit = Duration.ZERO;
        while (!areRoutesFinished() && !period.isOver()) {
            Duration drain = limits.longestDrain();
            limit = Collections.max(List.of(
                    limit,
                    limits.retryFor().plus(limits.extension()).plus(drain).plus(GRACE)));
            Duration left = limit.minus(period.since(triggers.orStop(start)));
            if (left.isNegative() || left.isZero()) {
                exitsWhere(RouteDeparture::isRunning).forEach(RouteExit::logAbandoned);
                return false;
            }
            period.await(this::areRoutesFinished, left);
        }
        return !period.isOver();
    }

    /** Returns true if a termination hook depends on a route that must be left again. */
    private boolean predatesHook() {
        return triggers.isForHook() && states().anyMatch(RouteDeparture::isInsufficientForHook);
    }

    private boolean isAnyInsufficient() {
        return states().anyMatch(this::isInsufficient);
    }

    /** Returns true if a hook has arrived that needs a longer wait than the route has had. */
    private boolean isInsufficient(RouteDeparture state) {
        return (triggers.isForHook() && state.isInsufficientForHook())
                || (state.isShortened() && !limits.allowsSoftDrain());
    }

    /** Returns false if the linger was interrupted. */
    private boolean linger(Period wanted) {
        Duration linger = exits.stream()
                .filter(RouteExit::needsLinger)
                .map(RouteExit::linger)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
        if (!linger.isZero() && limits.isServing()) {
            log.info("lingering", "for", linger);
            wanted.await(() -> !limits.isServing(), linger);
        }
        return !wanted.isOver();
    }

    /** This is the only place in which a tool's departure can complete a hook. */
    private void report() {
        boolean hasHook = triggers.hasTerminationHook();
        List<LeaveOutcome> outcomes = states().map(RouteDeparture::outcome).toList();
        boolean isOut = outcomes.stream().allMatch(outcome -> LeavePolicy.isOut(outcome, hasHook))
                && (!hasHook || (triggers.isUnderNotice() && !predatesHook()));
        if (isOut && !isReportedOut && !triggers.isStopping()) {
            log.info("out of service until the notice ends");
        }
        if (!isMisconfigured()) {
            report(isOut ? Progress.OUT : Progress.IN_TRANSITION);
            return;
        }
        // A report would restart the heartbeats after each retry.
        if (isReportedOut) {
            report(Progress.IN_TRANSITION);
        }
        triggers.stopHeartbeats(period);
        if (triggers.isHeld() && !isAbandonedHookLogged) {
            isAbandonedHookLogged = true;
            log.error("cannot confirm that the instance has left; the termination hook is not completed and ends with"
                    + " its timeout");
        }
    }

    private void report(Progress progress) {
        isReportedOut = progress == Progress.OUT;
        triggers.report(period, progress);
    }
}
