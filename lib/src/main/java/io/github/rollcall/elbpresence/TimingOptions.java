package io.github.rollcall.elbpresence;

import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.StartupPatience;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long elb-presence waits for what. Part of its command by {@code @Mixin}. */
@Command(optionListHeading = "Time:%n")
public final class TimingOptions extends OptionGroup {
    /** For intervals. */
    static final Duration NEVER = Duration.ofDays(36_500);

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "With --register-only: retry what fails, and wait this long until in service.")
    Duration serviceTimeout;

    @Option(
            names = "--drain-timeout",
            paramLabel = "DURATION",
            description = "After deregistering wait this long for the last requests to be served (default: do not).")
    Duration drainTimeout = Duration.ZERO;

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description = "After that go on this long: network load balancers send connections for a while yet"
                    + " (default: do not).")
    Duration linger = Duration.ZERO;

    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            defaultValue = "90s",
            description = "How long a deregistration that fails is retried (default: ${DEFAULT-VALUE}).")
    Duration stopTimeout = Duration.ofSeconds(90);

    @Mixin
    StartupPatience startupPatience = new StartupPatience();

    /** How often to check whether the instance is still registered, and to register it again. */
    Duration reassertInterval = NEVER;

    @Option(
            names = "--reassert",
            paramLabel = "DURATION",
            description = "Check this often, and register again when another client removed the instance (default:"
                    + " never).")
    void setReassert(Duration interval) {
        check(!interval.isZero(), "--reassert is 0: expected more");
        reassertInterval = interval;
    }
}
