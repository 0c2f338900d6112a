package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The state of one load balancer at one moment. The planner, the status page and the metrics read only this immutable view.
 *
 * @param cordons the cordons that the last step used
 * @param record etcd's record, which is empty if the load balancer is not managed
 * @param isRecordInDoubt etcd has not confirmed a change of the record, so its own record may differ
 * @param isHealthDue the members have been read since the last read of the new members' health
 * @param plan the last plan for removals, which names the members that a guard holds back
 * @param roomWait what the old members of a full load balancer wait for
 * @param failure the failure of the last reconciliation
 * @param lastSuccess when the load balancer was last changed or found to match its keys, or the epoch if never
 * @param retryAt when a failure or a refused member is retried
 * @param changes the number of changes that were sent to AWS
 * @param failures the number of failed changes and reads
 */
@NullMarked
public record LoadBalancerSnapshot(
        LoadBalancerId id,
        Observation observation,
        BalancerCordons cordons,
        Reliability reliability,
        Management management,
        ManagedRecord record,
        boolean isRecordInDoubt,
        boolean isHealthDue,
        ChangePlan plan,
        Refusals refusals,
        Optional<SwitchOver> switchOver,
        RoomWait roomWait,
        Optional<RollcallException> failure,
        Instant lastSuccess,
        Optional<Instant> retryAt,
        long changes,
        long failures) {
    static final ChangePlan NO_PLAN = new ChangePlan(Set.of(), Set.of(), Set.of(), null);

    /** Whether the observation proves that a member is absent. AWS shows a change some seconds late. */
    enum Reliability {
        RELIABLE,
        /**
         * The observation may lack a registration by the previous leader, by a request that failed, or by a request that preceded
         * the last read. It is good enough for changes, which a resync corrects, but not for deleting a record.
         */
        PROVISIONAL,
        /** The observation is provisional, and a step waits for the next read. */
        AWAITED
    }

    /** Whether lbmanager is responsible for a load balancer. */
    enum Management {
        /** etcd has no record of the load balancer. Without keys, it is not touched. */
        UNMANAGED,
        /** etcd has a record of the load balancer. Without keys, it is emptied. */
        MANAGED,
        /** The load balancer has been read again since its last key was deleted, so it can be released once it is empty. */
        CONFIRMED_WITHOUT_KEYS
    }

    /** Returns the state of a load balancer about which only an observation, the cordons and a record are known. */
    public static LoadBalancerSnapshot of(
            LoadBalancerId id, Observation observation, BalancerCordons cordons, ManagedRecord record) {
        return new LoadBalancerSnapshot(
                id,
                observation,
                cordons,
                Reliability.RELIABLE,
                Management.UNMANAGED,
                record,
                false,
                false,
                NO_PLAN,
                Refusals.NONE,
                Optional.empty(),
                new RoomWait.None(),
                Optional.empty(),
                Instant.EPOCH,
                Optional.empty(),
                0,
                0);
    }

    /** Returns the state of a load balancer about which only an observation is known. */
    public static LoadBalancerSnapshot of(LoadBalancerId id, Observation observation) {
        return of(id, observation, BalancerCordons.UNKNOWN, ManagedRecord.EMPTY);
    }

    /** Returns the state after the record has been written. */
    LoadBalancerSnapshot with(ManagedRecord saved) {
        return new LoadBalancerSnapshot(
                id,
                observation,
                cordons,
                reliability,
                isManaged() ? management : Management.MANAGED,
                saved,
                false,
                isHealthDue,
                plan,
                refusals,
                switchOver,
                roomWait,
                failure,
                lastSuccess,
                retryAt,
                changes,
                failures);
    }

    public boolean isManaged() {
        return management != Management.UNMANAGED;
    }

    /** Returns the most important problem: a failed reconciliation, a failed read, or a refused member. */
    public Optional<RollcallException> problem() {
        return failure.or(observation::problem)
                .or(() -> refusals.reasons().values().stream().findFirst());
    }

    /** Returns true if neither a new member nor a read is awaited, or if the wait has failed or timed out. */
    public boolean isSettled() {
        return (switchOver.isEmpty() && !roomWait.hasBegun() && reliability != Reliability.AWAITED)
                || failure.isPresent();
    }
}
