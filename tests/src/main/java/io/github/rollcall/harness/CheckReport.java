package io.github.rollcall.harness;

import com.google.gson.Gson;
import java.util.List;

/** The output of {@code --check --json}. */
public record CheckReport(int exit, List<Row> checks) {
    /** One check. */
    public record Row(String check, String result, String detail, String remedy) {}

    /** Waits for a run, and parses its report. The report's exit code must be the run's. */
    public static CheckReport of(ToolRun run) {
        int exit = run.exit();
        CheckReport report = run.out().startsWith("{") ? new Gson().fromJson(run.out(), CheckReport.class) : null;
        if (report == null || report.exit() != exit) {
            throw new AssertionError("no report with the exit code " + exit + ": " + run);
        }
        return report;
    }

    /** Returns the row with this name. */
    public Row row(String check) {
        return checks.stream()
                .filter(row -> row.check().equals(check))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no check '" + check + "' in " + checks));
    }

    /** Returns the rows with a result, such as {@code failed}. */
    public List<Row> with(String result) {
        return checks.stream().filter(row -> row.result().equals(result)).toList();
    }
}
