package io.github.rollcall.command.change;

import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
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

    Duration timeout() {
        return timeout;
    }
}
