package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes a thread that the operating system has refused. A tool shares its limit on threads with the command that it runs, so
 * this can happen at any time. Unlike a full heap it damages nothing, and the work can be repeated.
 */
@NullMarked
public final class ThreadLimit {
    /** The problem and its remedy. Linux also refuses a thread if there is no memory for its stack. */
    public static final String MESSAGE =
            "cannot start a thread: the limit on threads (such as TasksMax) is reached, or the host is out of memory;"
                    + " see docs/java.md#the-limit-on-threads";

    private ThreadLimit() {}

    /** Returns true if this is the error that {@link Thread#start} throws if the operating system refuses the thread. */
    public static boolean isCauseOf(Throwable error) {
        String message = error.getMessage();
        return error instanceof OutOfMemoryError && message != null && message.contains("native thread");
    }

    /** Returns a temporary failure for a refused thread, and throws any other error again. */
    public static RollcallException failure(OutOfMemoryError error) {
        if (!isCauseOf(error)) {
            throw error;
        }
        return new RollcallException(ExitCode.TEMPORARY, MESSAGE, error);
    }
}
