package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberClass;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What etcd records about a managed load balancer, and which members stay without a key because of it. Pure.
 *
 * @param owned the members that lbmanager registered itself. They are tracked only with {@code --policy owned}.
 * @param existing the members that were registered before the first key, and have not had a key since
 * @param retiring the members whose keys were replaced, and that wait until a successor is in service
 */
@NullMarked
public record ManagedRecord(Set<Member> owned, Set<Member> existing, Set<Member> retiring) {
    public static final ManagedRecord EMPTY = new ManagedRecord(Set.of(), Set.of(), Set.of());

    /** Copies the sets. */
    public ManagedRecord {
        owned = Set.copyOf(owned);
        existing = Set.copyOf(existing);
        retiring = Set.copyOf(retiring);
    }

    /**
     * Returns the first record of a load balancer. After a reset of etcd, a first key may be a key that has returned, and a member
     * without a key may be dead. {@code --accept-reset} then decides about all of them.
     *
     * @param hold the reason why removals are suspended after a reset, or null
     */
    public static ManagedRecord first(
            Observation.Members actual, DesiredMembers keys, ChangeRules rules, @Nullable String hold) {
        return rules.policy() == ChangeRules.Policy.KEEP_EXISTING && hold == null && !rules.acceptReset()
                ? new ManagedRecord(Set.of(), actual.members(), Set.of()).without(keyed(actual, keys))
                : EMPTY;
    }

    /** Returns the registered members that stay although they have no key. */
    public Set<Member> kept(Observation.Members actual, DesiredMembers keys, ChangeRules rules) {
        return rules.policy() == ChangeRules.Policy.KEEP_EXISTING && keys.memberClass() != MemberClass.SINGLE
                ? Set.copyOf(Sets.intersection(withoutKeyed(actual, keys).existing, actual.members()))
                : Set.of();
    }

    /**
     * Plans the changes of a load balancer with this record.
     *
     * @param wanted the members of the keys, without those that cannot be registered
     */
    public ChangePlan plan(
            Set<Member> wanted,
            Observation.Members actual,
            DesiredMembers keys,
            ChangeRules rules,
            @Nullable String hold) {
        return ChangePlan.of(Sets.union(wanted, kept(actual, keys, rules)), actual.members(), owned, rules, hold);
    }

    /** Forgets the existing and retiring members that have a key. */
    ManagedRecord withoutKeyed(Observation.Members actual, DesiredMembers keys) {
        return existing.isEmpty() && retiring.isEmpty() ? this : without(keyed(actual, keys));
    }

    /** Forgets the members that are not registered. If such a member returns, another client has added it. */
    ManagedRecord withoutAbsent(Set<Member> registered, ChangeRules.Policy policy) {
        return new ManagedRecord(
                policy == ChangeRules.Policy.OWNED ? Sets.intersection(owned, registered) : owned,
                Sets.intersection(existing, registered),
                Sets.intersection(retiring, registered));
    }

    /** Forgets the existing and retiring members among these. */
    ManagedRecord without(Set<Member> members) {
        return new ManagedRecord(owned, Sets.difference(existing, members), Sets.difference(retiring, members));
    }

    public ManagedRecord withOwned(Set<Member> members) {
        return new ManagedRecord(members, existing, retiring);
    }

    ManagedRecord withRetiring(Set<Member> members) {
        return new ManagedRecord(owned, existing, members);
    }

    private static Set<Member> keyed(Observation.Members actual, DesiredMembers keys) {
        return actual.complete(
                Stream.concat(keys.members().stream(), keys.stale().stream().map(DesiredMembers.Key::member))
                        .collect(Collectors.toSet()));
    }
}
