package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import org.jspecify.annotations.NullMarked;

/** One change that a planner requests. Every step can be repeated. */
@NullMarked
public sealed interface TurnStep {
    /** A request to EC2. If it fails, the later steps of the turn wait for the next round. */
    sealed interface OfTags extends TurnStep {
        String host();
    }

    /** Writes the turn's cordon, and renews it from then on. */
    record Write(String host, Cordon cordon) implements OfTags {}

    /** Marks the turn's cordon as returning. If that fails, the members are registered anyway. */
    record TryWrite(String host, Cordon cordon) implements OfTags {}

    /** Deletes the turn's cordon, or one that it has taken over. */
    record Delete(String host, String id) implements OfTags {}

    /** Replaces another cordon with the part that the turn has not taken over. */
    record Trim(String host, Cordon rest) implements OfTags {}

    /** Records a member in another cordon, which then keeps it out. */
    record HandOver(String host, String id, Removed member) implements OfTags {}

    /** Writes a last record on a host whose cordon was lost. */
    record Leave(String host, Cordon record) implements OfTags {}

    /** Deletes the record of a missed roll from another cordon. */
    record ClearMissedRoll(String host, String id, String fleet) implements OfTags {}

    /** Stops renewing a cordon, and tries once to write its last state, so that the next run need not wait for it. */
    record GiveUp(String host, Cordon last) implements OfTags {}

    /** Stops renewing a cordon, and leaves its tags alone. */
    record Forget(String host, String id) implements OfTags {}

    /** A request to a load balancer. Those of all turns are sent together. */
    sealed interface OfMember extends TurnStep {
        Placement placement();
    }

    record Deregister(Placement placement) implements OfMember {}

    record Register(Placement placement, TurnMember.Effect effect) implements OfMember {}

    /** Work that runs beside the loop. */
    enum Work implements TurnStep {
        RUN_COMMAND,
        CHECK_READINESS,
        CANCEL
    }
}
