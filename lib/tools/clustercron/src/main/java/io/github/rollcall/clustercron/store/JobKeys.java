package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.history.JobNames;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The keys of one job in etcd, other than its slots. They are below {@code /clustercron/}, which existing etcd roles allow, but
 * not below the prefix of the job's slots. The history has its own prefix, so listing the jobs does not read any output.
 */
@NullMarked
record JobKeys(String segment) {
    static final String JOBS = "/clustercron/.jobs/";
    private static final String HISTORY = "/clustercron/.history/";
    private static final String HANDOVERS = "/clustercron/.handovers/";

    static JobKeys of(String job) {
        return new JobKeys(JobNames.escape(job));
    }

    /** Returns the job that a key below {@link #JOBS} belongs to. */
    static Optional<String> jobOf(String key) {
        int end = key.indexOf('/', JOBS.length());
        return end <= JOBS.length()
                ? Optional.empty()
                : Optional.of(JobNames.unescape(key.substring(JOBS.length(), end)));
    }

    /** Returns the prefix of the status, the pause, the lock and the running runs. */
    String prefix() {
        return JOBS + segment + "/";
    }

    String status() {
        return prefix() + "status";
    }

    String paused() {
        return prefix() + "paused";
    }

    String lock() {
        return prefix() + "lock";
    }

    /** Returns the key that exists while the node of a run is alive. */
    String running(String run) {
        return prefix() + "running/" + run;
    }

    /** Returns the key that shows that the master has left a slot to the other nodes. */
    String handover(String slot) {
        return HANDOVERS + segment + "/" + slot;
    }

    String historyPrefix() {
        return HISTORY + segment + "/";
    }

    String history(String run) {
        return historyPrefix() + run;
    }
}
