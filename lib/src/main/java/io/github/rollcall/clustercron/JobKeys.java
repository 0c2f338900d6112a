package io.github.rollcall.clustercron;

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

    static final String EXPECTED_NAME = "expected a name of 1 to 200 characters without control characters";

    static boolean isName(String job) {
        return job.length() <= 400 && job.matches("[^\\p{Cntrl}\\p{Cs}]{1,200}");
    }

    /** Escapes slashes in the name, so that the prefix of one job never contains the keys of another job. */
    static JobKeys of(String job) {
        return new JobKeys(job.replace("%", "%25").replace("/", "%2F"));
    }

    /** Returns the job that a key below {@link #JOBS} belongs to. */
    static Optional<String> jobOf(String key) {
        int end = key.indexOf('/', JOBS.length());
        return end <= JOBS.length()
                ? Optional.empty()
                : Optional.of(
                        key.substring(JOBS.length(), end).replace("%2F", "/").replace("%25", "%"));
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

    String historyPrefix() {
        return HISTORY + segment + "/";
    }

    String history(String run) {
        return historyPrefix() + run;
    }
}
