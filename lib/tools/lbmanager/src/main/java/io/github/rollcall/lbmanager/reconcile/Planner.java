package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberClass;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses the next step for a load balancer. The choice is a pure function of its arguments. */
@NullMarked
public final class Planner {
    /**
     * Everything that a step depends on.
     *
     * @param hold the reason why removals are suspended in all load balancers, or null
     * @param now the time, as {@link System#nanoTime()}
     */
    record Input(
            LoadBalancerSnapshot state,
            Observation.Members actual,
            DesiredMembers desired,
            @Nullable String hold,
            long now) {}

    private final ChangeRules rules;
    private final Optional<Duration> requiredTtl;

    /**
     * Creates a planner.
     *
     * @param requiredTtl the value of {@code --dns-ttl}. Without it, a record set keeps its TTL until its addresses change.
     */
    public Planner(ChangeRules rules, Optional<Duration> requiredTtl) {
        this.rules = rules;
        this.requiredTtl = requiredTtl;
    }

    public ChangeRules rules() {
        return rules;
    }

    /** Returns the first step that applies. Registrations come before removals. */
    public Step next(Input input) {
        LoadBalancerSnapshot state = input.state();
        Set<Member> actual = input.actual().members();
        if (!state.isManaged()) {
            return new Step.Save(ManagedRecord.first(input.actual(), input.desired(), rules, input.hold()));
        }
        ManagedRecord current = state.record().withoutKeyed(input.actual(), input.desired());
        if (state.reliability() == LoadBalancerSnapshot.Reliability.RELIABLE) {
            current = current.withoutAbsent(actual, rules.policy());
        }
        if (!current.equals(state.record())) {
            return new Step.Save(current);
        }
        if (ttlToSet(input.actual(), input.desired()).isPresent()) {
            return new Step.UpdateTtl();
        }
        Set<Member> wanted = input.actual().complete(input.desired().members());
        Set<Member> missing = Set.copyOf(Sets.difference(wanted, actual));
        if (state.refusals().areDue(missing, input.desired().revision(), input.now())) {
            return state.id().kind() == LoadBalancerId.Kind.ROUTE53
                    ? new Step.UpdateRecords(recordSetUpdate(input, missing))
                    : new Step.Register(missing);
        }
        return removal(input, wanted);
    }

    /** Returns true if the record names members that are not registered. */
    boolean recordsAbsentMembers(LoadBalancerSnapshot state, Observation.Members actual) {
        return !state.record().withoutAbsent(actual.members(), rules.policy()).equals(state.record());
    }

    /** Returns the TTL that a domain name with keys must be given, if it has another one. */
    public Optional<Duration> ttlToSet(Observation.Members actual, DesiredMembers desired) {
        return requiredTtl.filter(
                ttl -> !desired.members().isEmpty() && !Set.of(ttl).containsAll(actual.ttls()));
    }

    /** Adds first if everything fits. Otherwise it removes in the same change whatever the guards allow. */
    RecordSetUpdate recordSetUpdate(Input input, Set<Member> missing) {
        Set<Member> actual = input.actual().members();
        Set<Member> wanted = input.desired().members();
        RecordSetUpdate addOnly = RecordSetUpdate.fitting(missing, actual, Set.of());
        if (addOnly.overflow().isEmpty()) {
            return addOnly;
        }
        Set<Member> removable = plan(input, wanted, input.hold()).deregister();
        Set<Member> overflow =
                RecordSetUpdate.fitting(missing, actual, removable).overflow();
        // The guards must count only the addresses that will really be added.
        Set<Member> remove =
                plan(input, Sets.difference(wanted, overflow), input.hold()).deregister();
        if (waitsForSuccessor(input)) {
            boolean isIpv6 = RecordSetUpdate.isIpv6(missing.iterator().next());
            remove = RoomRule.unhealthyFirst(
                    Sets.filter(remove, member -> RecordSetUpdate.isIpv6(member) == isIpv6), Set.of(), 1);
        }
        return RecordSetUpdate.fitting(missing, actual, remove);
    }

    private Step removal(Input input, Set<Member> wanted) {
        Refusals refusals = input.state().refusals();
        String hold = input.hold();
        if (hold == null && refusals.leaveTooFew(wanted.size(), input.now())) {
            hold = "AWS refuses new members, and too few would be left";
        }
        ChangePlan plan = plan(input, Sets.difference(wanted, refusals.reasons().keySet()), hold);
        if (plan.deregister().isEmpty()) {
            return new Step.Settle(plan);
        }
        if (!waitsForSuccessor(input)) {
            boolean isMakingRoom = input.state().roomWait().hasBegun() && !wanted.isEmpty();
            if (refusals.lackRoom() || isMakingRoom) {
                return new Step.MakeRoom(plan.deregister());
            }
            // Route 53 has no health checks, and an added address is served no later than a removal takes effect.
            boolean mayWait = rules.switchTimeout() != null
                    && !wanted.isEmpty()
                    && input.state().id().kind() != LoadBalancerId.Kind.ROUTE53;
            return mayWait ? new Step.Replace(plan) : new Step.Deregister(plan);
        }
        // The successor needs only one free place. The other members, at least one, serve until it is in service.
        return refusals.lackRoom() && plan.deregister().size() > 1
                ? new Step.FreeOnePlace(plan.deregister())
                : new Step.Switch(wanted.iterator().next(), plan);
    }

    private ChangePlan plan(Input input, Set<Member> wanted, @Nullable String hold) {
        return input.state().record().plan(wanted, input.actual(), input.desired(), rules, hold);
    }

    private boolean waitsForSuccessor(Input input) {
        return input.desired().memberClass() == MemberClass.SINGLE && rules.switchTimeout() != null;
    }
}
