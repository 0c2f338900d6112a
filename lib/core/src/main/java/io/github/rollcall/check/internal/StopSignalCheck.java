package io.github.rollcall.check.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Checks that the stop of a unit signals only the tool, and with a signal that starts the drain. Pure. */
@NullMarked
final class StopSignalCheck {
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
            settings.add("KillMode=mixed");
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
}
