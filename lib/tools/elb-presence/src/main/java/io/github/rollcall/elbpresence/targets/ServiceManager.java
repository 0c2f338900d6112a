package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.Timeline;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** The program that has started this process, and kills it if a stop takes too long. */
@NullMarked
sealed interface ServiceManager {
    /** This can be Docker, supervisord, a shell, or a script in a unit. */
    record Other() implements ServiceManager {}

    /**
     * systemd has started this process directly.
     *
     * @param canExtend whether it accepts a request to extend the stop timeout
     * @param stopTimeout the unit's {@code TimeoutStopSec=}, or nothing if it is unknown
     */
    record Systemd(boolean canExtend, Optional<Duration> stopTimeout) implements ServiceManager {}

    /**
     * Finds the manager of this process.
     *
     * @param readsTimeout whether to request the stop timeout from systemd
     */
    static ServiceManager detect(Map<String, String> environment, boolean readsTimeout) {
        boolean isDirect = environment.getOrDefault("INVOCATION_ID", "").matches("\\p{XDigit}+")
                && ProcessEntry.of(ProcessHandle.current().pid())
                        .filter(self -> isStartedBySystemd(environment, self, ProcessEntry.of(self.parent())))
                        .isPresent();
        return isDirect
                ? new Systemd(
                        !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty(),
                        readsTimeout
                                ? readStopTimeout(environment).or(() -> declaredStopTimeout(environment))
                                : Optional.empty())
                : new Other();
    }

    /** Returns false for a process that has only inherited the variables of a unit. */
    static boolean isStartedBySystemd(
            Map<String, String> environment, ProcessEntry self, Optional<ProcessEntry> parent) {
        String started = environment.get("SYSTEMD_EXEC_PID");
        if (started != null) {
            return started.equals(String.valueOf(self.pid()));
        }
        // Before version 248, only the parent and the session show it. An orphan of a script does not lead its session.
        return self.session() == self.pid()
                && parent.filter(entry -> entry.name().equals("systemd")).isPresent();
    }

    /**
     * dbus-daemon rejects a dynamic user, so {@code server-with-presence} repeats its timeout in a variable. Root could read the value,
     * but that unit must run no command as root.
     */
    static Optional<Duration> declaredStopTimeout(Map<String, String> environment) {
        String variable = "ROLLCALL_UNIT_STOP_TIMEOUT";
        try {
            return Optional.ofNullable(environment.get(variable)).map(Durations::parse);
        } catch (IllegalArgumentException e) {
            Log.of("systemd").warn("ignoring " + variable + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** This runs at the start, because the bus may already be down when the host shuts down. */
    private static Optional<Duration> readStopTimeout(Map<String, String> environment) {
        ProcessBuilder query = new ProcessBuilder(
                        "busctl",
                        environment.containsKey("MANAGERPID") ? "--user" : "--system",
                        "get-property",
                        "org.freedesktop.systemd1",
                        "/org/freedesktop/systemd1/unit/" + environment.get("INVOCATION_ID"),
                        "org.freedesktop.systemd1.Service",
                        "TimeoutStopUSec")
                .redirectError(Redirect.DISCARD);
        // systemd would log a notification from busctl as a mistake.
        query.environment().remove("NOTIFY_SOCKET");
        try {
            Process busctl = query.start();
            if (busctl.waitFor(5, TimeUnit.SECONDS)) {
                return parseTimeout(new String(busctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            }
            busctl.destroyForcibly();
        } catch (IOException e) {
            Log.of("systemd").debug("cannot read the stop timeout: " + RollcallException.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /** Parses the output of busctl, which has microseconds. The largest number stands for {@code infinity}. */
    static Optional<Duration> parseTimeout(String output) {
        if (!output.matches("t \\d+\\s*")) {
            return Optional.empty();
        }
        String micros = output.substring(2).strip();
        return Optional.of(
                micros.length() > 15 ? Timeline.FOREVER : Duration.of(Long.parseLong(micros), ChronoUnit.MICROS));
    }
}
