package io.github.rollcall.check.internal;

import io.github.rollcall.tool.internal.SystemdStop;
import org.jspecify.annotations.NullMarked;

/** Checks that a unit has what {@code --take-turns} needs. Pure. */
@NullMarked
final class TurnUnitCheck {
    /** The script of the shipped units that reports the kind of a stop. */
    static final String WATCHER = "watch-turn.sh";

    private static final String SECTION = "; see docs/elb-presence.md#taking-turns";

    private TurnUnitCheck() {}

    static Finding of(LoadedUnit unit) {
        if (unit.commandLines("ExecStop")
                .noneMatch(line -> line.contains(WATCHER) || line.contains(SystemdStop.MARK))) {
            return Finding.warning(
                    unit.name() + " cannot tell a restart from a stop, so a stop or a shutdown also waits for its turn,"
                            + " and the last host stays registered",
                    "use the elb-presence@.service of this version, or add the drop-in for a unit that runs the server;"
                            + " see docs/elb-presence-reference.md#the-units");
        }
        if (unit.text("NotifyAccess").equals("none")) {
            return Finding.warning(
                    unit.name()
                            + " ignores notifications, so systemd kills a host that waits longer than TimeoutStopSec",
                    // With Type=notify, systemd would stop a server whose host is not in service within
                    // TimeoutStartSec.
                    "set NotifyAccess=main with systemctl edit" + SECTION);
        }
        return Finding.ok("only a restart waits for its turn");
    }
}
