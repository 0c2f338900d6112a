package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import java.util.Collection;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What the next round must read.
 *
 * @param hosts the hosts that are read by their IDs
 * @param searchAfter is present if all load balancers of the region must have been read after this time
 */
@NullMarked
public record ReadNeeds(Set<String> balancers, Set<String> hosts, Ec2 ec2, OptionalLong searchAfter) {
    /** How much a round depends on EC2, from the least to the most. */
    public enum Ec2 {
        NOT_NEEDED,
        /** It is not read again after it was unreachable, because each timeout would delay the return of the members. */
        IF_REACHABLE,
        OWN_HOSTS,
        /** The guard also needs the cordons of all other hosts. */
        REGION;

        boolean isNeeded() {
            return compareTo(OWN_HOSTS) >= 0;
        }
    }

    /** Returns what some turns need. */
    public static ReadNeeds of(Collection<Turn> turns) {
        return new ReadNeeds(
                turns.stream()
                        .flatMap(turn -> turn.balancers().stream())
                        .collect(Collectors.toCollection(TreeSet::new)),
                turns.stream().flatMap(turn -> turn.hosts().stream()).collect(Collectors.toCollection(TreeSet::new)),
                turns.stream()
                        .map(ReadNeeds::ec2)
                        .max(Comparator.naturalOrder())
                        .orElse(Ec2.NOT_NEEDED),
                turns.stream().filter(Turn::needsSearch).mapToLong(Turn::since).max());
    }

    private static Ec2 ec2(Turn turn) {
        return switch (turn.phase()) {
            case TurnPhase.Running _, TurnPhase.Starting _, TurnPhase.Ended _ -> Ec2.NOT_NEEDED;
            case TurnPhase.Returning _
            when turn.all().stream().allMatch(ReadNeeds::onlyAwaitsHealth)
                    && isMarked(turn)
                    && !turn.all().isEmpty() -> Ec2.NOT_NEEDED;
            case TurnPhase.Returning back -> back.isUndo() || isMarked(turn) ? Ec2.IF_REACHABLE : Ec2.OWN_HOSTS;
            case TurnPhase.Deleting _ -> Ec2.IF_REACHABLE;
            case TurnPhase.TakingOver _,
                    TurnPhase.Ran _,
                    TurnPhase.Failing _,
                    TurnPhase.Releasing _,
                    TurnPhase.Marked _ -> Ec2.OWN_HOSTS;
            case TurnPhase.Waiting _, TurnPhase.Cordoned _ -> Ec2.REGION;
            case TurnPhase.Draining _, TurnPhase.Drained _ ->
                turn.all().stream().anyMatch(member -> member.progress() instanceof TurnMember.Untouched)
                        ? Ec2.REGION
                        : Ec2.OWN_HOSTS;
        };
    }

    private static boolean isMarked(Turn turn) {
        return turn.written().values().stream().allMatch(own -> own.state() == Cordon.State.RETURNING);
    }

    private static boolean onlyAwaitsHealth(TurnMember member) {
        return member.isSettled()
                || (member.progress() instanceof TurnMember.Registered last
                        && last.effect() == TurnMember.Effect.LISTED);
    }
}
