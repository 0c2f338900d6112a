package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.RunningJobs;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobMetrics;
import io.github.rollcall.clustercron.history.JobNames;
import io.github.rollcall.clustercron.history.JobReport;
import io.github.rollcall.clustercron.history.Pause;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The commands that inspect and control the jobs in a store. Each method returns an exit code, and throws a
 * {@link RollcallException} if the store fails or a job name is invalid. Not thread-safe.
 */
@NullMarked
public final class JobCommands {
    private static final int NEEDS_ATTENTION = 2;
    private static final int LONGEST_REASON = 500;

    /** How {@link #jobs} prints. */
    public enum ListFormat {
        /** A table with one row per job. */
        TABLE,
        /** One JSON object. */
        JSON,
        /** Prometheus' text format. */
        PROMETHEUS
    }

    /** How {@link #history} prints. */
    public enum HistoryFormat {
        /** A table, followed by the most recent output that was kept. */
        TABLE,
        /** A table, followed by the output of every run. */
        TABLE_AND_ALL_OUTPUT,
        /** One JSON object, which includes the output of every run. */
        JSON
    }

    private final JobStore store;
    private final JobStorage storage;
    private final PrintStream out;
    private final Log log = Log.of("clustercron");

    /**
     * Creates the commands for the jobs in the selected store. The caller closes the store.
     *
     * @param out receives the results
     */
    public JobCommands(JobStorage storage, PrintStream out) {
        this.store = storage.open();
        this.storage = storage;
        this.out = out;
    }

    /**
     * Prints all jobs. A job whose status is malformed is logged and left out.
     *
     * @return 0, 2 if a job is failed, lost or overdue, or 65 if a status is malformed
     */
    public int jobs(ListFormat format) {
        JobStore.Listing<Job> listing = get(store::jobs);
        listing.malformed()
                .forEach(e ->
                        log.error(e.getMessage() + (e.remedy().isEmpty() ? "; the job's next run replaces it" : "")));
        int exit = listing.malformed().isEmpty() ? ExitCode.OK : ExitCode.DATA;
        List<Job> jobs = listing.found();
        if (format != ListFormat.PROMETHEUS && jobs.isEmpty() && exit == ExitCode.OK) {
            log.warn("no job is recorded in " + store.name()
                    + "; only runs with --job are recorded; if the jobs use another store, name it with --store");
        }
        Instant now = StoredJson.now();
        out.print(
                switch (format) {
                    case TABLE -> JobReport.table(jobs, now);
                    case JSON -> JobReport.json(jobs, now);
                    case PROMETHEUS -> JobMetrics.of(jobs, now);
                });
        boolean needsAttention = jobs.stream().anyMatch(job -> job.state(now).needsAttention());
        return Math.max(exit, needsAttention ? NEEDS_ATTENTION : ExitCode.OK);
    }

    /**
     * Prints the recorded runs of a job, newest first. A malformed record is logged and left out.
     *
     * @return 0, or 65 if a record is malformed
     */
    public int history(String name, HistoryFormat format) {
        JobNames.checked("JOB", name);
        Job job = get(() -> store.job(name));
        if (!job.exists()) {
            throw unknown(name, "");
        }
        JobStore.Listing<RunRecord> listing = get(() -> store.history(job));
        listing.malformed().forEach(e -> log.error(e.getMessage()));
        int exit = listing.malformed().isEmpty() ? ExitCode.OK : ExitCode.DATA;
        List<RunRecord> runs = new ArrayList<>(listing.found());
        Collections.reverse(runs);
        if (format == HistoryFormat.JSON) {
            out.print(JobReport.historyJson(job, runs));
        } else {
            out.print(JobReport.historyTable(job, runs));
            JobReport.timeouts(runs).forEach(log::warn);
            runs.stream()
                    .flatMap(run -> JobReport.output(run).stream())
                    .limit(format == HistoryFormat.TABLE ? 1 : Long.MAX_VALUE)
                    .forEach(out::print);
            if (format == HistoryFormat.TABLE_AND_ALL_OUTPUT
                    && runs.stream()
                            .anyMatch(run -> run.end() != null && run.end().output() == null)) {
                log.warn("a run has no recorded output; clustercron records it only if the job has --keep-output");
            }
        }
        return exit;
    }

    /**
     * Stops all nodes from starting a job that the store knows. A run that is going continues, and is named in a warning.
     *
     * @param reason is shown by {@link #jobs}
     * @param environment names the person behind sudo
     */
    public int pause(String name, @Nullable String reason, Map<String, String> environment) {
        JobNames.checked("JOB", name);
        if (!get(() -> store.hasRuns(name) || store.isPaused(name))) {
            throw unknown(name, "; to pause a job before its first run in this store, add --new");
        }
        return pauseNew(name, reason, environment);
    }

    /** Does the same as {@link #pause}, but also accepts a job that has not run in this store. */
    public int pauseNew(String name, @Nullable String reason, Map<String, String> environment) {
        JobNames.checked("JOB", name);
        if (reason != null && reason.length() > LONGEST_REASON) {
            throw new RollcallException(
                    ExitCode.USAGE, "--reason is too long: expected at most " + LONGEST_REASON + " characters");
        }
        if (reason != null && get(() -> store.isPaused(name))) {
            log.warn(Printable.quote(name) + " is already paused, so --reason is not recorded");
        }
        String user = environment.getOrDefault("SUDO_USER", System.getProperty("user.name"));
        String note = StoredJson.write(new Pause(StoredJson.now(), user, reason));
        run(() -> store.pause(name, note));
        out.println("paused " + Printable.escape(name));
        warnAboutRuns(name);
        return ExitCode.OK;
    }

    /** The pause is stored already, so a failed read does not fail the command. */
    private void warnAboutRuns(String name) {
        try {
            RunningJobs.of(get(() -> store.job(name)))
                    .forEach(run -> log.warn(run.describe() + "; the pause does not stop that run"));
        } catch (RollcallException e) {
            log.warn("cannot tell whether " + Printable.quote(name) + " is still running: " + e.getMessage());
        }
    }

    /** Lets the nodes start a paused job again. Runs that were skipped are not made up. */
    public int resume(String name) {
        boolean wasPaused = isKnownJobPaused(name);
        run(() -> store.resume(name));
        out.println(wasPaused ? "resumed " + Printable.escape(name) : Printable.escape(name) + " is not paused");
        return ExitCode.OK;
    }

    /** Deletes the status, the history and the pause of a job. Its slots and its lock stay, so their guarantees still hold. */
    public int forget(String name) {
        if (isKnownJobPaused(name)) {
            log.warn(Printable.quote(name) + " was paused; it runs again if a crontab still starts it");
        }
        run(() -> store.forget(name));
        out.println("forgot " + Printable.escape(name));
        return ExitCode.OK;
    }

    /** Fails for an unknown job. It parses no value, so that a job with a malformed status can still be controlled. */
    private boolean isKnownJobPaused(String name) {
        JobNames.checked("JOB", name);
        boolean isPaused = get(() -> store.isPaused(name));
        if (!isPaused && !get(() -> store.hasRuns(name))) {
            throw unknown(name, "");
        }
        return isPaused;
    }

    private RollcallException unknown(String name, String advice) {
        return new RollcallException(
                ExitCode.CONFIG,
                "there is no job " + Printable.quote(name) + " in " + store.name()
                        + "; 'clustercron jobs' lists the jobs; if the job uses another store, name it with --store"
                        + advice);
    }

    private <T> T get(Supplier<T> request) {
        try {
            return JobStore.retry(Duration.ofSeconds(3), Shutdown.byCode()).get(request);
        } catch (RollcallException e) {
            throw storage.explained(e);
        }
    }

    private void run(Runnable request) {
        var _ = get(() -> {
            request.run();
            return true;
        });
    }
}
