package io.github.rollcall.check.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Checks that the stop of a unit signals only the tool, and with a signal that starts the drain. Pure. */
@NullMarked
final class StopSignalCheck {
    /** This is the remedy for a server that has to be the main process of its unit. */
    static final String FOLLOW_THE_SERVER = "start the server directly, and enable elb-presence@ for its unit;"
            + " see docs/elb-presence.md#as-a-service";

    private static final Pattern MAIN_PID = Pattern.compile("\\$\\{?MAINPID\\b");

    private StopSignalCheck() {}

    /** Returns the warning for a unit whose tool runs a server. */
    static Optional<Finding> of(UnitFile unit) {
        List<String> problems = new ArrayList<>();
        List<String> settings = new ArrayList<>();
        String mode = unit.last("KillMode");
        if (!mode.matches("mixed|process")) {
            problems.add(
                    mode.equals("none")
                            ? "KillMode=none sends no signal that starts the drain"
                            : "KillMode=control-group stops the command before the drain");
            // With none, the user wants processes of the server to outlive the unit, and mixed would kill them.
            settings.add(mode.equals("none") ? "KillMode=process" : "KillMode=mixed");
        }
        for (String key : List.of("KillSignal", "RestartKillSignal")) {
            if (!unit.last(key).matches("|(SIG)?(TERM|INT)|15|2")) {
                problems.add(key + "=" + unit.last(key) + " does not start the drain");
                settings.add(key + "=SIGTERM");
            }
        }
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        String.join("; ", problems),
                        "set " + String.join(" and ", settings)
                                + " with systemctl edit; see docs/elb-presence-reference.md#running-a-command"));
    }

    /**
     * Returns the warning for an {@code ExecStop=} that may stop the server. A command that uses {@code $MAINPID} addresses the tool,
     * and so does the drop-in for taking turns.
     */
    static Optional<Finding> ofStopCommands(UnitFile unit) {
        return unit.values("ExecStop").stream()
                        .allMatch(MAIN_PID.asPredicate().or(line -> line.contains(TurnUnitCheck.WATCHER)))
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "ExecStop= runs before the drain, so requests fail if it stops the server",
                        "if it does, " + FOLLOW_THE_SERVER));
    }
}
