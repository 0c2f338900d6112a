package io.github.rollcall.check.internal;

import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.internal.KeyStatus;
import io.github.rollcall.tool.internal.ToolDefaults;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Compares a unit's {@code TimeoutStopSec=} with the time that its tool may need to leave service. Pure. */
@NullMarked
final class StopTimeCheck {
    /** {@code lbmanager announce} has no option for the time in which it deletes its key. */
    private static final Duration KEY_DELETION = Duration.ofSeconds(10);

    /** The suggested limit leaves this much time for the process to exit. */
    private static final Duration MARGIN = Duration.ofSeconds(10);

    private final ToolDefaults tool;
    private final LoadedUnit unit;
    private final List<String> words;
    private final boolean hasCommand;

    /**
     * Creates the check of one command.
     *
     * @param commandLine the tool's arguments, with the values of the unit's variables
     */
    StopTimeCheck(ToolDefaults tool, LoadedUnit unit, String commandLine) {
        this.unit = unit;
        this.tool = tool;
        this.hasCommand = commandLine.contains(" -- ");
        this.words = Stream.of(commandLine.split("[\\s=]+"))
                .takeWhile(word -> !word.equals("--"))
                .toList();
    }

    /**
     * Returns a warning if systemd could kill the tool before it has left service.
     *
     * @param limit the value of {@code TimeoutStopSec=}, where zero means no limit
     */
    Optional<Finding> against(Duration limit) {
        Duration needed = needed();
        if (limit.isZero() || limit.compareTo(needed) > 0) {
            return Optional.empty();
        }
        return Optional.of(Finding.warning(
                "TimeoutStopSec is " + Durations.format(limit) + ", but a stop can take "
                        + Durations.format(needed) + ", so systemd may kill " + tool.name()
                        + " while requests still arrive",
                "set TimeoutStopSec=" + needed.plus(MARGIN).toSeconds()
                        + "s with systemctl edit; see docs/install.md#changing-a-setting"));
    }

    /** Returns true if the command waits for its turn after a signal. */
    boolean takesTurns() {
        boolean isDefault = followsService() && !words.contains("--no-take-turns") && drainsSoftly();
        return !exitsByItself() && (isDefault || words.contains("--take-turns"));
    }

    private boolean followsService() {
        return sets("ROLLCALL_UNIT=elb-presence@");
    }

    private boolean drainsSoftly() {
        return !words.contains("--no-soft-drain")
                && (runsServer()
                        || followsService()
                        || words.contains("--soft-drain")
                        || words.contains("--take-turns"));
    }

    private boolean extendsTimeout() {
        return drainsSoftly() && unit.text("NotifyAccess").matches("main|exec|all");
    }

    /** Returns true if the tool runs a server, which must outlive the drain. A job of clustercron has no drain. */
    boolean runsServer() {
        return hasCommand && tool.name().equals("elb-presence");
    }

    /** Returns true if the tool needs the host's containers to keep running after it has withdrawn them. */
    boolean lingersForContainers() {
        if (!tool.name().equals("etcd-presence") || exitsByItself()) {
            return false;
        }
        return given("--linger").isPresent()
                ? !value("--linger").isZero()
                : sets("ROLLCALL_HANDOVER_FILE=") && (words.contains("--announce") || words.contains("--dns"));
    }

    private boolean sets(String assignment) {
        return unit.strings("Environment").stream().anyMatch(variable -> variable.startsWith(assignment));
    }

    /** The default depends on the targets, so only a running daemon knows it. */
    private Duration lingerOfKeys() {
        return given("--linger").isPresent()
                ? value("--linger")
                : KeyStatus.linger(unit.text("StatusText")).orElse(Duration.ZERO);
    }

    private boolean exitsByItself() {
        return words.stream().anyMatch(word -> word.matches("--(register-only|deregister-only|status|once)"));
    }

    private Duration needed() {
        if (exitsByItself() || extendsTimeout()) {
            return Duration.ZERO;
        }
        return switch (tool.name()) {
            case "elb-presence" ->
                value("--stop-timeout").plus(value("--drain-timeout")).plus(value("--linger"));
            case "etcd-presence" -> value("--stop-timeout").plus(lingerOfKeys());
            case "lbmanager" -> words.contains("announce") ? KEY_DELETION.plus(lingerOfKeys()) : Duration.ZERO;
            default -> Duration.ZERO;
        };
    }

    /** An empty value leaves no word, so the next option follows. */
    private Optional<String> given(String option) {
        int index = words.lastIndexOf(option);
        return words.stream().skip(index + 1L).findFirst().filter(word -> index >= 0 && !word.startsWith("--"));
    }

    private Duration value(String option) {
        try {
            return given(option)
                    .or(() -> tool.ifEmpty(option).filter(any -> words.contains(option)))
                    .or(() -> tool.ifAbsent(option))
                    .map(Durations::parse)
                    .orElse(Duration.ZERO);
        } catch (IllegalArgumentException malformed) {
            // The check of the command itself reports the value.
            return Duration.ZERO;
        }
    }
}
