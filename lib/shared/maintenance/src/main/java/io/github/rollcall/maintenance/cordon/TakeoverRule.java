package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Decides how a script's own cordon relates to another cordon of the same instance. It is a pure function. */
@NullMarked
public final class TakeoverRule {
    private TakeoverRule() {}

    /** Returns what has become of a cordon's script. A script may end its own lasting cordons as if it had finished. */
    public static Run run(Cordon cordon, Set<String> ownIds, Instant now) {
        Run run = cordon.run(now);
        return run == Run.RUNNING && ownIds.contains(cordon.id()) && cordon.kind() == Kind.LASTING ? Run.FINISHED : run;
    }

    /** Returns true for a cordon that concerns nothing. Between two turns, it shows that a roll is running. */
    public static boolean isMark(Cordon cordon) {
        return cordon.state() == State.RETURNING && cordon.members().isEmpty();
    }

    /** Returns true if the cordons can concern the same member. */
    public static boolean overlap(Cordon own, Cordon other) {
        return !own.id().equals(other.id()) && (reaches(own, other) || reaches(other, own));
    }

    private static boolean reaches(Cordon one, Cordon other) {
        return one.scope() instanceof Scope.Instance
                || other.members().stream().anyMatch(member -> one.concerns(member.placement()));
    }

    /**
     * Returns true if the own cordon must wait for the other one. Two blocks must not run at once, and no removal starts while another
     * script registers the members. A lasting cordon can join a running block, whose script then leaves the members out.
     * It waits for a lasting cordon of the same owner, which may be that of a killed attempt.
     */
    public static boolean isRival(Cordon own, Cordon other, Run run) {
        return run == Run.RUNNING
                && !isMark(other)
                && overlap(own, other)
                && (other.state() == State.RETURNING
                        || (own.kind() == other.kind() && (own.kind() == Kind.TEMPORARY || haveSameOwner(own, other))));
    }

    private static boolean haveSameOwner(Cordon own, Cordon other) {
        return other.origin().owner().equals(own.origin().owner());
    }

    /** Of two rivals that were written at about the same time, the older one proceeds. */
    public static boolean isOlder(Cordon one, Cordon other) {
        return Comparator.comparingLong(
                                (Cordon cordon) -> cordon.origin().since().getEpochSecond())
                        .thenComparing(Cordon::id)
                        .compare(one, other)
                < 0;
    }

    /** Returns true if the own cordon replaces the other one for the members that it concerns. */
    public static boolean takesOver(Cordon own, Cordon other, Run run) {
        if (run == Run.RUNNING || own.id().equals(other.id())) {
            return false;
        }
        if (other.state() == State.RETURNING) {
            return isMark(other) || overlap(own, other);
        }
        boolean isWhole = own.scope() instanceof Scope.Instance;
        if (!overlap(own, other) || (other.coversInstance() && !isWhole)) {
            return false;
        }
        return switch (own.kind()) {
            case TEMPORARY -> other.kind() == Kind.TEMPORARY;
            // A colleague's reason for keeping the instance out stays visible.
            case LASTING -> !isWhole || run == Run.ABANDONED || (other.coversInstance() && haveSameOwner(own, other));
        };
    }

    /** Returns what is left of a cordon without some of its members, or nothing if no member is left. */
    public static Optional<Cordon> without(Cordon cordon, Predicate<Placement> isRemoved) {
        List<Cordon.Removed> rest = cordon.members().stream()
                .filter(member -> !isRemoved.test(member.placement()))
                .toList();
        return rest.isEmpty()
                ? Optional.empty()
                : Optional.of(cordon.with(new Scope.Members()).with(rest));
    }
}
