package io.github.rollcall.clustercron.command;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How a run of a job ended on this node.
 *
 * @param exit the exit code of the last attempt, or the code for the reason why the command did not start
 * @param attempts how often the command was started
 * @param duration the time from the start of the first attempt to the end of the last one
 * @param output the end of the output, or an empty string without {@code --keep-output}
 * @param hasTimedOut true if {@code --timeout} stopped the run
 */
@NullMarked
public record RunResult(int exit, int attempts, Duration duration, String output, boolean hasTimedOut) {
    /** Creates the result of a run that did not time out. */
    public RunResult(int exit, int attempts, Duration duration, String output) {
        this(exit, attempts, duration, output, false);
    }

    public static RunResult notStarted(int exit) {
        return new RunResult(exit, 0, Duration.ZERO, "");
    }

    public boolean hasStarted() {
        return attempts > 0;
    }

    /** Returns this result for a run that timed out and counts as the given exit code. */
    RunResult timedOut(int countsAs) {
        return new RunResult(countsAs, attempts, duration, output, true);
    }

    /** Returns this result for a run that counts as the given exit code. */
    RunResult withExit(int countsAs) {
        return new RunResult(countsAs, attempts, duration, output, hasTimedOut);
    }
}
