package io.github.rollcall.command.change;

import io.github.rollcall.maintenance.turn.TurnProgress;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Shows what {@code take-out} and {@code put-back} wait for. It updates one line of a terminal, or else logs each new wait. Not thread-safe. */
@NullMarked
class WaitDisplay implements TurnProgress {
    /** A longer line would wrap on a narrow terminal, and could not be overwritten. */
    private static final int WIDTH = 59;

    final Optional<StatusLine> terminal;
    private final Timeline time;

    WaitDisplay(Timeline time, Optional<StatusLine> terminal) {
        this.time = time;
        this.terminal = terminal;
    }

    @Override
    public void began(Status status) {
        if (status.subject().equals(OTHER_RUN)) {
            TurnProgress.super.began(status);
        } else if (terminal.isEmpty()) {
            Log.of(status.name()).info("waiting for " + status.subject() + detail(status));
        }
    }

    @Override
    public boolean isLive() {
        return terminal.isPresent();
    }

    @Override
    public void show(List<Status> waits) {
        terminal.ifPresent(line -> waits.stream()
                .findFirst()
                .map(this::describe)
                .ifPresentOrElse(text -> line.show(text.substring(Math.max(0, text.length() - WIDTH))), line::erase));
    }

    private String describe(Status status) {
        return status.name() + ": waiting for " + status.subject() + ", "
                + time.since(status.since()).toSeconds() + "s";
    }

    private static String detail(Status status) {
        return status.detail().isEmpty() ? "" : " (" + Printable.escape(status.detail()) + ")";
    }
}
