package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** Gives a plain {@code main} method the error handling of a tool. */
@NullMarked
public final class UncaughtFailures {
    private UncaughtFailures() {}

    /**
     * Makes a {@link RollcallException} that leaves {@code main} end the process with one log line and its exit code. This has no
     * effect on other threads, or if the program has installed a handler of its own.
     */
    public static void exitWithTheirCode(Log log) {
        Thread thread = Thread.currentThread();
        if (!thread.getName().equals("main")
                || !(thread.getUncaughtExceptionHandler() instanceof ThreadGroup usual)
                || Thread.getDefaultUncaughtExceptionHandler() != null) {
            return;
        }
        thread.setUncaughtExceptionHandler((failed, thrown) -> {
            if (thrown instanceof RollcallException failure) {
                log.error(String.valueOf(failure.getMessage()));
                System.exit(failure.exit());
            }
            usual.uncaughtException(failed, thrown);
        });
    }
}
