package io.github.rollcall.command.change;

import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Shows which host a command is at, what it waits for, and for how long. Not thread-safe. */
@NullMarked
public final class WaitProgress {
    private static final Duration REDRAW = Duration.ofSeconds(1);
    private static final Duration BETWEEN_PLAIN_LINES = Duration.ofSeconds(30);

    /** A longer line would wrap on a narrow terminal, and could not be overwritten. */
    private static final int WIDTH = 59;

    private final ScriptClock plain;
    private final Optional<StatusLine> terminal;
    private String host = "";
    private String subject = "AWS";
    private long waitingSince;
    private long loggedAt;

    /** Creates a display that updates one line of a terminal, or else logs a line now and then. */
    public WaitProgress(ScriptClock plain, Optional<StatusLine> terminal) {
        this.plain = plain;
        this.terminal = terminal;
        waitingSince = plain.time().nanoTime();
        loggedAt = waitingSince;
    }

    /** Returns the clock whose pauses show the progress. */
    public ScriptClock clock() {
        return new ScriptClock(plain.time(), this::pause, this::waitFor);
    }

    void at(String current) {
        host = current;
        waitFor("AWS");
    }

    private void waitFor(String next) {
        if (!next.equals(subject)) {
            subject = next;
            waitingSince = plain.time().nanoTime();
            loggedAt = waitingSince;
        }
    }

    private boolean pause(Duration length) {
        Timeline time = plain.time();
        long start = time.nanoTime();
        try {
            do {
                show();
                Duration left = length.minus(time.since(start));
                if (!plain.pause().test(left.isNegative() ? Duration.ZERO : Collections.min(List.of(left, REDRAW)))) {
                    return false;
                }
            } while (time.since(start).compareTo(length) < 0);
            return true;
        } finally {
            // The output of a command must not begin in the middle of the line.
            terminal.ifPresent(StatusLine::erase);
        }
    }

    private void show() {
        String waiting = "waiting for " + subject + ", "
                + plain.time().since(waitingSince).toSeconds() + "s";
        if (terminal.isPresent()) {
            String line = host + ": " + waiting;
            terminal.get().show(line.substring(Math.max(0, line.length() - WIDTH)));
        } else if (plain.time().since(loggedAt).compareTo(BETWEEN_PLAIN_LINES) >= 0) {
            loggedAt = plain.time().nanoTime();
            Log.of(host).info(waiting);
        }
    }
}
