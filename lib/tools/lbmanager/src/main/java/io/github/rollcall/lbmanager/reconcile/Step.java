package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The next thing to do in one load balancer. {@link Planner} chooses it, and {@link LoadBalancerReconciler} performs it. */
@NullMarked
sealed interface Step {
    /** Reads the health of the members, and plans again with it. */
    record ReadHealth(Purpose purpose) implements Step {}

    /** Why the health is read. */
    enum Purpose {
        /** The record names new members, whose health may have changed. */
        NEW_MEMBERS,
        /** Old members may have to wait for their successors. */
        SUCCESSORS,
        /** Old members have to make room. */
        ROOM
    }

    /** Asks Route 53 how far an added address has spread, and plans again with the result. */
    record ReadPropagation(SwitchOver pending) implements Step {}

    /** Writes the load balancer's record, and then performs another step. */
    record Save(ManagedRecord record, Step then) implements Step {}

    /**
     * Writes a record in which only the new or the cordoned members have changed, and then performs another step. A failure does not prevent that
     * step, because members must also be registered while etcd is unreachable.
     */
    record Note(ManagedRecord record, Step then) implements Step {}

    /** A step that {@link StepApplier} applies. */
    sealed interface Action extends Step {}

    /** Reads the keys and the state again, because they may have changed. */
    record Replan() implements Action {}

    /** Leaves a load balancer alone that has neither keys nor a record. */
    record Ignore() implements Action {}

    /** Fails the reconciliation, which is retried later. */
    record Fail(RollcallException cause) implements Action {}

    /** Deletes the record of a load balancer. */
    record Release(String reason) implements Action {}

    /** Gives a domain name's record sets the TTL of {@code --dns-ttl}. */
    record UpdateTtl(Duration ttl) implements Action {}

    /** Registers all missing members. An empty set only clears earlier refusals. */
    record Register(Set<Member> members) implements Action {}

    /** Adds addresses to a domain name. If there is no room, the same change removes old ones. */
    record UpdateRecords(RecordSetUpdate update) implements Action {}

    /** Deregisters these members. */
    record Deregister(Set<Member> members) implements Action {}

    /** Removes cordoned addresses from a domain name, although they have keys or are from before the first key. */
    record Withdraw(Set<Member> addresses) implements Action {}

    /** Deregisters the old members of a full load balancer that {@link RoomRule} has chosen. */
    record MakeRoom(RoomRule.Decision decision) implements Action {}

    /** Keeps the old members of a full load balancer for now. */
    record AwaitRoom(RoomWait next, Poll poll) implements Action {}

    /** Keeps the members that the plan removes until a new member is in service. */
    record AwaitSuccessor(SwitchOver pending, ChangePlan plan, Poll poll) implements Action {}

    /**
     * The next read of the health during a wait.
     *
     * @param overdue the failure to report if the wait has taken too long. The wait continues.
     */
    record Poll(Duration delay, Optional<RollcallException> overdue) {}

    /** Ends the reconciliation, because nothing can be changed in AWS now. The plan may hold members back. */
    record Settle(ChangePlan plan, Ending ending) implements Action {}

    /** What remains to be done for a settled load balancer. */
    sealed interface Ending {
        /** The refused members are tried again after the delay. */
        record RetryRefused(Duration delay) implements Ending {}

        /** Another read finds the members that were added manually, so that they leave with the last key. */
        record ConfirmWithoutKeys() implements Ending {}

        /** A read has to prove that members are absent, because the deletion of a record cannot be corrected later. */
        record AwaitReliableRead() implements Ending {}

        /** The load balancer has no keys, and all its members that had to leave have left. */
        record Released(String reason) implements Ending {}

        /** The superseded keys are deleted. */
        record DeleteSuperseded() implements Ending {}

        /** Removals are held back. Superseded keys stay, so that deleting a mistaken key restores the previous state. */
        record Held() implements Ending {}
    }
}
