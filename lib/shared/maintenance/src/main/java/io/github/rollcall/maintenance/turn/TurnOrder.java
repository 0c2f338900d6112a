package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What the caller tells a turn in one round. */
@NullMarked
public sealed interface TurnOrder {
    /**
     * The turn goes on.
     *
     * @param claimed the members for which another turn writes its cordon in this round
     */
    record Proceed(Set<Placement> claimed) implements TurnOrder {}

    /** No member begins to leave, and no command starts. */
    record Hold(TurnMove.Wait cause) implements TurnOrder {}

    /** The turn is undone unless its command has started. A finished turn deletes its mark. */
    record Stop(RollcallException cause) implements TurnOrder {}

    /** The host no longer needs its turn. */
    record Skip(String reason, Disposal members) implements TurnOrder {}

    /** The mark of a finished turn is no longer needed. */
    record Release() implements TurnOrder {}

    /** The process is about to end, so the turn only records and reports where its members are. */
    record Abandon() implements TurnOrder {}

    /** What becomes of the members that a skipped turn has deregistered. */
    enum Disposal {
        RETURN,
        /** The host cannot serve now, so they stay recorded for {@code put-back}. */
        KEEP_OUT,
        /** The host will never serve again. */
        FORGET
    }
}
