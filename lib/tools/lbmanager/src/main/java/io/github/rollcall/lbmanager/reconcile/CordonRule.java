package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides what cordons mean for the members of one load balancer. While the cordons cannot be read, the members that its record
 * names count as covered. Pure.
 */
@NullMarked
public record CordonRule(LoadBalancerSnapshot state) {
    /** The description of a covered member begins with this word. */
    public static final String CORDONED = "cordoned";

    /** Returns the members that a cordon keeps out. They must have their ports. */
    public Set<Member> covered(Set<Member> members) {
        return state.cordons().isEmpty() && state.record().cordoned().isEmpty()
                ? Set.of()
                : Set.copyOf(Sets.filter(members, member -> describe(member).isPresent()));
    }

    /** Returns the owner and the reason of the cordon that keeps a member out. */
    public Optional<String> describe(Member member) {
        BalancerCordons cordons = state.cordons();
        boolean isRemembered =
                !cordons.isComplete() && state.record().cordoned().contains(member);
        return cordons.covering(member)
                .map(Cordon::describe)
                .or(() -> isRemembered ? Optional.of(CORDONED + " when EC2 was last read") : Optional.empty());
    }

    /** Returns the covered members that have a key or are from before the first key. */
    public Set<Member> covered(DesiredMembers keys) {
        return state.observation()
                .known()
                .filter(_ ->
                        !state.cordons().isEmpty() || !state.record().cordoned().isEmpty())
                .map(actual -> covered(Sets.union(
                        actual.complete(keys.members()), state.record().existing())))
                .orElse(Set.of());
    }

    /** Returns true if there are keys, and all their members are covered. */
    boolean coversAll(DesiredMembers keys) {
        Set<Member> covered = covered(keys);
        return !covered.isEmpty()
                && !keys.members().isEmpty()
                && covered.containsAll(actual().complete(keys.members()));
    }

    /**
     * Returns the keys that apply. The keys of covered members switch nothing, so the keys that they have superseded still apply,
     * and none is deleted.
     */
    public DesiredMembers effective(DesiredMembers keys) {
        if (keys.stale().isEmpty() || !coversAll(keys)) {
            return keys;
        }
        DesiredMembers earlier = effective(DesiredMembers.of(keys.stale()));
        return new DesiredMembers(
                earlier.memberClass(),
                Set.copyOf(Sets.union(earlier.members(), keys.members())),
                List.of(),
                keys.revision());
    }

    /** Returns the members for a first record, including those that are out under a cordon and whose instances have no key. */
    Observation.Members beforeFirstKey(DesiredMembers keys) {
        Set<Member> recorded = state.cordons().recorded();
        if (recorded.isEmpty()) {
            return actual();
        }
        Set<String> keyed = keys.members().stream().map(Member::id).collect(Collectors.toSet());
        return actual().after(Sets.filter(recorded, member -> !keyed.contains(member.id())), Set.of());
    }

    /** Returns the addresses from before the first key whose cordon has ended. No script adds an address to a domain name. */
    Set<Member> toRestore(DesiredMembers keys, ChangeRules rules) {
        ManagedRecord record = state.record();
        if (!isDomainName() || !ManagedRecord.keepsExisting(keys, rules)) {
            return Set.of();
        }
        Set<Member> absent =
                Sets.difference(Sets.intersection(record.cordoned(), record.existing()), actual().members());
        return Set.copyOf(Sets.difference(absent, covered(absent)));
    }

    /** Returns the members that the record has to name as cordoned. */
    Set<Member> toRecord(DesiredMembers keys, ChangeRules rules) {
        Set<Member> returning =
                Sets.filter(Sets.difference(state.record().existing(), actual().members()), state.cordons()::concerns);
        return Sets.union(covered(keys), Sets.union(returning, toRestore(keys, rules)));
    }

    /**
     * Returns the covered addresses that leave a domain name. The last address of each type stays, and so does an address whose
     * removal a guard forbids.
     *
     * @param staying the listed addresses that have a key or are from before the first key
     */
    Set<Member> toWithdraw(Set<Member> staying, ChangeRules rules, @Nullable String hold) {
        if (!isDomainName()) {
            return Set.of();
        }
        Set<Member> remaining = new HashSet<>(staying);
        for (Member address : covered(staying).stream()
                .sorted(Comparator.comparing(Member::id))
                .toList()) {
            Set<Member> others = Sets.difference(remaining, Set.of(address));
            boolean isLast = others.stream()
                    .noneMatch(other -> RecordSetUpdate.isIpv6(other) == RecordSetUpdate.isIpv6(address));
            if (!isLast
                    && !ChangePlan.of(others, remaining, state.record().owned(), rules, hold)
                            .isEmpty()) {
                remaining.remove(address);
            }
        }
        return Set.copyOf(Sets.difference(staying, remaining));
    }

    private boolean isDomainName() {
        return state.id().kind() == LoadBalancerId.Kind.ROUTE53;
    }

    private Observation.Members actual() {
        return state.observation().known().orElseThrow();
    }
}
