package io.github.rollcall.maintenance.roll;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.turn.TurnMove;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The decision for one round of a roll.
 *
 * @param moves one for each turn that goes on or begins
 * @param missed the cordons that must record that their hosts have missed this roll
 * @param withdrawn the cordons that a stopped roll leaves on finished hosts
 * @param waiting what the roll itself waits for
 * @param outline is present in the rounds before the first change
 * @param report the state of the roll, which is its result if there are no moves and nothing is awaited
 */
@NullMarked
record RollPlan(
        RollMemory memory,
        List<TurnMove> moves,
        List<Missed> missed,
        List<Withdrawn> withdrawn,
        Optional<TurnMove.Wait> waiting,
        Optional<RollOutline> outline,
        RollReport report) {
    record Missed(InstanceCordons host, String cordon) {}

    record Withdrawn(InstanceCordons host, Cordon cordon) {}

    boolean isOver() {
        return moves.isEmpty()
                && (memory.stage instanceof RollMemory.Stage.Stopping
                        || memory.stage instanceof RollMemory.Stage.Ending);
    }
}
