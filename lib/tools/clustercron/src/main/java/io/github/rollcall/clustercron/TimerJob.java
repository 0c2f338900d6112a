package io.github.rollcall.clustercron;

import io.github.rollcall.check.internal.UnitRun;
import io.github.rollcall.clustercron.history.JobNames;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import org.jspecify.annotations.NullMarked;

/** Implements {@code clustercron run}, which runs a job of the timer with {@code --now}. */
@NullMarked
public final class TimerJob {
    private TimerJob() {}

    /**
     * Runs the job with the settings, the user and the directory of its unit, and returns its exit code.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG} if the job is not set up on this host
     */
    public static int run(String job, Shutdown shutdown) {
        String service = "clustercron@" + JobNames.checked("JOB", job) + ".service";
        return UnitRun.of(service)
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        "the unit " + Printable.quote(service) + " is not set up on this host",
                        "if cron starts the job, run the crontab's line with --now directly after clustercron",
                        null))
                .run("clustercron", "--now", shutdown);
    }
}
