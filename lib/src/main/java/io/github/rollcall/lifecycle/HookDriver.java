package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.HookRules.Action;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Sends the heartbeats and completes the hooks as the tool reports its progress. Each hook has a thread. Thread-safe. */
@NullMarked
final class HookDriver {
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);

    private final Log log = Log.of("lifecycle");
    private final List<HookClient> hooks;
    private final Supplier<TargetState> target;
    private final Wakeup wakeup;
    private volatile Progress progress = Progress.IN_TRANSITION;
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

    private void drive(HookClient hook) {
        while (!isClosed) {
            TargetState state = target.get();
            Progress seen = progress;
            boolean isBeating = sendsHeartbeats;
            Duration pause = isBeating || hook.pending(state, seen) != Action.HEARTBEAT
                    ? hook.step(state, seen).orElse(Timeline.FOREVER)
                    : Timeline.FOREVER;
            Action pending = hook.pending(state, seen);
            wakeup.wake();
            wakeup.await(
                    () -> isClosed
                            || target.get() != state
                            || sendsHeartbeats != isBeating
                            || hook.pending(state, progress) != pending,
                    pause);
        }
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
        if (progress != now || !sendsHeartbeats) {
            progress = now;
            sendsHeartbeats = true;
            wakeup.wake();
        }
    }

    void stopHeartbeats() {
        sendsHeartbeats = false;
        wakeup.wake();
    }

    /** Waits for each hook that is due for completion, and stops. Returns false if a hook may still be waiting. */
    boolean finish(Duration patience) {
        boolean areDone = true;
        for (HookClient hook : hooks) {
            areDone &= isClosed || finish(hook, patience);
        }
        isClosed = true;
        wakeup.wake();
        return areDone;
    }

    private boolean finish(HookClient hook, Duration patience) {
        Supplier<Action> pending = () -> hook.pending(target.get(), progress);
        wakeup.await(() -> pending.get() != Action.COMPLETE, CLOSE_PATIENCE);
        wakeup.await(() -> pending.get() != Action.COMPLETE || hook.isRefused(), patience.minus(CLOSE_PATIENCE));
        Action left = pending.get();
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
