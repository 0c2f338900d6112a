package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.lifecycle.internal.LeaveOutcome.Drained;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Misconfigured;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.NeverRegistered;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Presumed;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.RegisteredAgain;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.StillDraining;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.TimedOut;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Unknown;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Withdrawn;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The differences between the tools, and the pure rules that turn an outcome into a hook decision and an exit code. The
 * table in {@code docs/internals/load-balancers.md} lists the values of each tool.
 *
 * @param retryFor how long a stop retries a failing withdrawal if no termination hook is waiting
 * @param softTimeout how long a soft drain waits, or nothing if the tool has no soft drain
 * @param hookPatience how long the exit waits for AWS to accept the completion of a hook
 */
@NullMarked
public record LeavePolicy(
        Duration retryFor,
        AwaitDrain awaitDrain,
        Duration drainTimeout,
        UnobservedDrain unobservedDrain,
        Optional<Duration> softTimeout,
        Duration linger,
        Duration hookPatience) {
    /** This is the longest deregistration delay that AWS allows, plus a margin. */
    public static final Duration LONGEST_DRAIN = Duration.ofMinutes(65);

    /** When the sequence waits for the drain. */
    public enum AwaitDrain {
        ALWAYS,
        /** It waits only if the tool has a termination hook and a notice applies. */
        FOR_HOOK
    }

    /** What a drain that timed out or was presumed means for the exit code. The hook is completed in both cases. */
    public enum UnobservedDrain {
        FAILS,
        WARNS
    }

    /** Whether the tool runs until it is stopped, or leaves once and exits. */
    enum Mode {
        DAEMON,
        COMMAND
    }

    /** Returns the policy of a tool that deletes keys, and relies on lbmanager for the deregistration. */
    public static LeavePolicy ofKeys(Duration drainTimeout, Duration linger) {
        // The deletion of keys has its own retries and its own time limit.
        return new LeavePolicy(
                LONGEST_DRAIN,
                AwaitDrain.FOR_HOOK,
                drainTimeout,
                UnobservedDrain.WARNS,
                Optional.empty(),
                linger,
                Duration.ZERO);
    }

    /** Returns true if the outcome allows a hook to be completed. A termination hook must also cover the drain. */
    static boolean isOut(LeaveOutcome outcome, boolean hasTerminationHook) {
        return switch (outcome) {
            case Drained _, NeverRegistered _, Presumed _, TimedOut _ -> true;
            case Withdrawn _, StillDraining _ -> !hasTerminationHook;
            case RegisteredAgain _, Unknown _, Misconfigured _ -> false;
        };
    }

    /** Returns true if the withdrawal is accepted, and the tool has chosen not to wait for the end of the drain. */
    static boolean isUnawaited(LeaveOutcome outcome) {
        return switch (outcome) {
            case Withdrawn _, StillDraining _ -> true;
            case Drained _, NeverRegistered _, Presumed _, TimedOut _, RegisteredAgain _, Unknown _, Misconfigured _ ->
                false;
        };
    }

    static boolean isUnobserved(LeaveOutcome outcome) {
        return switch (outcome) {
            case Presumed _, TimedOut _ -> true;
            case Drained _,
                    NeverRegistered _,
                    Withdrawn _,
                    StillDraining _,
                    RegisteredAgain _,
                    Unknown _,
                    Misconfigured _ -> false;
        };
    }

    /** Returns the exit code. A command exits with the code of the cause, and a daemon with 75. */
    int exitCode(LeaveOutcome outcome, Mode mode) {
        return switch (outcome) {
            case Drained _, NeverRegistered _, Withdrawn _, StillDraining _ -> ExitCode.OK;
            case Presumed _, TimedOut _ -> unobservedDrain == UnobservedDrain.FAILS ? ExitCode.TEMPORARY : ExitCode.OK;
            case RegisteredAgain _ -> ExitCode.TEMPORARY;
            case Unknown(RollcallException cause) -> {
                boolean isKept = cause.exit() == ExitCode.SOFTWARE || (mode == Mode.COMMAND && !cause.isTransient());
                yield isKept ? cause.exit() : ExitCode.TEMPORARY;
            }
            // A daemon undoes its own registrations, and it cannot have made one there.
            case Misconfigured(RollcallException cause) -> mode == Mode.COMMAND ? cause.exit() : ExitCode.OK;
        };
    }
}
