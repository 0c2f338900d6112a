package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The state of a turn. A successful one passes through {@code Waiting}, {@code Cordoned}, {@code Draining}, {@code Drained}, {@code
 * TakingOver}, {@code Running}, {@code Ran}, {@code Starting}, {@code Returning}, {@code Marked}, {@code Deleting} and {@code Done}. {@code
 * put-back} begins at {@code Releasing}, and continues at {@code Returning}.
 */
@NullMarked
public sealed interface TurnPhase {
    /** The command or block has not started, and the turn can still be undone. */
    sealed interface Departing extends TurnPhase {}

    /** The turn is over. */
    sealed interface Ended extends TurnPhase {}

    /** No cordon is written. */
    record Waiting() implements Departing {}

    /** The cordon is written, and no member leaves until it is visible. */
    record Cordoned(Duration untilVisible) implements Departing {}

    /** The members are being deregistered and drained. */
    record Draining(Drain drain) implements Departing {}

    /** The last checks before the command are pending. */
    record Drained(Drain drain) implements Departing {}

    /**
     * What a turn remembers of its drain.
     *
     * @param partners the load balancers in which the turn has relied on other members
     */
    record Drain(long cordonedAt, Map<String, LastMemberGuard.Partners> partners) {}

    /** The cordons of earlier runs are being deleted, so only this turn records what they left out. */
    record TakingOver() implements TurnPhase {}

    /** The command or block is running. */
    record Running() implements TurnPhase {}

    /** The command or block has succeeded. */
    record Ran() implements TurnPhase {}

    /** {@code --ready} is being repeated. */
    record Starting() implements TurnPhase {}

    /** The work has failed, and the members must stay out. */
    record Failing(RollcallException error) implements TurnPhase {}

    /** {@code put-back} is selecting the cordons that end. */
    record Releasing() implements TurnPhase {}

    /**
     * The members are being registered, and their health is awaited.
     *
     * @param isUndo true if the command did not run, so that a member returns only if no earlier run keeps it out
     * @param end the outcome if every member returns
     */
    record Returning(boolean isUndo, Ended end) implements TurnPhase {}

    /** The host is back. Its cordon has no members, and only shows other rolls that this roll is running. */
    record Marked() implements TurnPhase {}

    /** The turn's cordons are being deleted. */
    record Deleting(TurnPhase next) implements TurnPhase {}

    record Done() implements Ended {}

    /** The host left the fleet or was taken out before its command. */
    record Skipped(String reason) implements Ended {}

    record Failed(RollcallException error, Whereabouts whereabouts) implements Ended {}

    /** Where a failed turn has left its members. */
    enum Whereabouts {
        AS_BEFORE,
        OUT,
        /** They were registered, but are not confirmed to be in service. */
        UNCONFIRMED,
        /** Somebody else is responsible for them. */
        UNKNOWN
    }
}
