package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Interprets Auto Scaling's errors about lifecycle actions, for a run and for its check. */
@NullMarked
public final class HookErrors {
    /** Marks the errors of {@link #wrongHook}. */
    private static final class WrongHook extends Exception {
        private static final long serialVersionUID = 1;

        private final boolean hasOtherHook;

        WrongHook(boolean hasOtherHook) {
            this.hasOtherHook = hasOtherHook;
        }
    }

    private HookErrors() {}

    /**
     * Returns the error for a hook that the group does not have, or has for the other transition.
     *
     * @param hasOtherHook whether the group has another hook for the required transition
     */
    public static RollcallException wrongHook(String message, boolean hasOtherHook) {
        return wrongHook(message, "", hasOtherHook);
    }

    /** Returns the same error with a remedy. */
    public static RollcallException wrongHook(String problem, String remedy, boolean hasOtherHook) {
        return RollcallException.withRemedy(ExitCode.CONFIG, problem, remedy, new WrongHook(hasOtherHook));
    }

    /** Returns true for the errors of {@link #wrongHook}. */
    public static boolean isWrongHook(RollcallException error) {
        return error.getCause() instanceof WrongHook;
    }

    /** Returns true if the error shows that the group has no hook at all for the required transition. */
    public static boolean isGroupWithoutHook(RollcallException error) {
        return error.getCause() instanceof WrongHook wrong && !wrong.hasOtherHook;
    }

    /** Returns true if the request was authorized and matched no waiting action. AWS has no separate error code for this. */
    public static boolean isNoActiveAction(RollcallException error) {
        return AwsErrors.code(error).equals("ValidationError")
                && String.valueOf(error.getMessage()).toLowerCase(Locale.ROOT).contains("no active lifecycle action");
    }
}
