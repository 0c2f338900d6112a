package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.Log;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Receives what a run does and waits for. By default, it only logs the notes, as a script needs. */
@NullMarked
public interface TurnProgress {
    /** The subject of the wait for a run that may be dead. */
    String OTHER_RUN = "another run";

    /** The subject of the wait while a command is running. */
    String COMMAND = "the command";

    /**
     * One wait.
     *
     * @param name the turn or the fleet
     * @param since the time at which the wait for this subject began
     */
    record Status(String name, String subject, String detail, long since) {}

    default void note(TurnMove.Note note) {
        note.log();
    }

    /** Is called when a turn begins to wait for something else. */
    default void began(Status status) {
        if (status.subject().equals(OTHER_RUN)) {
            Log.of(status.name())
                    .info("checking whether another script or roll is still running (" + status.detail() + ")");
        }
    }

    /** Returns true if {@link #show} must be called several times per second. */
    default boolean isLive() {
        return false;
    }

    /** Receives the present waits, and none before a command starts and at the end. */
    default void show(List<Status> waits) {}
}
