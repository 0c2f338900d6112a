package io.github.rollcall.tool.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The stop of a daemon, as its systemd unit sees it. systemd sends the same signal for a restart and for a final stop, so the shipped
 * units mark each with a file. Its name ends with the ID of the unit's run, so the mark never applies to a later run. Without a mark,
 * the kind of the stop is unknown.
 */
@NullMarked
public final class SystemdStop {
    /** The path of a final stop's mark, without the value of {@code $INVOCATION_ID}. */
    public static final String MARK = "/run/rollcall-stop-";

    private static final String RESTART_MARK = "/run/rollcall-restart-";

    /** This is shorter than a reload of systemd. */
    static final Duration REPEAT = Duration.ofMillis(50);

    /** A unit that is still starting looks for its stop once per second. */
    private static final Duration LATEST_MARK = Duration.ofSeconds(5);

    private final Consumer<String> notifier;
    private final Optional<String> invocation;
    private final Path root;

    /** Creates the view of a process with these variables and this root folder. Outside systemd, no stop has a mark. */
    public SystemdStop(Consumer<String> notifier, Map<String, String> environment, Path root) {
        this.notifier = notifier;
        this.invocation =
                Optional.ofNullable(environment.get("INVOCATION_ID")).filter(id -> id.matches("\\p{XDigit}+"));
        this.root = root;
    }

    /** Returns true if this process runs in a unit. */
    public boolean canBeFinal() {
        return invocation.isPresent();
    }

    /** Returns true if the unit has reported that it is not being restarted. */
    public boolean isFinal() {
        return has(MARK);
    }

    /** Returns true if the unit has reported a restart, and no final stop has replaced it. */
    public boolean isRestart() {
        return has(RESTART_MARK) && !isFinal();
    }

    /** Returns the lines of the restart's mark, or none if it is missing or unreadable. */
    public List<String> restartReport() {
        try {
            return Files.readAllLines(Path.of(root.toString(), RESTART_MARK + invocation.orElse("")));
        } catch (IOException e) {
            return List.of();
        }
    }

    /**
     * Waits a few seconds for a mark that follows the signal, and returns {@link #isRestart}.
     *
     * @param sleep returns false if the wait must end
     */
    public boolean awaitRestart(Predicate<Duration> sleep) {
        long polls = LATEST_MARK.dividedBy(REPEAT);
        while (polls > 0 && !isRestart() && !isFinal() && sleep.test(REPEAT)) {
            polls--;
        }
        return isRestart();
    }

    /** Returns the ID of the unit's current run, or nothing outside systemd. */
    public Optional<String> invocation() {
        return invocation;
    }

    private boolean has(String mark) {
        return invocation
                .filter(id -> Files.exists(Path.of(root.toString(), mark + id)))
                .isPresent();
    }

    /**
     * Lets the stop last this much longer, even if that exceeds {@code TimeoutStopSec=}. A reload of systemd discards the extension,
     * so the request is repeated. After a reload, systemd reads the pending notifications before it acts on a timeout.
     */
    public void extendTimeout(Duration time, Timeline timeline) {
        long start = timeline.nanoTime();
        keepExtending(() -> time.minus(timeline.since(start)), timeline);
    }

    /**
     * Extends the timeout as {@link #extendTimeout} does, so that it begins to count only after a wait.
     *
     * @param longestWait the time after which the wait counts as over in any case
     */
    public void startTimeoutAfter(
            BooleanSupplier isWaitOver, Duration longestWait, Duration timeout, Timeline timeline) {
        long start = timeline.nanoTime();
        AtomicLong waitedUntil = new AtomicLong(start);
        keepExtending(
                () -> {
                    if (!isWaitOver.getAsBoolean() && timeline.since(start).compareTo(longestWait) < 0) {
                        waitedUntil.set(timeline.nanoTime());
                    }
                    return timeout.minus(timeline.since(waitedUntil.get()));
                },
                timeline);
    }

    private void keepExtending(Supplier<Duration> left, Timeline timeline) {
        BooleanSupplier extend = () -> {
            long millis = left.get().toMillis();
            if (millis > 0) {
                notifier.accept("EXTEND_TIMEOUT_USEC=" + millis * 1_000);
            }
            return millis > 0;
        };
        if (extend.getAsBoolean() && canBeFinal()) {
            timeline.repeat("stop timeout", REPEAT, extend);
        }
    }

    /** Sets the line that {@code systemctl status} shows. */
    public void status(String text) {
        notifier.accept("STATUS=" + text.replace('\n', ' '));
    }
}
