package io.github.rollcall.command.change;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options of every subcommand that changes a fleet. */
@NullMarked
public final class ChangeOptions extends OptionGroup {
    @Option(names = "--dry-run", description = "Print the steps and the refusals, and change nothing.")
    private boolean isDryRun;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "The limit of each wait. It must exceed the deregistration delay (default: 10m).")
    private Duration timeout = Duration.ofMinutes(10);

    boolean isDryRun() {
        return isDryRun;
    }

    /** Returns the variables of the process, with the profile and the region that the options have selected. */
    Map<String, String> variablesWith(AwsOptions aws) {
        return environmentOf(aws);
    }

    Duration timeout() {
        return timeout;
    }
}
