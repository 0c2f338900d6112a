package io.github.rollcall.clustercron.history;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The state of a job or of one run. The names in lower case are printed, and are an interface. */
@NullMarked
public enum JobState {
    OK,
    RUNNING,
    FAILED,
    /** The node died during the run, or it could not record the end. */
    LOST,
    OVERDUE,
    PAUSED;

    public boolean needsAttention() {
        return this == FAILED || this == LOST || this == OVERDUE;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
