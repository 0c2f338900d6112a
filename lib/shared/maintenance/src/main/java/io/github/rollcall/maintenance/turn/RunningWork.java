package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** A command or a check that runs beside the loop. */
@NullMarked
public interface RunningWork {
    /** Starts the work of a turn. */
    @FunctionalInterface
    interface Starter {
        /**
         * Returns the work, which may already have ended.
         *
         * @throws RollcallException if it cannot start
         */
        RunningWork start(Turn turn, TurnStep.Work kind);
    }

    /** Completes when the work has ended, with its failure if it has one. */
    CompletableFuture<Optional<RollcallException>> ended();

    /** Tells the work to end, and does not wait. */
    void cancel();
}
