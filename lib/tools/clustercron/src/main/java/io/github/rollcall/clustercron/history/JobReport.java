package io.github.rollcall.clustercron.history;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.Age;
import io.github.rollcall.tool.internal.PrintableJson;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The formats in which {@code clustercron jobs} and {@code clustercron history} print. Text from the store is always escaped. */
@NullMarked
public final class JobReport {
    private JobReport() {}

    public static String table(List<Job> jobs, Instant now) {
        TextTable table = new TextTable(
                "JOB",
                "LAST RUN",
                "NODE",
                "RESULT",
                "LAST SUCCESS",
                "STATE",
                "SLOT",
                "RUN AGE",
                "SUCCESS AGE",
                "PAUSED");
        for (Job job : jobs) {
            Optional<RunRecord> run = job.latest();
            table.row(
                    Printable.escape(job.name()),
                    run.map(r -> time(r.started())).orElse(""),
                    run.map(r -> Printable.escape(r.instance())).orElse(""),
                    run.map(r -> result(job, r)).orElse(""),
                    job.status()
                            .map(JobStatus::lastSuccess)
                            .map(JobReport::time)
                            .orElse(""),
                    job.state(now).label(),
                    slot(job).orElse(""),
                    run.map(r -> Age.of(r.started(), now).text()).orElse(""),
                    successAge(job, now).map(Age::text).orElse(""),
                    job.pause().map(JobReport::describe).orElse(""));
        }
        return table.toString();
    }

    private static Optional<String> slot(Job job) {
        return job.status().map(status -> status.schedule().slot());
    }

    private static Optional<Age> successAge(Job job, Instant now) {
        return job.status().map(JobStatus::lastSuccess).map(time -> Age.of(time, now));
    }

    /** Returns a phrase such as {@code by alice at 2027-01-09T08:00:00Z: migration}. */
    public static String describe(Pause pause) {
        return "by " + Objects.requireNonNullElse(pause.user(), "unknown")
                + (pause.since() == null ? "" : " at " + time(pause.since()))
                + (pause.reason() == null ? "" : ": " + pause.reason());
    }

    private static JsonObject json(Pause pause) {
        JsonObject row = new JsonObject();
        row.addProperty("since", Objects.toString(pause.since(), null));
        row.addProperty("user", pause.user());
        row.addProperty("reason", pause.reason());
        return row;
    }

    private static String result(Job job, RunRecord run) {
        return run.end() == null
                ? job.stateOf(run).label()
                : "exit " + run.end().exit();
    }

    public static String json(List<Job> jobs, Instant now) {
        JsonObject all = new JsonObject();
        all.addProperty("time", now.toString());
        all.add("jobs", rows(jobs, now));
        return PrintableJson.withNulls(all);
    }

    /** Returns one JSON object for each job. */
    public static JsonArray rows(List<Job> jobs, Instant now) {
        JsonArray rows = new JsonArray();
        for (Job job : jobs) {
            JsonObject row = new JsonObject();
            Optional<JobStatus> status = job.status();
            row.addProperty("job", job.name());
            row.addProperty("state", job.state(now).label());
            row.addProperty("overdue", job.isOverdue(now));
            row.add("lastRun", job.latest().map(run -> json(job, run)).orElse(null));
            row.add("lastLostRun", job.lastLostRun().map(run -> json(job, run)).orElse(null));
            row.addProperty(
                    "lastSuccess",
                    status.map(JobStatus::lastSuccess).map(Instant::toString).orElse(null));
            row.addProperty(
                    "expectEverySeconds",
                    status.flatMap(JobStatus::expectedMillis)
                            .map(JobReport::seconds)
                            .orElse(null));
            row.addProperty("slot", slot(job).orElse(null));
            row.addProperty(
                    "lastRunAgeSeconds",
                    job.latest()
                            .map(run -> Age.of(run.started(), now).duration().toSeconds())
                            .orElse(null));
            row.addProperty(
                    "lastSuccessAgeSeconds",
                    successAge(job, now).map(age -> age.duration().toSeconds()).orElse(null));
            row.add("pause", job.pause().map(JobReport::json).orElse(null));
            rows.add(row);
        }
        return rows;
    }

    private static JsonObject json(Job job, RunRecord run) {
        Optional<RunRecord.End> end = Optional.ofNullable(run.end());
        JsonObject row = new JsonObject();
        row.addProperty("started", run.started().toString());
        row.addProperty("node", run.instance());
        row.addProperty("state", job.stateOf(run).label());
        row.addProperty("exit", end.map(RunRecord.End::exit).orElse(null));
        row.addProperty("attempts", end.map(RunRecord.End::attempts).orElse(null));
        row.addProperty(
                "durationSeconds", end.map(e -> seconds(e.durationMillis())).orElse(null));
        row.addProperty("timedOut", end.map(RunRecord.End::timedOut).orElse(null));
        row.addProperty("manual", run.manual());
        return row;
    }

    public static String historyTable(Job job, List<RunRecord> runs) {
        TextTable table = new TextTable("STARTED", "NODE", "DURATION", "ATTEMPTS", "EXIT", "STATE", "MANUAL");
        for (RunRecord run : runs) {
            Optional<RunRecord.End> end = Optional.ofNullable(run.end());
            table.row(
                    time(run.started()),
                    Printable.escape(run.instance()),
                    end.map(e -> Durations.format(Duration.ofMillis(e.durationMillis())))
                            .orElse(""),
                    end.map(e -> String.valueOf(e.attempts())).orElse(""),
                    end.map(e -> String.valueOf(e.exit())).orElse(""),
                    job.stateOf(run).label(),
                    run.manual() ? "yes" : "");
        }
        return table.toString();
    }

    /** Returns one remark for each run that timed out. The table has no column for that, and its columns are an interface. */
    public static List<String> timeouts(List<RunRecord> runs) {
        return runs.stream()
                .filter(run -> run.end() != null && run.end().timedOut())
                .map(run -> "the run at " + time(run.started()) + " timed out")
                .toList();
    }

    /** Returns the kept output below a heading. Its lines are indented, so that they cannot imitate a row or a heading. */
    public static Optional<String> output(RunRecord run) {
        String heading = "\nOutput of the run at " + time(run.started()) + ":\n";
        return outputOf(run)
                .map(text -> text.replace("\r\n", "\n")
                        .replace("\r", "\\r")
                        .lines()
                        .map(line -> "  " + Printable.escape(line) + "\n")
                        .collect(Collectors.joining("", heading, "")));
    }

    private static Optional<String> outputOf(RunRecord run) {
        return Optional.ofNullable(run.end()).map(RunRecord.End::output);
    }

    public static String historyJson(Job job, List<RunRecord> runs) {
        JsonArray rows = new JsonArray();
        for (RunRecord run : runs) {
            JsonObject row = json(job, run);
            row.addProperty("output", outputOf(run).orElse(null));
            rows.add(row);
        }
        JsonObject all = new JsonObject();
        all.addProperty("job", job.name());
        all.add("runs", rows);
        return PrintableJson.withNulls(all);
    }

    static BigDecimal seconds(long millis) {
        return BigDecimal.valueOf(millis, 3);
    }

    private static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
