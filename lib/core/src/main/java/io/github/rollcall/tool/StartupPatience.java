package io.github.rollcall.tool;

import java.time.Duration;
import picocli.CommandLine.Option;

/**
 * How long a daemon, or a tool that runs at boot, retries what AWS or etcd refuses right after the start: what was made with the
 * instance may not be visible yet (IAM User Guide, "Changes that I make are not always immediately visible"). Thread-safe.
 */
public final class StartupPatience {
    @Option(
            names = "--startup-patience",
            paramLabel = "DURATION",
            defaultValue = "2m",
            description = "How long after the start to retry if access is denied, or if a load balancer or group does"
                    + " not exist (default: ${DEFAULT-VALUE}).")
    private Duration patience = Duration.ofMinutes(2);

    /** The two minutes of the default. */
    public StartupPatience() {}

    /** @param patience zero retries nothing */
    public StartupPatience(Duration patience) {
        this.patience = patience;
    }

    /** Whether a failure that is not transient is retried. @param isMissing whether what is named does not exist */
    public boolean covers(RollcallException failure, boolean isMissing, Duration sinceStart) {
        return (failure.exit() == ExitCode.REFUSED || isMissing) && sinceStart.compareTo(patience) < 0;
    }

    /** For {@link OutageLog#failed(RollcallException, String)}. */
    public String outlook() {
        return "retrying for " + Durations.format(patience) + " after the start (--startup-patience)";
    }
}
