package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot.Management;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot.Reliability;
import io.github.rollcall.lbmanager.reconcile.Step.Ending;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Chooses the next step for a load balancer. The choice is a pure function of its arguments. */
@NullMarked
public final class Planner {
    private final ChangeRules rules;
    private final Optional<Duration> requiredTtl;
    private final RemovalPlanner removals;

    /**
     * Creates a planner.
     *
     * @param requiredTtl the value of {@code --dns-ttl}. Without it, a record set keeps its TTL until its addresses change.
     */
    public Planner(ChangeRules rules, Optional<Duration> requiredTtl) {
        this.rules = rules;
        this.requiredTtl = requiredTtl;
        removals = new RemovalPlanner(rules);
    }

    public ChangeRules rules() {
        return rules;
    }

    /** Returns the first step that applies. The record comes first, and registrations come before removals. */
    Step next(Situation situation) {
        LoadBalancerSnapshot state = situation.state();
        if (!state.isManaged() && !situation.hasKeys()) {
            return state.isRecordInDoubt() ? new Step.Release("no keys") : new Step.Ignore();
        }
        return switch (state.observation()) {
            // A takeover has discarded the observation.
            case Observation.Unread _ -> new Step.Replan();
            case Observation.Missing _ when !situation.hasKeys() -> new Step.Release("it no longer exists");
            case Observation.Missing _, Observation.Failed _ ->
                new Step.Fail(state.observation().problem().orElseThrow());
            case Observation.Members _ -> updateRecord(situation);
        };
    }

    private Step updateRecord(Situation situation) {
        LoadBalancerSnapshot state = situation.state();
        if (!state.isManaged()) {
            ManagedRecord first = firstRecord(situation);
            return new Step.Save(
                    first.withoutExisting(situation.actual().complete(situation.deleted())), new Step.Replan());
        }
        ManagedRecord current = currentRecord(situation);
        // A member that is registered without a record would never be removed after a change of the leader.
        boolean mustRewrite = state.isRecordInDoubt() && situation.hasKeys();
        if (!mustRewrite && current.equals(state.record())) {
            return changeMembers(situation);
        }
        // Planning again would repeat the read of the health.
        boolean hasRead = !(situation.health() instanceof Health.Unread);
        return write(situation, current, hasRead ? changeMembers(situation.with(current)) : new Step.Replan());
    }

    private ManagedRecord firstRecord(Situation situation) {
        DesiredMembers keys = situation.desired();
        return ManagedRecord.first(situation.cordons().beforeFirstKey(keys), keys, rules, situation.hold());
    }

    private ManagedRecord currentRecord(Situation situation) {
        Observation.Members actual = situation.actual();
        ManagedRecord current = situation
                .record()
                .withoutKeyed(actual, situation.desired())
                .withoutExisting(actual.complete(situation.deleted()))
                .withCordoned(situation.cordons().toRecord(situation.desired(), rules));
        if (situation.state().reliability() == Reliability.RELIABLE) {
            current = current.withoutAbsent(actual.members(), rules.policy());
        }
        if (!removals.waitsForNewMembers(situation)) {
            return current.withNewMembers(NewMembers.NONE);
        }
        Set<Member> wanted = situation.eligible();
        // The script registers a member whose cordon has ended, and the member has to pass its health checks again.
        return current.withNewMembers(current.newMembers()
                .with(Sets.intersection(situation.record().cordoned(), wanted), situation.now())
                .among(wanted, actual, situation.now())
                .after(situation.health(), wanted, situation.now()));
    }

    private Step changeMembers(Situation situation) {
        Optional<Duration> ttl = ttlToSet(situation.actual(), situation.desired());
        if (ttl.isPresent()) {
            return new Step.UpdateTtl(ttl.get());
        }
        Refusals refusals = situation.state().refusals();
        Set<Member> wanted = toRegister(situation);
        Set<Member> missing =
                Set.copyOf(Sets.difference(wanted, situation.actual().members()));
        if (refusals.areDue(missing, situation.desired().revision(), situation.nanoTime())) {
            return registration(situation, missing);
        }
        String hold = situation.hold();
        if (hold == null && refusals.leaveTooFew(wanted.size(), situation.nanoTime())) {
            hold = "AWS refuses new members, and too few would be left";
        }
        ChangePlan plan =
                situation.plan(Sets.difference(wanted, refusals.reasons().keySet()), rules, hold);
        if (!plan.deregister().isEmpty()) {
            return removals.next(situation, plan);
        }
        Set<Member> withdrawn = toWithdraw(situation);
        if (!withdrawn.isEmpty()) {
            return new Step.Withdraw(withdrawn);
        }
        if (situation.state().isHealthDue() && situation.health() instanceof Health.Unread) {
            return new Step.ReadHealth(Step.Purpose.NEW_MEMBERS);
        }
        return new Step.Settle(plan, ending(situation, plan));
    }

    /** Returns the members that are registered if they are missing. */
    private Set<Member> toRegister(Situation situation) {
        return Sets.union(situation.eligible(), situation.cordons().toRestore(situation.desired(), rules));
    }

    private Set<Member> toWithdraw(Situation situation) {
        if (situation.cordons().covered(situation.desired()).isEmpty()) {
            return Set.of();
        }
        Observation.Members actual = situation.actual();
        Set<Member> staying = Sets.union(
                Sets.intersection(situation.wanted(), actual.members()),
                situation.record().kept(actual, situation.desired(), rules));
        return situation.cordons().toWithdraw(staying, rules, situation.hold());
    }

    /** The record precedes the registration. Otherwise a crash could leave a member that is neither owned nor new. */
    private Step registration(Situation situation, Set<Member> missing) {
        Set<Member> added = missing;
        Step change = new Step.Register(missing);
        if (situation.isDomainName()) {
            RecordSetUpdate update = recordSetUpdate(situation, missing);
            added = update.add();
            change = new Step.UpdateRecords(update);
        }
        ManagedRecord record = situation.record();
        if (rules.policy() == ChangeRules.Policy.OWNED) {
            record = record.withOwned(Sets.union(record.owned(), added));
        }
        if (removals.waitsForNewMembers(situation)) {
            record = record.withNewMembers(record.newMembers().with(added, situation.now()));
        }
        return record.equals(situation.record()) ? change : write(situation, record, change);
    }

    private static Step write(Situation situation, ManagedRecord record, Step then) {
        boolean isOnlyNote = !situation.state().isRecordInDoubt()
                && record.withNewMembers(situation.record().newMembers())
                        .withCordoned(situation.record().cordoned())
                        .equals(situation.record());
        return isOnlyNote ? new Step.Note(record, then) : new Step.Save(record, then);
    }

    /** Adds first if everything fits. Otherwise it removes in the same change whatever the guards allow. */
    private RecordSetUpdate recordSetUpdate(Situation situation, Set<Member> missing) {
        Set<Member> actual = situation.actual().members();
        Set<Member> wanted = toRegister(situation);
        RecordSetUpdate addOnly = RecordSetUpdate.fitting(missing, actual, Set.of());
        if (addOnly.overflow().isEmpty()) {
            return addOnly;
        }
        Set<Member> removable = situation.plan(wanted, rules, situation.hold()).deregister();
        Set<Member> overflow =
                RecordSetUpdate.fitting(missing, actual, removable).overflow();
        // The guards must count only the addresses that will really be added.
        Set<Member> remove = situation
                .plan(Sets.difference(wanted, overflow), rules, situation.hold())
                .deregister();
        if (removals.switchesOver(situation)) {
            boolean isIpv6 = RecordSetUpdate.isIpv6(missing.iterator().next());
            remove = RoomRule.unhealthyFirst(
                    Sets.filter(remove, member -> RecordSetUpdate.isIpv6(member) == isIpv6), Set.of(), 1);
        }
        return RecordSetUpdate.fitting(missing, actual, remove);
    }

    private Ending ending(Situation situation, ChangePlan plan) {
        LoadBalancerSnapshot state = situation.state();
        Set<Member> registered = situation.actual().members();
        if (!state.refusals().reasons().isEmpty()) {
            return new Ending.RetryRefused(
                    Duration.ofNanos(Math.max(1, state.refusals().retryAt() - situation.nanoTime())));
        }
        if (!situation.hasKeys() && state.management() != Management.CONFIRMED_WITHOUT_KEYS) {
            return new Ending.ConfirmWithoutKeys();
        }
        boolean releases = !situation.hasKeys() && plan.heldBack().isEmpty();
        if (state.reliability() != Reliability.RELIABLE
                && (releases
                        || !state.record()
                                .withoutAbsent(registered, rules.policy())
                                .equals(state.record()))) {
            return new Ending.AwaitReliableRead();
        }
        if (releases) {
            return new Ending.Released(registered.isEmpty() ? "empty" : "no keys");
        }
        return plan.heldBack().isEmpty() && situation.hold() == null
                ? new Ending.DeleteSuperseded()
                : new Ending.Held();
    }

    /** Returns the TTL that a domain name with keys must be given, if it has another one. */
    public Optional<Duration> ttlToSet(Observation.Members actual, DesiredMembers desired) {
        return requiredTtl.filter(
                ttl -> !desired.members().isEmpty() && !Set.of(ttl).containsAll(actual.ttls()));
    }

    /** Returns the state of a load balancer for a command that only reads. Without a record in etcd, it has its first record. */
    public LoadBalancerSnapshot assumed(
            LoadBalancerSnapshot state, Optional<ManagedRecord> record, DesiredMembers keys, @Nullable String hold) {
        return state.with(record.orElseGet(() -> firstRecord(previewed(state, keys, hold, Instant.EPOCH))));
    }

    /** Returns all changes that the steps would make, for a command that only reads. */
    public ChangePlan preview(LoadBalancerSnapshot state, DesiredMembers keys, @Nullable String hold) {
        Situation situation = previewed(state, keys, hold, Instant.EPOCH);
        ChangePlan plan = situation.plan(toRegister(situation), rules, hold);
        if (!situation.isDomainName()) {
            return plan;
        }
        Observation.Members changed = situation.actual().after(plan.register(), plan.deregister());
        Set<Member> withdrawn = toWithdraw(previewed(
                LoadBalancerSnapshot.of(state.id(), changed, state.cordons(), state.record()),
                keys,
                hold,
                Instant.EPOCH));
        return new ChangePlan(
                plan.register(), Sets.union(plan.deregister(), withdrawn), plan.heldBack(), plan.holdReason());
    }

    private static Situation previewed(
            LoadBalancerSnapshot state, DesiredMembers keys, @Nullable String hold, Instant now) {
        return new Situation(state, keys, Set.of(), Set.of(), hold, new Health.Unread(), Optional.empty(), 0, now);
    }

    /**
     * Returns the members of a plan that are waiting for a new member. Nobody waits yet for a member that is not registered.
     *
     * @param health reads the health of the members, or returns nothing if it cannot. It is called only if members can wait.
     */
    public Set<Member> waiting(
            LoadBalancerSnapshot state,
            DesiredMembers keys,
            ChangePlan plan,
            Supplier<Collection<MemberHealth>> health,
            Instant now) {
        Situation situation = previewed(state, keys, null, now);
        Set<Member> irreplaceable = situation.irreplaceable(rules);
        if (!irreplaceable.isEmpty()) {
            ChangePlan withoutCordons =
                    state.record().plan(situation.wanted(), situation.actual(), situation.desired(), rules, null);
            return Sets.intersection(irreplaceable, withoutCordons.deregister());
        }
        if (plan.deregister().isEmpty()
                || plan.register().containsAll(situation.eligible())
                || !removals.waitsForNewMembers(situation)) {
            return Set.of();
        }
        Collection<MemberHealth> response = health.get();
        if (response.isEmpty()) {
            return Set.of();
        }
        Health.Reported reported = Health.Reported.of(response, Set.of());
        Situation informed = situation.with(reported);
        return removals.staying(informed.with(currentRecord(informed)), plan.deregister(), reported);
    }
}
