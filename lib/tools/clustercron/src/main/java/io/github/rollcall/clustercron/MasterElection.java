package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.election.Election;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a script which member of a fleet clustercron chooses as the master. That is the first member in service in alphabetical
 * order, or the member that a hash of a name prefers. Immutable.
 *
 * @param members the health of each port of each member, in alphabetical order
 * @param master the ID of the chosen member, whose health may be in doubt, or null if no member is in service
 * @param self this instance's ID among the members, or null if it is not a member
 * @param rule describes how the master was chosen
 */
@NullMarked
public record MasterElection(
        List<MemberHealth> members,
        @Nullable String master,
        @Nullable String self,
        String rule) {
    /**
     * Chooses the master among members in any order.
     *
     * @param instance this instance, or null if only the choice matters
     * @param spread the value of {@code --spread}, or null
     * @throws RollcallException with exit code 78 if the members cannot be compared with this instance
     */
    public static MasterElection of(
            List<MemberHealth> members, @Nullable InstanceIdentity instance, @Nullable String spread) {
        Election result = Election.of(members, instance, spread);
        return new MasterElection(result.members(), result.master(), result.self(), result.rule());
    }

    /**
     * Returns this election if its master is known to be healthy.
     *
     * @throws RollcallException with exit code 75 while AWS cannot determine the health of the chosen member
     */
    public MasterElection certain() {
        var _ = election().certain();
        return this;
    }

    /** Returns true if this instance is the master, and is in service. */
    public boolean isMaster() {
        return election().isMaster();
    }

    /** Returns true if this instance is in service. */
    public boolean isEligible() {
        return election().isEligible();
    }

    /** Describes which member is the master, and why. */
    public String summary() {
        return election().summary();
    }

    private Election election() {
        return new Election(members, master, self, rule);
    }
}
