package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What the caller wants of a turn.
 *
 * @param scope what leaves or returns in addition to the members that the turn is given
 * @param timeout the limit of each wait, and of the retries of each request
 */
@NullMarked
public record Terms(Purpose purpose, Scope scope, Cordon.Origin origin, Duration timeout) {
    /** What happens if no healthy member would remain. */
    public enum LastMember {
        /** The turn is refused. If its drain fails, the members are registered again. */
        KEEP,
        /** It is refused only if an unfinished script has left the other members out. */
        WARN,
        /** The operator has accepted an outage. */
        ACCEPT
    }

    /** The parts of a turn that a caller uses. */
    public sealed interface Purpose {}

    /** The members leave under a lasting cordon. The turn stops at {@link TurnPhase.Running}, and the caller finishes the cordon. */
    public record TakeOut(LastMember lastMember) implements Purpose {}

    /** The members leave, the caller runs a block, and they return. */
    public record Block() implements Purpose {}

    /**
     * The members leave, a command runs, and they return.
     *
     * @param fleet the name that a cordon records
     * @param outages the load balancers that may lose their last healthy member
     * @param drain the value of {@code --drain}
     */
    public record Roll(String fleet, Set<String> outages, Optional<Duration> drain, boolean hasReadyCheck)
            implements Purpose {}

    /** The members return, and their cordons end. */
    public record PutBack(OnMissedRoll onMissedRoll) implements Purpose {}

    /** What {@code put-back} does for a host that has missed a roll. */
    public enum OnMissedRoll {
        REFUSE,
        WARN
    }

    Kind kind() {
        return purpose instanceof TakeOut ? Kind.LASTING : Kind.TEMPORARY;
    }

    LastMember lastMember(String balancer) {
        return switch (purpose) {
            case TakeOut takeOut -> takeOut.lastMember();
            case Roll roll -> roll.outages().contains(balancer) ? LastMember.ACCEPT : LastMember.KEEP;
            case Block _, PutBack _ -> LastMember.KEEP;
        };
    }

    /** Returns true if a drain that fails or is interrupted is undone. */
    boolean undoesDrain() {
        return switch (purpose) {
            case TakeOut takeOut -> takeOut.lastMember() == LastMember.KEEP;
            case Block _, Roll _ -> true;
            case PutBack _ -> false;
        };
    }

    /** Returns the purpose if it is a roll. */
    Optional<Roll> roll() {
        return purpose instanceof Roll roll ? Optional.of(roll) : Optional.empty();
    }

    /** Returns what did not happen if the drain was undone. */
    String consequence() {
        return switch (purpose) {
            case TakeOut _, PutBack _ -> "the removal did not finish";
            case Block _ -> "the block did not run";
            case Roll _ -> "the command did not run";
        };
    }

    /** Returns the word for what runs while the members are out. */
    String work() {
        return roll().isPresent() ? "command" : "block";
    }
}
