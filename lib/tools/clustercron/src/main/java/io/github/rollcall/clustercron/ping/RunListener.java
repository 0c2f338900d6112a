package io.github.rollcall.clustercron.ping;

import io.github.rollcall.clustercron.command.RunResult;
import org.jspecify.annotations.NullMarked;

/** Is told about the start and the end of a run, on the node that runs the job. No method throws or changes the result. */
@NullMarked
public interface RunListener extends AutoCloseable {
    /** A listener that does nothing. */
    RunListener NONE = new RunListener() {};

    default void starting() {}

    default void finished(RunResult result) {}

    /** Waits a limited time for reports that are still being sent. */
    @Override
    default void close() {}
}
