package io.github.rollcall.clustercron;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The state of a job or of one run. The names in lower case are printed, and are an interface. */
@NullMarked
enum JobState {
    OK,
    RUNNING,
    FAILED,
    /** The node died during the run, or it could not record the end. */
    LOST,
    OVERDUE,
    PAUSED;

    boolean needsAttention() {
        return this == FAILED || this == LOST || this == OVERDUE;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
