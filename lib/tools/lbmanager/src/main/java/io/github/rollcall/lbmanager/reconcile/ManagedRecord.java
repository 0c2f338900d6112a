package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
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
 * @param retiring the members without a key that have waited for a new member, and have not left yet
 * @param newMembers the members that have not been seen in service since their registration
 * @param cordoned the members with a key, and the existing members, that were last known to be out under a cordon
 */
@NullMarked
public record ManagedRecord(
        Set<Member> owned, Set<Member> existing, Set<Member> retiring, NewMembers newMembers, Set<Member> cordoned) {
    public static final ManagedRecord EMPTY =
            new ManagedRecord(Set.of(), Set.of(), Set.of(), NewMembers.NONE, Set.of());

    /** Copies the sets. */
    public ManagedRecord {
        owned = Set.copyOf(owned);
        existing = Set.copyOf(existing);
        retiring = Set.copyOf(retiring);
        cordoned = Set.copyOf(cordoned);
    }

    /**
     * Returns the first record of a load balancer. After a reset of etcd, a first key may be a key that has returned, and a member
     * without a key may be dead. {@code --accept-reset} then decides about all of them.
     *
     * @param hold the reason why removals are suspended after a reset, or null
     */
    static ManagedRecord first(
            Observation.Members actual, DesiredMembers keys, ChangeRules rules, @Nullable String hold) {
        return rules.policy() == ChangeRules.Policy.KEEP_EXISTING && hold == null && !rules.acceptReset()
                ? new ManagedRecord(Set.of(), actual.members(), Set.of(), NewMembers.NONE, Set.of())
                        .without(keyed(actual, keys))
                : EMPTY;
    }

    /** Returns the registered members that stay although they have no key. */
    public Set<Member> kept(Observation.Members actual, DesiredMembers keys, ChangeRules rules) {
        return keepsExisting(keys, rules)
                ? Set.copyOf(Sets.intersection(withoutKeyed(actual, keys).existing, actual.members()))
                : Set.of();
    }

    static boolean keepsExisting(DesiredMembers keys, ChangeRules rules) {
        return rules.policy() == ChangeRules.Policy.KEEP_EXISTING && !keys.isExclusive();
    }

    /**
     * Plans the changes of a load balancer with this record.
     *
     * @param wanted the members of the keys, without those that cannot be registered
     */
    ChangePlan plan(
            Set<Member> wanted,
            Observation.Members actual,
            DesiredMembers keys,
            ChangeRules rules,
            @Nullable String hold) {
        Set<Member> staying = Sets.union(wanted, kept(actual, keys, rules));
        Set<Member> admitted = Sets.difference(retiring, staying);
        if (admitted.isEmpty()) {
            return ChangePlan.of(staying, actual.members(), owned, rules, hold);
        }
        // --max-removals judges each change once. Otherwise the waiting members of many small changes would add up.
        ChangePlan latest = ChangePlan.of(staying, Sets.difference(actual.members(), admitted), owned, rules, hold);
        ChangeRules unlimited =
                new ChangeRules(rules.policy(), rules.minMembers(), "100%", rules.switchTimeout(), rules.acceptReset());
        return ChangePlan.of(
                staying, actual.members(), owned, unlimited, latest.holdReason() == null ? hold : latest.holdReason());
    }

    /** Forgets the existing and retiring members that have a key. */
    ManagedRecord withoutKeyed(Observation.Members actual, DesiredMembers keys) {
        return existing.isEmpty() && retiring.isEmpty() ? this : without(keyed(actual, keys));
    }

    /** Forgets the members that are neither registered nor cordoned. If such a member returns, another client has added it. */
    ManagedRecord withoutAbsent(Set<Member> registered, ChangeRules.Policy policy) {
        Set<Member> known = Sets.union(registered, cordoned);
        return new ManagedRecord(
                policy == ChangeRules.Policy.OWNED ? Sets.intersection(owned, known) : owned,
                Sets.intersection(existing, known),
                Sets.intersection(retiring, registered),
                newMembers,
                cordoned);
    }

    /** Forgets the existing and retiring members among these. */
    private ManagedRecord without(Set<Member> members) {
        return withoutExisting(members).withRetiring(Sets.difference(retiring, members));
    }

    /** Forgets the existing members among these. */
    ManagedRecord withoutExisting(Set<Member> members) {
        return new ManagedRecord(owned, Sets.difference(existing, members), retiring, newMembers, cordoned);
    }

    /** Forgets members that lbmanager has deregistered. */
    ManagedRecord afterRemoval(Set<Member> removed, ChangeRules.Policy policy) {
        return without(removed).withOwned(policy == ChangeRules.Policy.OWNED ? Sets.difference(owned, removed) : owned);
    }

    public ManagedRecord withNewMembers(NewMembers members) {
        return new ManagedRecord(owned, existing, retiring, members, cordoned);
    }

    public ManagedRecord withOwned(Set<Member> members) {
        return new ManagedRecord(members, existing, retiring, newMembers, cordoned);
    }

    ManagedRecord withRetiring(Set<Member> members) {
        return new ManagedRecord(owned, existing, members, newMembers, cordoned);
    }

    ManagedRecord withCordoned(Set<Member> members) {
        return new ManagedRecord(owned, existing, retiring, newMembers, members);
    }

    private static Set<Member> keyed(Observation.Members actual, DesiredMembers keys) {
        return actual.complete(
                Stream.concat(keys.members().stream(), keys.stale().stream().map(DesiredMembers.Key::member))
                        .collect(Collectors.toSet()));
    }
}
