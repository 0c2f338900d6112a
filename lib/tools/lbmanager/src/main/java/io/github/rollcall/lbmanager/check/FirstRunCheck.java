package io.github.rollcall.lbmanager.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.lbmanager.reconcile.RecordSetUpdate;
import io.github.rollcall.lbmanager.status.HealthOnDemand;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reports what lbmanager would do to the members of a load balancer if it were started now. */
@NullMarked
final class FirstRunCheck {
    private FirstRunCheck() {}

    static Finding of(
            LoadBalancerApi api, LoadBalancerId id, Observation.Members actual, StoredState state, ChangeRules rules) {
        DesiredMembers keys = state.keys().members(id);
        String hold = rules.acceptReset() ? null : state.reset().orElse(null);
        ManagedRecord record = state.managed().getOrDefault(id, ManagedRecord.first(actual, keys, rules, hold));
        ChangePlan plan = record.plan(actual.complete(keys.members()), actual, keys, rules, hold);
        if (id.kind() == LoadBalancerId.Kind.ROUTE53
                && !RecordSetUpdate.fitting(plan.register(), actual.members(), plan.deregister())
                        .overflow()
                        .isEmpty()) {
            return Finding.failed(Capacity.recordSetIsFull());
        }
        if (!plan.deregister().isEmpty()) {
            return Finding.warning(
                    "lbmanager would deregister " + withHealth(plan.deregister(), api, id, actual),
                    ManagerRemedies.KEEP_MEMBERS);
        }
        if (!plan.heldBack().isEmpty()) {
            return Finding.warning(
                    "the removal of " + withHealth(plan.heldBack(), api, id, actual) + " is held back: "
                            + plan.holdReason(),
                    ManagerRemedies.HELD_BACK);
        }
        return Finding.ok("no member would be deregistered; members to register: "
                + plan.register().size());
    }

    static String withHealth(Set<Member> members, LoadBalancerApi api, LoadBalancerId id, Observation.Members actual) {
        Map<Member, MemberHealth> health;
        try {
            health = HealthOnDemand.read(api, id, actual);
        } catch (RollcallException e) {
            // The row for the health reports the failure.
            return MemberNames.of(members) + " (health unknown)";
        }
        Map<MemberHealth.State, List<Member>> byState = new EnumMap<>(MemberHealth.State.class);
        for (Member member : members) {
            MemberHealth known = health.get(member);
            byState.computeIfAbsent(
                            known == null ? MemberHealth.State.UNKNOWN : known.state(), state -> new ArrayList<>())
                    .add(member);
        }
        return byState.entrySet().stream()
                .map(entry ->
                        MemberNames.of(entry.getValue()) + " (" + entry.getKey().words() + ")")
                .collect(Collectors.joining(", "));
    }
}
