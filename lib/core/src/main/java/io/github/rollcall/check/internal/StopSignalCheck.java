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

    private static final long SIGINT = 2;
    private static final long SIGTERM = 15;

    private StopSignalCheck() {}

    /** Returns the warning for a unit whose tool runs a server. */
    static Optional<Finding> of(LoadedUnit unit) {
        List<String> problems = new ArrayList<>();
        List<String> settings = new ArrayList<>();
        String mode = unit.text("KillMode");
        if (!mode.matches("mixed|process")) {
            problems.add(
                    mode.equals("none")
                            ? "KillMode=none sends no signal that starts the drain"
                            : "KillMode=control-group stops the command before the drain");
            // With none, the user wants processes of the server to outlive the unit, and mixed would kill them.
            settings.add(mode.equals("none") ? "KillMode=process" : "KillMode=mixed");
        }
        long onStop = unit.number("KillSignal").orElse(SIGTERM);
        if (!startsDrain(onStop)) {
            problems.add("KillSignal= is signal " + onStop + ", which does not start the drain");
            settings.add("KillSignal=SIGTERM");
        }
        // If the unit has no signal for restarts, systemd reports the signal for stops.
        long onRestart = unit.number("RestartKillSignal").orElse(onStop);
        if (onRestart != onStop && !startsDrain(onRestart)) {
            problems.add("RestartKillSignal= is signal " + onRestart + ", which does not start the drain");
            settings.add("RestartKillSignal=SIGTERM");
        }
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        String.join("; ", problems),
                        "set " + String.join(" and ", settings)
                                + " with systemctl edit; see docs/elb-presence-reference.md#running-a-command"));
    }

    private static boolean startsDrain(long signal) {
        return signal == SIGTERM || signal == SIGINT;
    }

    /**
     * Returns the warning for an {@code ExecStop=} that may stop the server. A command that uses {@code $MAINPID} addresses the tool,
     * and so does the drop-in for taking turns.
     */
    static Optional<Finding> ofStopCommands(LoadedUnit unit) {
        return unit.commandLines("ExecStop")
                        .allMatch(MAIN_PID.asPredicate().or(line -> line.contains(TurnUnitCheck.WATCHER)))
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "ExecStop= runs before the drain, so requests fail if it stops the server",
                        "if it does, " + FOLLOW_THE_SERVER));
    }
}
