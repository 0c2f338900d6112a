package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.HookApi.Outcome;
import io.github.rollcall.lifecycle.HookRules.Action;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks one lifecycle hook, sends its heartbeats and completes it. One thread may act, and any thread may read. */
@NullMarked
final class HookClient {
    /** This is a third of the shortest heartbeat timeout that AWS allows. */
    private static final Duration SHORTEST_HEARTBEAT = Duration.ofSeconds(10);

    private static final Duration LONGEST_HEARTBEAT = Duration.ofMinutes(1);
    private static final RetryPolicies ACTIONS = new RetryPolicies(Duration.ofSeconds(1), Duration.ofSeconds(8));
    private static final RetryPolicies CHECKS = new RetryPolicies(Duration.ofSeconds(2), Duration.ofMinutes(5));
    private static final Duration SHORTEST_RETRY = Duration.ofMillis(250);

    private final Hook hook;
    private final HookApi api;
    private final Log log;
    private final OutageLog checkOutage;
    private final OutageLog actionOutage;

    private Optional<Duration> heartbeatInterval = Optional.empty();
    private int retries;

    /** This is the target state for which the hook needs no further call, or null if there is none. */
    private volatile @Nullable TargetState finishedFor;

    HookClient(Hook hook, HookApi api) {
        this.hook = hook;
        this.api = api;
        this.log = Log.of("hook/" + hook.name());
        this.checkOutage = new OutageLog(log);
        this.actionOutage = new OutageLog(log);
    }

    /**
     * Makes the calls that are due. A failed check does not prevent a completion, which needs fewer permissions.
     *
     * @return the time until the next step, or nothing if no step is needed before the arguments change
     */
    Optional<Duration> step(TargetState target, Progress progress) {
        if (finishedFor != target) {
            finishedFor = null;
        }
        Optional<Duration> nextAction = act(target, pending(target, progress));
        Optional<Duration> nextCheck = checkIfNeeded();
        return nextAction.or(() -> nextCheck);
    }

    /** Returns the call that is still to be made in this state. */
    Action pending(TargetState target, Progress progress) {
        return finishedFor == target ? Action.NONE : HookRules.action(hook.kind(), target, progress);
    }

    private Optional<Duration> act(TargetState target, Action action) {
        if (action == Action.NONE) {
            retries = 0;
            return Optional.empty();
        }
        try {
            Outcome outcome = action == Action.HEARTBEAT ? api.heartbeat(hook) : api.complete(hook);
            Optional<Duration> next = outcome == Outcome.ACCEPTED ? accepted(target, action) : notActive(target);
            actionOutage.recovered();
            return next;
        } catch (RollcallException e) {
            actionOutage.failed(e, "retrying");
            return retry();
        }
    }

    private Optional<Duration> accepted(TargetState target, Action action) {
        retries = 0;
        if (action == Action.HEARTBEAT) {
            log.debug("heartbeat sent");
            return Optional.of(heartbeatInterval.orElse(SHORTEST_HEARTBEAT));
        }
        log.info("lifecycle hook completed");
        finishedFor = target;
        return Optional.empty();
    }

    private Optional<Duration> notActive(TargetState target) {
        String actual = api.lifecycleState();
        if (HookRules.isPastWaiting(target, actual)) {
            log.info("the instance is not waiting for this hook", "state", actual);
            finishedFor = target;
            return Optional.empty();
        }
        if (retries == 0) {
            log.info("the lifecycle action is not active; retrying", "state", actual);
        }
        return retry();
    }

    private Optional<Duration> retry() {
        return Optional.of(ACTIONS.delay(++retries).plus(SHORTEST_RETRY));
    }

    private Optional<Duration> checkIfNeeded() {
        if (heartbeatInterval.isPresent()) {
            return Optional.empty();
        }
        try {
            check();
            checkOutage.recovered();
            return Optional.empty();
        } catch (RollcallException e) {
            checkOutage.failed(e, "retrying");
            return Optional.of(CHECKS.delay(checkOutage.failures()).plus(SHORTEST_RETRY));
        }
    }

    /**
     * Checks the hook and the permissions once.
     *
     * @throws RollcallException if the hook cannot be used
     */
    void check() {
        Duration timeout = api.check(hook);
        long seconds = Math.max(SHORTEST_HEARTBEAT.toSeconds(), timeout.toSeconds() / 3);
        heartbeatInterval = Optional.of(Duration.ofSeconds(Math.min(seconds, LONGEST_HEARTBEAT.toSeconds())));
        log.info("lifecycle hook found", "heartbeat-timeout", timeout);
    }

    Hook hook() {
        return hook;
    }

    /** Returns why the last check or call failed, or null if both succeeded. */
    @Nullable
    RollcallException failure() {
        RollcallException ofCheck = checkOutage.current();
        return ofCheck != null ? ofCheck : actionOutage.current();
    }
}
