package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Interprets Auto Scaling's errors about lifecycle actions, for a run and for its check. */
@NullMarked
public final class HookErrors {
    private HookErrors() {}

    /** Returns true if the request was authorized and matched no waiting action. AWS has no separate error code for this. */
    public static boolean isNoActiveAction(RollcallException error) {
        return AwsErrors.code(error).equals("ValidationError")
                && String.valueOf(error.getMessage()).toLowerCase(Locale.ROOT).contains("no active lifecycle action");
    }
}
