package io.github.rollcall.check.internal;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Checks that a unit that runs containers keeps its containers running while etcd-presence lingers at shutdown. Pure. */
@NullMarked
final class ComposeOrderCheck {
    private static final String DOCKER = "\\b(docker|podman)([-/]compose\\S*)? ([^;&|\\n]* )?";
    private static final Pattern STARTS = Pattern.compile(DOCKER + "(up|run|start)\\b");
    private static final Pattern STOPS =
            Pattern.compile(DOCKER + "(down|stop|kill|rm( -\\S+)* (-\\w*f\\w*|--force))\\b");

    private ComposeOrderCheck() {}

    /**
     * Returns a warning if systemd can stop the containers of another service too early.
     *
     * @param presence the full name of the unit that runs etcd-presence
     * @param later that unit, and the units that are ordered after it, directly or through other units
     * @param other an active service
     */
    static Optional<Finding> of(String presence, Set<String> later, LoadedUnit other) {
        String name = other.name();
        if (name.equals(presence)
                || !stopsContainers(other)
                || other.strings("Before").contains(presence)) {
            return Optional.empty();
        }
        // With one of these orders and the new one, systemd would break the cycle by not starting one of the units.
        String obstacles =
                other.strings("After").stream().filter(later::contains).sorted().collect(Collectors.joining(" and "));
        String step = obstacles.isEmpty()
                ? ", add"
                : " and they can start before " + obstacles + ", remove its order after " + obstacles
                        + " from the file that has it (see systemctl cat), and then add";
        return Optional.of(Finding.warning(
                name + " stops containers and is not ordered before " + presence
                        + ", so a shutdown stops them while requests still arrive",
                "if etcd-presence publishes these containers" + step + " Before=" + presence
                        + " to [Unit] with systemctl edit " + name));
    }

    /** Detached containers outlive their unit, unless a command stops them. */
    private static boolean stopsContainers(LoadedUnit unit) {
        boolean runsInForeground = unit.number("MainPID").orElse(0L) != 0
                && unit.commandLines("ExecStart").anyMatch(STARTS.asPredicate());
        return runsInForeground || unit.commandLines("ExecStop", "ExecStopPost").anyMatch(STOPS.asPredicate());
    }
}
