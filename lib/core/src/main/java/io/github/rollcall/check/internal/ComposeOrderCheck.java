package io.github.rollcall.check.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Checks that a unit that runs containers keeps its containers running while etcd-presence lingers at shutdown. Pure. */
@NullMarked
final class ComposeOrderCheck {
    /** The properties of {@code systemctl show} that {@link #of} reads. */
    static final String PROPERTIES = "Id,ActiveState,MainPID,ExecStart,ExecStop,ExecStopPost,Before,After";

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
     * @param other the properties of the other service
     */
    static Optional<Finding> of(String presence, Set<String> later, Map<String, String> other) {
        String name = other.getOrDefault("Id", "");
        if (name.equals(presence)
                || !"active".equals(other.get("ActiveState"))
                || !stopsContainers(other)
                || units(other, "Before").contains(presence)) {
            return Optional.empty();
        }
        // With one of these orders and the new one, systemd would break the cycle by not starting one of the units.
        String obstacles =
                units(other, "After").stream().filter(later::contains).sorted().collect(Collectors.joining(" and "));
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
    private static boolean stopsContainers(Map<String, String> unit) {
        boolean runsInForeground = !unit.getOrDefault("MainPID", "0").equals("0")
                && STARTS.matcher(unit.getOrDefault("ExecStart", "")).find();
        return runsInForeground
                || STOPS.matcher(unit.getOrDefault("ExecStop", "")).find()
                || STOPS.matcher(unit.getOrDefault("ExecStopPost", "")).find();
    }

    private static List<String> units(Map<String, String> unit, String property) {
        return List.of(unit.getOrDefault(property, "").split(" ", -1));
    }
}
