package io.github.rollcall.tool.internal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The stop of a daemon, as its systemd unit sees it. systemd sends the same signal for a restart and for a final stop, so the shipped
 * units mark a final stop with a file. Its name ends with the ID of the unit's run, so the mark never applies to a later run.
 */
@NullMarked
public final class SystemdStop {
    /** The path of the mark, without the value of {@code $INVOCATION_ID}. */
    public static final String MARK = "/run/rollcall-stop-";

    private final SystemdNotifier notifier;
    private final Optional<Path> mark;

    /** Creates the view of a process with these variables. Outside systemd, no stop is final. */
    public SystemdStop(SystemdNotifier notifier, Map<String, String> environment) {
        this.notifier = notifier;
        this.mark = Optional.ofNullable(environment.get("INVOCATION_ID"))
                .filter(id -> id.matches("\\p{XDigit}+"))
                .map(id -> Path.of(MARK + id));
    }

    /** Returns true if this process runs in a unit. */
    public boolean canBeFinal() {
        return mark.isPresent();
    }

    /** Returns true if the unit has reported that it is not being restarted. */
    public boolean isFinal() {
        return mark.filter(Files::exists).isPresent();
    }

    /** Lets the stop last this much longer, even if that exceeds {@code TimeoutStopSec=}. */
    public void extendTimeout(Duration time) {
        notifier.tellSystemd("EXTEND_TIMEOUT_USEC=" + time.toMillis() * 1_000);
    }

    /** Sets the line that {@code systemctl status} shows. */
    public void status(String text) {
        notifier.tellSystemd("STATUS=" + text.replace('\n', ' '));
    }
}
