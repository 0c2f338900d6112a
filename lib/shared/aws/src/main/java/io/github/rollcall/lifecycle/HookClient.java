package io.github.rollcall.lifecycle;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.lifecycle.HookApi.Outcome;
import io.github.rollcall.lifecycle.HookRules.Action;
import io.github.rollcall.lifecycle.internal.HookErrors;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks one lifecycle hook, sends its heartbeats and completes it. One thread may act, and any thread may read. */
@NullMarked
final class HookClient {
    /** This is a third of the shortest heartbeat timeout that AWS allows. */
    private static final Duration SHORTEST_HEARTBEAT = Duration.ofSeconds(10);

    private static final Duration LONGEST_HEARTBEAT = Duration.ofMinutes(2);
    private static final Backoff CHECK_RETRIES = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(5), 0.2);

    /** While the lifecycle action is not active, the instance's state is read only once per this many attempts. */
    private static final int ATTEMPTS_PER_READ = 4;

    /** The result of a successful check, which holds only for that group. */
    private record Checked(Optional<String> group, Duration heartbeatInterval) {}

    private final Hook hook;
    private final HookApi api;
    private final Timeline timeline;
    private final Log log;
    private final OutageLog checkOutage;
    private final OutageLog actionOutage;
    private final Polling retries;
    private final Polling untilActive;

    private @Nullable Checked checked;
    private long nextCheckAt;
    private int inactiveAttempts;
    private String lastState = "";
    private boolean isStateDue;
    private TargetState timeoutReadFor = TargetState.UNKNOWN;
    private volatile Optional<TargetState> otherHookWaitsFor = Optional.empty();
    private volatile boolean wasChecked;
    private volatile boolean wasAwaited;

    /** This is the target state for which the hook needs no further call, or null if there is none. */
    private volatile @Nullable TargetState finishedFor;

    HookClient(Hook hook, HookApi api, Timeline timeline) {
        this.hook = hook;
        this.api = api;
        this.timeline = timeline;
        this.log = Log.of("hook/" + hook.name());
        this.checkOutage = new OutageLog(log);
        this.actionOutage = new OutageLog(log);
        this.retries = Polling.ofChanges(timeline::random);
        this.untilActive = Polling.ofReads(timeline::random);
        this.nextCheckAt = timeline.nanoTime();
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
        if (nextAction.isPresent() && timeline.since(nextCheckAt).isNegative()) {
            return nextAction;
        }
        Optional<Duration> nextCheck = checkIfNeeded();
        return nextAction.or(() -> nextCheck);
    }

    /** Returns the call that is still to be made in this state. */
    Action pending(TargetState target, Progress progress) {
        return finishedFor == target ? Action.NONE : HookRules.action(hook.kind(), target, progress);
    }

    private Optional<Duration> act(TargetState target, Action action) {
        if (action == Action.NONE) {
            restartPauses();
            timeoutReadFor = TargetState.UNKNOWN;
            return Optional.empty();
        }
        try {
            Optional<Duration> next = retries.call(() -> send(target, action));
            actionOutage.recovered();
            return next;
        } catch (RollcallException e) {
            actionOutage.failed(e, "retrying");
            Duration pause = retries.nextPause();
            // Several attempts must fit into the hook's timeout.
            return Optional.of(action == Action.HEARTBEAT ? min(pause, heartbeatInterval()) : pause);
        }
    }

    private Optional<Duration> send(TargetState target, Action action) {
        Outcome outcome = action == Action.HEARTBEAT ? api.heartbeat(hook) : api.complete(hook);
        if (outcome == Outcome.NO_ACTIVE_ACTION) {
            return notActive(target);
        }
        restartPauses();
        if (action == Action.HEARTBEAT) {
            log.debug("heartbeat sent");
            refreshTimeout(target);
            return Optional.of(shortenedByJitter(heartbeatInterval()));
        }
        log.info("lifecycle hook completed");
        finishedFor = target;
        return Optional.empty();
    }

    /**
     * The timeout may have been shortened since the check, so it is read once more when the heartbeats begin. If the first heartbeat has
     * failed, a fleet is probably leaving, and its heartbeats need the request limit.
     */
    private void refreshTimeout(TargetState target) {
        boolean isDue = timeoutReadFor != target
                && actionOutage.current() == null
                && !heartbeatInterval().equals(SHORTEST_HEARTBEAT);
        timeoutReadFor = target;
        if (isDue) {
            try {
                setTimeout(SingleAttempt.of(() -> api.heartbeatTimeout(hook)));
            } catch (RollcallException e) {
                log.debug("cannot read the heartbeat timeout again: " + e.getMessage());
            }
        }
    }

    /**
     * Tests with a heartbeat whether an inactive action has become active. Unlike a completion, that needs no check of the routes.
     *
     * @return the time until the next test, or nothing if the action may be active or needs no further call
     */
    Optional<Duration> pauseWhileInactive(TargetState target) {
        try {
            if (inactiveAttempts > 0 && retries.call(() -> api.heartbeat(hook)) == Outcome.NO_ACTIVE_ACTION) {
                if (!timeline.since(nextCheckAt).isNegative()) {
                    checkIfNeeded();
                }
                return notActive(target);
            }
        } catch (RollcallException e) {
            log.debug("cannot test whether the lifecycle action is active: " + e.getMessage());
        }
        return Optional.empty();
    }

    /** Makes the next attempts follow quickly and read the state again, because the process is about to exit. */
    void hurry() {
        isStateDue = true;
        untilActive.restart();
    }

    private Optional<Duration> notActive(TargetState target) {
        otherHookWaitsFor = Optional.of(target).filter(state -> HookRules.waitsForOtherHook(state, lastState));
        if (inactiveAttempts % ATTEMPTS_PER_READ == 0 || isStateDue) {
            String actual = readState();
            lastState = actual;
            isStateDue = false;
            if (HookRules.isPastWaiting(target, actual)) {
                log.info("the instance is not waiting for this hook", "state", actual);
                finishedFor = target;
                return Optional.empty();
            }
            if (inactiveAttempts == 0) {
                log.info("the lifecycle action is not active; retrying", "state", actual);
            }
        }
        inactiveAttempts++;
        return Optional.of(untilActive.nextPause());
    }

    private String readState() {
        String actual = api.lifecycleState();
        if (hook.kind() == Hook.Kind.TERMINATION && HookRules.awaitsTerminationHook(actual)) {
            wasAwaited = true;
        }
        return actual;
    }

    /** The metadata service may not show yet that the instance waits for the group's real hook. */
    private void readStateIfPossible() {
        try {
            readState();
        } catch (RollcallException e) {
            log.debug("cannot read the lifecycle state: " + e.getMessage());
        }
    }

    private void restartPauses() {
        inactiveAttempts = 0;
        lastState = "";
        otherHookWaitsFor = Optional.empty();
        retries.restart();
        untilActive.restart();
    }

    private Duration heartbeatInterval() {
        Checked last = checked;
        return last != null && last.group.equals(api.knownGroup()) ? last.heartbeatInterval : SHORTEST_HEARTBEAT;
    }

    private Optional<Duration> checkIfNeeded() {
        if (checked != null && checked.group.equals(api.knownGroup())) {
            return Optional.empty();
        }
        try {
            check();
            checkOutage.recovered();
            return Optional.empty();
        } catch (RollcallException e) {
            checkOutage.failed(e, "retrying");
            if (hook.kind() == Hook.Kind.TERMINATION && HookErrors.isWrongHook(e) && !wasAwaited) {
                readStateIfPossible();
            }
            Duration pause = CHECK_RETRIES.delay(checkOutage.failures(), timeline.random());
            nextCheckAt = timeline.nanoTime() + pause.toNanos();
            return Optional.of(pause);
        } finally {
            wasChecked = true;
        }
    }

    /**
     * Checks the hook and the permissions once.
     *
     * @throws RollcallException if the hook cannot be used
     */
    void check() {
        Duration timeout = api.check(hook);
        setTimeout(timeout);
        log.info("lifecycle hook found", "heartbeat-timeout", timeout);
    }

    private void setTimeout(Duration timeout) {
        long seconds = Math.max(SHORTEST_HEARTBEAT.toSeconds(), timeout.toSeconds() / 3);
        checked = new Checked(api.knownGroup(), min(Duration.ofSeconds(seconds), LONGEST_HEARTBEAT));
    }

    private Duration shortenedByJitter(Duration time) {
        return Duration.ofMillis((long) (time.toMillis() * (1 - timeline.random() / 5)));
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    Hook hook() {
        return hook;
    }

    /** Returns true if the last heartbeat or completion failed in a way that only an operator can correct. */
    boolean isRefused() {
        RollcallException failure = actionOutage.current();
        return failure != null && !failure.isTransient();
    }

    /** Returns true if the hook was checked at least once, with any result. */
    boolean wasChecked() {
        return wasChecked;
    }

    /** Returns true if this is a termination hook, and the instance was seen waiting for such a hook. That wait may have timed out since. */
    boolean wasAwaited() {
        return wasAwaited;
    }

    /** Returns the error of the last check if the group has no such hook for this transition. */
    Optional<RollcallException> wrongHook() {
        return Optional.ofNullable(checkOutage.current()).filter(HookErrors::isWrongHook);
    }

    /** Returns true if this is a termination hook, and the last check and call have shown that the group has none. */
    boolean isGroupWithoutTerminationHook() {
        return hook.kind() == Hook.Kind.TERMINATION
                && actionOutage.current() == null
                && wrongHook().filter(HookErrors::isGroupWithoutHook).isPresent();
    }

    /** Returns true if the last attempt has shown that the instance waits only for other hooks on its way to this state. */
    boolean isOtherHookWaiting(TargetState target) {
        return otherHookWaitsFor.equals(Optional.of(target));
    }

    /** Returns why the last check or call failed, or null if both succeeded. */
    @Nullable
    RollcallException failure() {
        RollcallException ofCheck = checkOutage.current();
        return ofCheck != null ? ofCheck : actionOutage.current();
    }
}
