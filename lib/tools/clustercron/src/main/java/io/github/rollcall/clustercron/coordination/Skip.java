package io.github.rollcall.clustercron.coordination;

import org.jspecify.annotations.NullMarked;

/** Why it is not this node's turn to run a job. */
@NullMarked
public enum Skip {
    NOT_MASTER("this node is not the master; --explain shows which node is"),
    NOT_IN_SERVICE("this node is not in service"),
    CORDONED("this node is cordoned; --check shows by whom"),
    PAUSED("the job is paused"),
    SLOT_IS_TAKEN("the slot is taken; 'clustercron history' shows the run"),
    SLOT_IS_SCHEDULED("this run would take the slot, so the scheduled run would be skipped; add --now for an extra run,"
            + " or </dev/null for a run that replaces the scheduled run"),
    EARLIER_RUN("an earlier run is still going");

    private final String reason;

    Skip(String reason) {
        this.reason = reason;
    }

    /** Returns the line for a person who has started the job. */
    public String message() {
        return "not run: " + reason;
    }
}
