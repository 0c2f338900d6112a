package io.github.rollcall.clustercron.history;

import org.jspecify.annotations.NullMarked;

/** What has started a run. */
@NullMarked
public enum Trigger {
    /** Cron, a timer or another program. */
    SCHEDULE,
    /** A person has typed the job's line, so the run takes a slot as a scheduled run does. */
    TERMINAL,
    /** The option {@code --now}. The run needs neither an election nor a slot. */
    MANUAL
}
