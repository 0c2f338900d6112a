package io.github.rollcall.lbmanager.check;

import com.google.common.collect.Sets;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.reconcile.CordonRule;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.lbmanager.reconcile.Planner;
import io.github.rollcall.lbmanager.reconcile.RecordSetUpdate;
import io.github.rollcall.lbmanager.status.HealthOnDemand;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reports what lbmanager would do to the members of a load balancer if it were started now. */
@NullMarked
final class FirstRunCheck {
    private FirstRunCheck() {}

    static Finding of(
            LoadBalancerApi api,
            LoadBalancerId id,
            Observation.Members actual,
            BalancerCordons cordons,
            StoredState state,
            ChangeRules rules) {
        DesiredMembers keys = state.keys().members(id);
        String hold = rules.acceptReset() ? null : state.reset().orElse(null);
        Planner planner = new Planner(rules, Optional.empty());
        LoadBalancerSnapshot assumed = planner.assumed(
                LoadBalancerSnapshot.of(id, actual, cordons, ManagedRecord.EMPTY),
                Optional.ofNullable(state.managed().get(id)),
                keys,
                hold);
        ChangePlan plan = planner.preview(assumed, keys, hold);
        // The removal of a cordoned address is intended, although the address has a key.
        Set<Member> leaving = Sets.difference(plan.deregister(), new CordonRule(assumed).covered(keys));
        if (id.kind() == LoadBalancerId.Kind.ROUTE53
                && !RecordSetUpdate.fitting(plan.register(), actual.members(), plan.deregister())
                        .overflow()
                        .isEmpty()) {
            return Finding.failed(Capacity.recordSetIsFull());
        }
        if (!leaving.isEmpty()) {
            return Finding.warning(
                    "lbmanager would deregister " + withHealth(leaving, api, id, actual), ManagerRemedies.KEEP_MEMBERS);
        }
        if (!plan.heldBack().isEmpty()) {
            return Finding.warning(
                    "the removal of " + withHealth(plan.heldBack(), api, id, actual) + " is held back: "
                            + plan.holdReason(),
                    ManagerRemedies.HELD_BACK);
        }
        return Finding.ok((plan.deregister().isEmpty() ? "no member" : "only cordoned members")
                + " would be deregistered; members to register: "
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
