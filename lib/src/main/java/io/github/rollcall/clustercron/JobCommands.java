package io.github.rollcall.clustercron;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that inspect and control the jobs in etcd. They do not use AWS. Each method returns an exit code, and throws a
 * {@link RollcallException} if etcd fails or a job name is invalid. Not thread-safe.
 */
@NullMarked
public final class JobCommands {
    private static final int NEEDS_ATTENTION = 2;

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

    /** The value of the key that pauses a job. Only the existence of the key matters. */
    private record Pause(Instant since, String user) {}

    private final EtcdConnection etcd;
    private final PrintStream out;
    private final Log log = Log.of("clustercron");

    /**
     * Creates the commands.
     *
     * @param out receives the results
     */
    public JobCommands(EtcdConnection etcd, PrintStream out) {
        this.etcd = etcd;
        this.out = out;
    }

    /**
     * Prints all jobs, as of one etcd revision. A job whose status is malformed is logged and left out.
     *
     * @return 0, 2 if a job is failed, lost or overdue, or 65 if a status is malformed
     */
    public int jobs(ListFormat format) {
        Map<String, List<EtcdEntry>> byJob = new TreeMap<>();
        for (EtcdEntry entry : retrying(() -> etcd.all(JobKeys.JOBS))) {
            JobKeys.jobOf(entry.key()).ifPresent(name -> byJob.computeIfAbsent(name, n -> new ArrayList<>())
                    .add(entry));
        }
        int exit = ExitCode.OK;
        List<Job> jobs = new ArrayList<>();
        for (Map.Entry<String, List<EtcdEntry>> entries : byJob.entrySet()) {
            try {
                jobs.add(Job.of(entries.getKey(), entries.getValue()));
            } catch (RollcallException e) {
                log.error(e.getMessage() + "; the job's next run or 'clustercron forget' replaces it");
                exit = e.exit();
            }
        }
        jobs.removeIf(job -> !job.exists());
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
        JobKeys keys = keys(name);
        Job job = Job.of(name, retrying(() -> etcd.all(keys.prefix())));
        if (!job.exists()) {
            throw unknown(name);
        }
        Map<String, EtcdEntry> stored = retrying(() -> etcd.all(keys.historyPrefix())).stream()
                .collect(Collectors.toMap(EtcdEntry::key, entry -> entry, (first, second) -> first));
        int exit = ExitCode.OK;
        List<RunRecord> runs = new ArrayList<>();
        // A run that started after the first request is not listed, because the job does not show that it is alive.
        for (String run : job.status().map(JobStatus::runs).orElse(List.of())) {
            try {
                Optional.ofNullable(stored.get(keys.history(run)))
                        .ifPresent(entry -> runs.add(StoredJson.read(entry, RunRecord.class)));
            } catch (RollcallException e) {
                log.error(e.getMessage());
                exit = e.exit();
            }
        }
        Collections.reverse(runs);
        if (format == HistoryFormat.JSON) {
            out.print(JobReport.historyJson(job, runs));
        } else {
            out.print(JobReport.historyTable(job, runs));
            runs.stream()
                    .flatMap(run -> JobReport.output(run).stream())
                    .limit(format == HistoryFormat.TABLE ? 1 : Long.MAX_VALUE)
                    .forEach(out::print);
        }
        return exit;
    }

    /** Stops all nodes from starting a job. A run that is going continues. The job does not need to have run before. */
    public int pause(String name) {
        JobKeys keys = keys(name);
        String pause = StoredJson.write(new Pause(StoredJson.now(), System.getProperty("user.name")));
        retrying(etcd.transaction().ifAbsent(keys.paused()).put(keys.paused(), pause)::commit);
        if (!existingKeys(keys).contains(keys.status())) {
            log.warn("no run of " + Printable.quote(name) + " is recorded; check the name with 'clustercron jobs'");
        }
        out.println("paused " + Printable.escape(name));
        return ExitCode.OK;
    }

    /** Lets the nodes start a paused job again. Runs that were skipped are not made up. */
    public int resume(String name) {
        JobKeys keys = keys(name);
        boolean wasPaused = requireJob(name, keys).contains(keys.paused());
        retrying(etcd.transaction().delete(keys.paused())::commit);
        out.println(wasPaused ? "resumed " + Printable.escape(name) : Printable.escape(name) + " is not paused");
        return ExitCode.OK;
    }

    /** Deletes the status, the history and the pause of a job. Its slots and its lock stay, so their guarantees still hold. */
    public int forget(String name) {
        JobKeys keys = keys(name);
        if (requireJob(name, keys).contains(keys.paused())) {
            log.warn(Printable.quote(name) + " was paused; it runs again if a crontab still starts it");
        }
        retrying(
                etcd.transaction().delete(keys.status()).delete(keys.paused()).deleteAll(keys.historyPrefix())::commit);
        out.println("forgot " + Printable.escape(name));
        return ExitCode.OK;
    }

    /** Returns the job's keys without parsing their values, so that a job with a malformed status can still be controlled. */
    private Set<String> requireJob(String name, JobKeys keys) {
        Set<String> existing = existingKeys(keys);
        if (!existing.contains(keys.status()) && !existing.contains(keys.paused())) {
            throw unknown(name);
        }
        return existing;
    }

    private Set<String> existingKeys(JobKeys keys) {
        return retrying(() -> etcd.all(keys.prefix())).stream()
                .map(EtcdEntry::key)
                .collect(Collectors.toSet());
    }

    private static JobKeys keys(String name) {
        if (!JobKeys.isName(name)) {
            throw new RollcallException(
                    ExitCode.USAGE, "JOB is " + Printable.quote(name) + ": " + JobKeys.EXPECTED_NAME);
        }
        return JobKeys.of(name);
    }

    private static RollcallException unknown(String name) {
        return new RollcallException(
                ExitCode.CONFIG,
                "there is no job " + Printable.quote(name) + " in etcd; 'clustercron jobs' lists the jobs");
    }

    private static <T> T retrying(Supplier<T> request) {
        return EtcdRetry.within(Duration.ofSeconds(3), Shutdown.byCode()).get(request);
    }
}
