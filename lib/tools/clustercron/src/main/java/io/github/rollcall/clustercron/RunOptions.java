package io.github.rollcall.clustercron;

import io.github.rollcall.check.internal.UnitRun;
import io.github.rollcall.clustercron.history.JobNames;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The parameter and the help of {@code run}, which runs a job of the timer. Add them to a command with {@code @Mixin}. */
@NullMarked
@Command(
        header = "Runs a job of the timer on this node now, with the settings of its unit. It takes no slot.",
        footer = "  clustercron run report",
        exitCodeList = {
            "COMMAND's:the job ran",
            "64:invalid option",
            "69, 75:the store is unreachable; the job is paused or locked",
            "70:internal error",
            "77, 78:not root, or access denied; no such unit, or invalid configuration"
        })
public final class RunOptions {
    @Parameters(paramLabel = "JOB", description = "The name in clustercron@JOB.")
    private String job = "";

    /** Creates the options without a job. */
    public RunOptions() {}

    /**
     * Runs the job with {@code --now} and the settings of its unit, and returns its exit code.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG} if the job is not set up on this host
     */
    public int run(Shutdown shutdown) {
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
