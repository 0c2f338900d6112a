package io.github.rollcall.harness;

import java.time.Duration;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A tool that runs or has run, as a process or in this one. Thread-safe. */
public interface ToolRun extends AutoCloseable {
    /** How long a tool may take for what a test waits for, on a slow machine. */
    Duration PATIENCE = Duration.ofSeconds(90);

    /** The exit code, when it has ended. @throws IllegalStateException when it does not end */
    int exit();

    /** What it has written to standard output so far. */
    String out();

    /** What it has written to standard error so far. */
    String err();

    /** Whether it still runs. */
    boolean isAlive();

    /** Sends a signal, whose name is given without {@code SIG}. */
    ToolRun signal(String name);

    @Override
    void close();

    /** How long it may take for what a test waits for. */
    default Duration patience() {
        return PATIENCE;
    }

    /** Waits until it has written something to standard error that often. */
    default void awaitSaid(String text, int times) {
        Awaitility.await("'" + text + "' from " + this)
                .atMost(patience())
                // A poll reads the whole log, so a long wait polls less often.
                .pollInterval((poll, previous) -> Duration.ofMillis(poll < 50 ? 10 : 50))
                .until(() -> {
                    boolean runs = isAlive();
                    if (count(text) >= times) {
                        return true;
                    }
                    if (!runs) {
                        throw new IllegalStateException("never said '" + text + "': " + this);
                    }
                    return false;
                });
    }

    /** How many times it has written something to standard error so far. */
    default int count(String text) {
        return err().split(Pattern.quote(text), -1).length - 1;
    }
}
