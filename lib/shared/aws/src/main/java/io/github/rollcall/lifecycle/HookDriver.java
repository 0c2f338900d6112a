package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.HookRules.Action;
import io.github.rollcall.lifecycle.internal.Recency;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the heartbeats and completes the hooks as the tool reports its progress. Each hook has a thread. Thread-safe.
 *
 * <p>The termination hook gets a heartbeat after a third of its timeout, and at least every 2 minutes. The timeout is read
 * again if the first heartbeat succeeds. The launch hook gets none. Both hooks are completed with {@code CONTINUE}.
 */
@NullMarked
final class HookDriver {
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);

    /** The tool's progress, and the target state and the time at which it was reported. */
    private record Report(Progress progress, TargetState target, long time) {}

    private final Log log = Log.of("lifecycle");
    private final List<HookClient> hooks;
    private final Supplier<TargetState> target;
    private final Wakeup wakeup;
    private volatile Report report = new Report(Progress.IN_TRANSITION, TargetState.UNKNOWN, 0);

    /** The value is present if recent reports are required. It asks the tool for a new report. */
    private volatile Optional<Runnable> requestReport = Optional.empty();

    /** This is the last report that was too old to complete the termination hook. */
    private volatile Optional<Report> expired = Optional.empty();

    private volatile boolean isFinishing;
    private volatile boolean sendsHeartbeats = true;
    private volatile boolean isClosed;

    /** Creates a driver. The caller must wake {@code wakeup} when the target state changes. */
    HookDriver(List<HookClient> hooks, Supplier<TargetState> target, Wakeup wakeup) {
        this.hooks = List.copyOf(hooks);
        this.target = target;
        this.wakeup = wakeup;
    }

    void start(Threads threads) {
        hooks.forEach(hook -> wakeup.timeline().start("hook", () -> threads.watched(() -> drive(hook))));
    }

    void requireRecentReport(Runnable request) {
        requestReport = Optional.of(request);
    }

    private void drive(HookClient hook) {
        boolean isHurried = false;
        while (!isClosed) {
            if (isFinishing && !isHurried) {
                isHurried = true;
                hook.hurry();
            }
            boolean wasHurried = isHurried;
            TargetState state = target.get();
            Report seen = report;
            boolean isBeating = sendsHeartbeats;
            Duration pause;
            if (isTooOld(seen, hook, state)) {
                pause = hook.pauseWhileInactive(state).orElseGet(() -> awaitNewReport(seen, hook, state));
            } else if (isBeating || hook.pending(state, seen.progress) != Action.HEARTBEAT) {
                pause = hook.step(state, seen.progress).orElse(Timeline.FOREVER);
            } else {
                pause = Timeline.FOREVER;
            }
            Action pending = hook.pending(state, seen.progress);
            wakeup.wake();
            wakeup.await(
                    () -> isClosed
                            || target.get() != state
                            || sendsHeartbeats != isBeating
                            || (isFinishing && !wasHurried && pending == Action.COMPLETE)
                            || hook.pending(state, report.progress) != pending,
                    pause);
        }
    }

    private boolean isTooOld(Report seen, HookClient hook, TargetState state) {
        return requestReport.isPresent()
                && hook.hook().kind() == Hook.Kind.TERMINATION
                && hook.pending(state, seen.progress) == Action.COMPLETE
                && (seen.target != state
                        || !Recency.isReportRecent(wakeup.timeline().since(seen.time)));
    }

    /** Returns the pause before the next step, which is zero. */
    private Duration awaitNewReport(Report old, HookClient hook, TargetState state) {
        if (hook.pending(state, old.progress) == Action.COMPLETE) {
            expired = Optional.of(old);
            requestReport.ifPresent(Runnable::run);
            wakeup.wake();
            wakeup.await(() -> isClosed || target.get() != state || !report.equals(old), Timeline.FOREVER);
        }
        return Duration.ZERO;
    }

    private boolean isExpired() {
        return expired.equals(Optional.of(report));
    }

    void check() {
        hooks.forEach(HookClient::check);
    }

    boolean isHeld() {
        return hooks.stream().anyMatch(hook -> hook.pending(target.get(), Progress.IN_TRANSITION) == Action.HEARTBEAT);
    }

    boolean hasTerminationHook() {
        return hooks.stream().anyMatch(hook -> hook.hook().kind() == Hook.Kind.TERMINATION);
    }

    void report(Progress now) {
        report = new Report(now, target.get(), wakeup.timeline().nanoTime());
        sendsHeartbeats = true;
        wakeup.wake();
    }

    void stopHeartbeats() {
        sendsHeartbeats = false;
        wakeup.wake();
    }

    /** Returns the error if the instance has waited or may wait for a termination hook, and its group does not have the named one. */
    Optional<RollcallException> wrongTerminationHook() {
        return hooks.stream()
                .filter(hook -> hook.wasAwaited() || hook.pending(target.get(), Progress.IN_TRANSITION) != Action.NONE)
                .filter(hook -> !hook.isGroupWithoutTerminationHook())
                .flatMap(hook -> hook.wrongHook().stream())
                .findFirst();
    }

    /**
     * Waits for each hook that is due for completion, and stops. Returns false if a hook may still be waiting.
     *
     * @param reportAgain runs on this thread whenever a new report is required
     */
    boolean finish(Duration patience, Runnable reportAgain) {
        isFinishing = true;
        wakeup.wake();
        boolean areDone = true;
        for (HookClient hook : hooks) {
            areDone &= isClosed || finish(hook, patience, reportAgain);
        }
        isClosed = true;
        wakeup.wake();
        return areDone;
    }

    private boolean finish(HookClient hook, Duration patience, Runnable reportAgain) {
        if (requestReport.isPresent() && !patience.isZero()) {
            // A short run must not exit before it has logged a wrong name.
            wakeup.await(hook::wasChecked, CLOSE_PATIENCE);
        }
        Supplier<Action> pending =
                () -> hook.isOtherHookWaiting(target.get()) ? Action.NONE : hook.pending(target.get(), report.progress);
        BooleanSupplier isOver = () -> pending.get() != Action.COMPLETE || isExpired();
        Duration waited = Duration.ZERO;
        while (true) {
            long start = wakeup.timeline().nanoTime();
            wakeup.await(isOver, CLOSE_PATIENCE.minus(waited));
            wakeup.await(
                    () -> isOver.getAsBoolean()
                            || hook.isRefused()
                            || hook.wrongHook().isPresent(),
                    patience.minus(waited).minus(wakeup.timeline().since(start)));
            waited = waited.plus(wakeup.timeline().since(start));
            if (!isExpired()) {
                break;
            }
            expired = Optional.empty();
            reportAgain.run();
        }
        Action left = hook.isGroupWithoutTerminationHook() ? Action.NONE : pending.get();
        if (left != Action.NONE) {
            String problem = left == Action.COMPLETE
                    ? "could not confirm that the lifecycle hook is completed"
                    : "the lifecycle hook was not completed because the instance has not left";
            log.warn(
                    problem + "; the instance may wait for its timeout",
                    "hook",
                    hook.hook().name());
        }
        return left == Action.NONE;
    }
}
