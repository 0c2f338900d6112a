package io.github.rollcall.lifecycle;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Decides what a lifecycle hook needs. The rules use only the current state, so a restarted process resumes. */
@NullMarked
final class HookRules {
    /** The call that a hook needs. */
    enum Action {
        NONE,
        HEARTBEAT,
        COMPLETE
    }

    private static final Set<String> PAST_LAUNCH = Set.of("Pending:Proceed", "InService");
    private static final Set<String> PAST_TERMINATION =
            Set.of("Terminating:Proceed", "Terminated", "Warmed:Terminating:Proceed", "Warmed:Terminated");
    private static final Set<String> IN_WARM_POOL =
            Set.of("Warmed:Pending:Proceed", "Warmed:Stopped", "Warmed:Running", "Warmed:Hibernated");

    private static final Set<String> BEFORE_REPLACEMENT = Set.of("ReplacingRootVolume", "ReplacingRootVolume:Wait");

    private HookRules() {}

    /**
     * Returns the call that a hook needs now.
     *
     * <p>An instance on its way into a warm pool waits for the launch hook if it is new, and for the termination hook
     * if it returns from service. It will not be in service there, so the launch hook is completed once it is out.
     */
    static Action action(Hook.Kind kind, TargetState target, Progress progress) {
        return switch (kind) {
            case LAUNCH -> {
                boolean isReady = target.isWarmPool()
                        ? progress != Progress.IN_TRANSITION
                        : target.allowsService() && progress == Progress.IN_SERVICE;
                yield isReady ? Action.COMPLETE : Action.NONE;
            }
            case TERMINATION -> {
                if (!isTerminating(target) && !target.isWarmPool() && target != TargetState.REPLACING_ROOT_VOLUME) {
                    yield Action.NONE;
                }
                yield progress == Progress.OUT ? Action.COMPLETE : Action.HEARTBEAT;
            }
        };
    }

    /**
     * Returns true if the instance will not wait for a hook again on its way to the target state. The target state
     * changes before the instance starts to wait, so a missing lifecycle action alone does not prove that.
     *
     * @param actual the lifecycle state that Auto Scaling reports
     */
    static boolean isPastWaiting(TargetState target, String actual) {
        if (actual.endsWith(":Retained") && !target.allowsService()) {
            // A lifecycle policy keeps the instance after its hook was abandoned, until an operator terminates it.
            return true;
        }
        if (isTerminating(target)) {
            return PAST_TERMINATION.contains(actual);
        }
        if (target == TargetState.REPLACING_ROOT_VOLUME) {
            return !BEFORE_REPLACEMENT.contains(actual);
        }
        return (target.isWarmPool() ? IN_WARM_POOL : PAST_LAUNCH).contains(actual);
    }

    /** Returns true if an instance in this lifecycle state waits for its termination hooks, or is about to. */
    static boolean awaitsTerminationHook(String actual) {
        return TargetState.ofActual(actual)
                .filter(target -> action(Hook.Kind.TERMINATION, target, Progress.IN_TRANSITION) != Action.NONE)
                .filter(target -> !isPastWaiting(target, actual))
                .isPresent();
    }

    /**
     * Returns true if a hook without an active action is not needed, because the instance enters the warm pool through another hook.
     *
     * @param actual the lifecycle state that Auto Scaling reported before the action was found to be inactive
     */
    static boolean waitsForOtherHook(TargetState target, String actual) {
        return target.isWarmPool() && actual.equals("Warmed:Pending:Wait");
    }

    private static boolean isTerminating(TargetState target) {
        return target == TargetState.TERMINATED || target == TargetState.WARMED_TERMINATED;
    }
}
