package io.github.rollcall.etcdcluster;

import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code --watch}. Add them to a command with {@code @Mixin}. */
@NullMarked
@Command(optionListHeading = "Watch:%n")
public final class WatchOptions extends OptionGroup {
    private static final long MIB = 1 << 20;

    @Option(
            names = "--backup-every",
            paramLabel = "DURATION",
            description = "The interval between backups (default: 15m).")
    Duration backupEvery = Duration.ofMinutes(15);

    @Option(
            names = "--defrag-threshold",
            paramLabel = "MIB",
            description = "Defragment a member if that frees this many MiB and half of its database (default: 100).")
    private int defragThreshold = 100;

    @Option(names = "--no-defrag", description = "Never defragment.")
    boolean noDefrag;

    @Option(
            names = "--leave-timeout",
            paramLabel = "DURATION",
            description = "How long a member that cannot leave holds the termination hook (default: 1h).")
    Duration leaveTimeout = Duration.ofHours(1);

    /** Creates the options with their default values. */
    public WatchOptions() {}

    long defragThresholdBytes() {
        return defragThreshold * MIB;
    }

    /** Returns the environment variables, which etcd is expected to share. */
    Map<String, String> variables() {
        return environment();
    }

    void check() {
        check(backupEvery.toSeconds() >= 1, "--backup-every is too short: expected at least 1s");
        check(defragThreshold >= 1, "--defrag-threshold is " + defragThreshold + ": expected at least 1");
    }
}
