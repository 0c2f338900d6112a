package io.github.rollcall.clustercron.history;

import io.github.rollcall.tool.Printable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Formats the jobs for the textfile collector of Prometheus' node exporter. The label is {@code cron_job}, because Prometheus sets
 * {@code job} itself. The text is written directly, because clustercron does not depend on the Prometheus client library.
 */
@NullMarked
public final class JobMetrics {
    private final List<Job> jobs;
    private final StringBuilder text = new StringBuilder();

    private JobMetrics(List<Job> jobs) {
        this.jobs = jobs;
    }

    public static String of(List<Job> jobs, Instant now) {
        JobMetrics metrics = new JobMetrics(jobs);
        metrics.states(now);
        metrics.gauge(
                "overdue",
                "1 if the last success is older than --expect-every and the job is not paused.",
                job -> Optional.of(job.isOverdue(now) ? 1 : 0));
        metrics.gauge(
                "last_run_timestamp_seconds",
                "When the last run started.",
                job -> job.latest().map(run -> timestamp(run.started())));
        metrics.gauge(
                "last_success_timestamp_seconds",
                "When a run last exited with 0.",
                job -> job.status().map(JobStatus::lastSuccess).map(JobMetrics::timestamp));
        metrics.gauge(
                "last_lost_run_timestamp_seconds",
                "When the newest lost run in the history started.",
                job -> job.lastLostRun().map(run -> timestamp(run.started())));
        metrics.gauge(
                "last_exit_code",
                "The exit code of the run that ended last.",
                job -> job.status().map(JobStatus::lastExit));
        metrics.gauge(
                "last_duration_seconds",
                "The duration of the last run, if it has ended.",
                job -> job.latest().map(RunRecord::end).map(end -> JobReport.seconds(end.durationMillis())));
        metrics.gauge(
                "expected_interval_seconds",
                "The value of --expect-every, or its default.",
                job -> job.status().flatMap(JobStatus::expectedMillis).map(JobReport::seconds));
        metrics.sample(metrics.header("report_timestamp_seconds", "When these metrics were written."), timestamp(now));
        return metrics.text.toString();
    }

    private void states(Instant now) {
        String name = header("state", "1 for the current state of the job, and 0 for the other states.");
        for (Job job : jobs) {
            JobState current = job.state(now);
            for (JobState state : JobState.values()) {
                sample(name + "{" + label(job) + ",state=\"" + state.label() + "\"}", state == current ? 1 : 0);
            }
        }
    }

    private void gauge(String suffix, String help, Function<Job, Optional<? extends Number>> value) {
        String name = header(suffix, help);
        for (Job job : jobs) {
            value.apply(job).ifPresent(number -> sample(name + "{" + label(job) + "}", number));
        }
    }

    /** Writes the help and the type of a metric, and returns its full name. */
    private String header(String suffix, String help) {
        String name = "rollcall_cron_" + suffix;
        text.append("# HELP " + name + " " + help + "\n# TYPE " + name + " gauge\n");
        return name;
    }

    private void sample(String series, Number value) {
        text.append(series).append(' ').append(value).append('\n');
    }

    private static String label(Job job) {
        return "cron_job=\""
                + Printable.escape(job.name()).replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    private static BigDecimal timestamp(Instant time) {
        return JobReport.seconds(time.toEpochMilli());
    }
}
