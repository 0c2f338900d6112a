package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a step depends on.
 *
 * @param desired the keys that apply in spite of the cordons
 * @param deleted the members whose keys this process has seen deleted
 * @param stopping the members whose deleted keys had a lease, and are not expected to return
 * @param hold the reason why removals are suspended in all load balancers, or null
 * @param polled the switch-over of a domain name, if this step has asked Route 53 about it
 * @param nanoTime the time, as {@link System#nanoTime()}
 * @param now the time for records that another replica reads
 */
@NullMarked
record Situation(
        LoadBalancerSnapshot state,
        DesiredMembers desired,
        Set<Member> deleted,
        Set<Member> stopping,
        @Nullable String hold,
        Health health,
        Optional<SwitchOver> polled,
        long nanoTime,
        Instant now) {

    Situation {
        desired = new CordonRule(state).effective(desired);
    }

    Situation with(Health read) {
        return new Situation(state, desired, deleted, stopping, hold, read, polled, nanoTime, now);
    }

    Situation with(SwitchOver pending) {
        return new Situation(state, desired, deleted, stopping, hold, health, Optional.of(pending), nanoTime, now);
    }

    Situation with(ManagedRecord saved) {
        return new Situation(state.with(saved), desired, deleted, stopping, hold, health, polled, nanoTime, now);
    }

    ManagedRecord record() {
        return state.record();
    }

    boolean hasKeys() {
        return !desired.members().isEmpty();
    }

    boolean isDomainName() {
        return state.id().kind() == LoadBalancerId.Kind.ROUTE53;
    }

    /** Returns the registered members, which must have been read. */
    Observation.Members actual() {
        return state.observation().known().orElseThrow();
    }

    /** Returns the members of the keys, as AWS lists them. */
    Set<Member> wanted() {
        return actual().complete(desired.members());
    }

    CordonRule cordons() {
        return new CordonRule(state);
    }

    /** Returns the members of the keys that no cordon keeps out. */
    Set<Member> eligible() {
        Set<Member> covered = cordons().covered(desired);
        return covered.isEmpty() ? wanted() : Set.copyOf(Sets.difference(wanted(), covered));
    }

    /** Returns the members without a key that stay, because a cordon covers every member that could replace them. */
    Set<Member> irreplaceable(ChangeRules rules) {
        boolean isSingle = desired.isExclusive();
        if (!cordons().coversAll(desired) || (!isSingle && rules.switchTimeout() == null)) {
            return Set.of();
        }
        Set<Member> withoutKey = Sets.difference(actual().members(), wanted());
        return isSingle ? withoutKey : Sets.difference(withoutKey, actual().complete(stopping));
    }

    /** Plans the changes that would leave these members, within the guards. A covered member counts as absent, and is left alone. */
    ChangePlan plan(Set<Member> staying, ChangeRules rules, @Nullable String holdReason) {
        Set<Member> covered = cordons().covered(desired);
        if (covered.isEmpty()) {
            return record().plan(staying, actual(), desired, rules, holdReason);
        }
        Set<Member> out = Sets.intersection(covered, Sets.union(wanted(), record().kept(actual(), desired, rules)));
        return record().plan(
                        Sets.difference(Sets.union(staying, irreplaceable(rules)), out),
                        actual().after(Set.of(), out),
                        desired,
                        rules,
                        holdReason);
    }
}
