package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.BatchSplitter;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot.Management;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.internal.Propagation;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves one load balancer one step toward its keys: it observes, plans and applies. The keys are read again for every step, so a
 * member whose key has returned is not removed. It is thread-safe, but one load balancer must not be reconciled twice at once.
 *
 * <p>Changes that arrive during a request are combined into the next request. A problem in one load balancer delays no other.
 * Among keys written in one transaction, the last in alphabetical order counts as the newest. A superseded key is not deleted
 * if it was written again in the meantime. A guard holds back all removals of a change, because lbmanager does not choose
 * between members for it.
 *
 * <p>lbmanager reads the keys of a load balancer from etcd again before each removal, so it removes nothing while etcd is
 * unreachable. A key that is written while the request to AWS is under way comes too late, and its member is registered again.
 */
@NullMarked
public final class LoadBalancerReconciler {
    private static final Optional<Duration> CONTINUE = Optional.of(Duration.ZERO);
    private static final Optional<Duration> DONE = Optional.empty();

    private static final Optional<Duration> AWAIT_WATCH = Optional.of(Duration.ofSeconds(1));
    private static final Duration FIRST_HEALTH_POLL = Duration.ofMillis(250);
    private static final Duration LONGEST_HEALTH_POLL = Duration.ofSeconds(15);

    /** Without a limit, a member that never had a key would cause a read for every replacement that etcd has not compacted. */
    private static final int MOST_HISTORY_READS = 10;

    private final KeyIndex keys;
    private final Function<LoadBalancerId, Set<Member>> awaited;
    private final Planner planner;
    private final Supplier<@Nullable String> hold;
    private final ManagerRecords store;
    private final Function<LoadBalancerId, LoadBalancerApi> apis;
    private final ChangeHistory history;
    private final LongSupplier nanoTime;
    private final DnsChanges dnsChanges;

    /**
     * Creates a reconciler.
     *
     * @param awaited returns the members that stay for now, because their keys may return
     * @param hold returns the reason why removals are suspended in all load balancers, or null
     */
    public LoadBalancerReconciler(
            KeyIndex keys,
            Function<LoadBalancerId, Set<Member>> awaited,
            Planner planner,
            Supplier<@Nullable String> hold,
            ManagerRecords store,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            ChangeHistory history,
            LongSupplier nanoTime) {
        this.keys = keys;
        this.awaited = awaited;
        this.planner = planner;
        this.hold = hold;
        this.store = store;
        this.apis = apis;
        this.history = history;
        this.nanoTime = nanoTime;
        dnsChanges = new DnsChanges(store, nanoTime);
    }

    /**
     * Performs one step. It blocks while it waits for AWS and etcd.
     *
     * @return the delay until the next step, or empty if there is nothing to do until something changes
     * @throws RollcallException if the step failed. A change may still have been applied.
     */
    public Optional<Duration> reconcile(LoadBalancerState state) {
        if (state.snapshot().observation() instanceof Observation.Unread) {
            state.readFinished(state.readStarted(), read(state));
        }
        state.stepStarted();
        DesiredMembers desired = keys.members(state.id());
        state.keysRead(desired);
        LoadBalancerSnapshot snapshot = state.snapshot();
        if (!snapshot.isManaged() && desired.members().isEmpty()) {
            return state.isRecordInDoubt() ? release(state, "no keys") : DONE;
        }
        if (!(snapshot.observation() instanceof Observation.Members actual)) {
            return withoutMembers(state, snapshot.observation(), desired);
        }
        if (state.isRecordInDoubt()
                && snapshot.isManaged()
                && !desired.members().isEmpty()) {
            // A member that is registered without a record would never be removed after a change of the leader.
            saveRecord(state, snapshot.record());
            return CONTINUE;
        }
        Planner.Input input = new Planner.Input(snapshot, actual, desired, hold.get(), nanoTime.getAsLong());
        return planner.next(input).accept(new Applier(state, input));
    }

    private Observation read(LoadBalancerState state) {
        return Observation.read(apis.apply(state.id()), state.id());
    }

    private Optional<Duration> withoutMembers(
            LoadBalancerState state, Observation observation, DesiredMembers desired) {
        if (observation instanceof Observation.Missing && desired.members().isEmpty()) {
            return release(state, "it no longer exists");
        }
        Optional<RollcallException> problem = observation.problem();
        if (problem.isPresent()) {
            throw problem.get();
        }
        // A takeover has discarded the observation.
        return CONTINUE;
    }

    private Optional<Duration> release(LoadBalancerState state, String reason) {
        state.recordChangeStarted(state.snapshot().record());
        store.removeManaged(state.id());
        state.released(reason);
        return CONTINUE;
    }

    private void saveRecord(LoadBalancerState state, ManagedRecord record) {
        state.recordChangeStarted(record);
        store.save(state.id(), record);
        state.recorded(record);
    }

    /** Applies one step. Each method returns the delay until the next step. */
    private final class Applier implements Step.Handler<Optional<Duration>> {
        private final LoadBalancerState state;
        private final LoadBalancerId id;
        private final LoadBalancerSnapshot before;
        private final Observation.Members actual;
        private final DesiredMembers desired;

        Applier(LoadBalancerState state, Planner.Input input) {
            this.state = state;
            id = state.id();
            before = input.state();
            actual = input.actual();
            desired = input.desired();
        }

        @Override
        public Optional<Duration> save(ManagedRecord record) {
            saveRecord(state, record);
            Set<Member> kept = record.kept(actual, desired, planner.rules());
            if (!before.isManaged() && !kept.isEmpty()) {
                state.log().info("keeping the members from before the first key", "members", MemberNames.of(kept));
            }
            return CONTINUE;
        }

        @Override
        public Optional<Duration> updateTtl() {
            Duration ttl = planner.ttlToSet(actual, desired).orElseThrow();
            state.changeStarted();
            dns().updateTtl(id);
            state.changed(new Observation.Members(actual.members(), actual.port(), Set.of(ttl)));
            state.log().info("changed", "ttl", ttl);
            history.add(id.toString(), "set TTL " + Durations.format(ttl), "done");
            return CONTINUE;
        }

        @Override
        public Optional<Duration> register(Set<Member> members) {
            own(members);
            if (!members.isEmpty()) {
                state.registrationStarted();
            }
            Map<Member, RollcallException> refused = send(members, LoadBalancer::register);
            recordRefusals(refused);
            recordChange(Sets.difference(members, refused.keySet()), Set.of());
            return CONTINUE;
        }

        @Override
        public Optional<Duration> updateRecords(RecordSetUpdate update) {
            if (!withoutKeys(update.remove()).containsAll(update.remove())) {
                return AWAIT_WATCH;
            }
            own(update.add());
            if (!update.add().isEmpty()) {
                state.changeStarted();
                dnsChanges.replace(dns(), id, update.add(), update.remove());
                recordChange(update.add(), update.remove());
            }
            RollcallException full = Capacity.recordSetIsFull();
            recordRefusals(Maps.toMap(update.overflow(), member -> full));
            return CONTINUE;
        }

        @Override
        public Optional<Duration> makeRoom(Set<Member> old) {
            long now = nanoTime.getAsLong();
            RoomRule.Decision decision = RoomRule.decide(old, actual.members(), readHealth(), before.roomWait(), now);
            if (decision.leaving().isEmpty()) {
                if (!decision.next().equals(before.roomWait())) {
                    state.roomWaitChanged(decision.next());
                }
                return keepWaiting(decision.next().elapsed(now));
            }
            Optional<Duration> next = deregisterOnly(decision.leaving());
            if (next.equals(CONTINUE)) {
                if (decision.isAfterTimeout()) {
                    state.log()
                            .warn(
                                    "old members left before a new member was seen in service",
                                    "after",
                                    RoomRule.LONGEST_WAIT);
                }
                state.roomWaitChanged(decision.next());
            }
            return next;
        }

        private Optional<Duration> keepWaiting(Duration waited) {
            Duration nextPoll = healthPollAfter(waited);
            if (waited.compareTo(RoomRule.FAILS_AFTER) >= 0) {
                state.waitTimedOut(new RollcallException(
                        ExitCode.TEMPORARY,
                        "AWS shows no result of the members' health checks after "
                                + Durations.format(RoomRule.FAILS_AFTER) + ": the old members stay registered"));
                state.retryScheduled(nextPoll);
            }
            return Optional.of(nextPoll);
        }

        @Override
        public Optional<Duration> freeOnePlace(Set<Member> old) {
            return deregisterOnly(RoomRule.unhealthyFirst(old, readHealth().inService(), 1));
        }

        private RoomRule.Health readHealth() {
            try {
                return new RoomRule.Health.Reported(balancer().health());
            } catch (RollcallException e) {
                state.log().info("cannot read the health of the members: " + e.getMessage());
                return new RoomRule.Health.Failed(e);
            }
        }

        private Optional<Duration> deregisterOnly(Set<Member> members) {
            return deregister(new ChangePlan(Set.of(), members, Set.of(), null));
        }

        @Override
        public Optional<Duration> switchOver(Member successor, ChangePlan plan) {
            SwitchOver pending = waitFor(successor);
            boolean isInService =
                    healthUnlessDenied().map(all -> isInService(successor, all)).orElse(true);
            boolean isFixedWait = false;
            if (isInService && apis.apply(id) instanceof DnsApi dns) {
                pending = pending.with(dnsChanges.poll(dns, id, pending.propagation()));
                // Without GetChange the wait ends after 60 seconds. A shorter timeout would never let a switch finish.
                isFixedWait = pending.propagation() instanceof Propagation.Unidentified
                        || pending.propagation() instanceof Propagation.Unobservable;
                isInService = pending.propagation().isOver();
            }
            if (isInService) {
                state.switchOverFinished();
                return deregister(plan);
            }
            return keepWaitingFor(
                    pending,
                    plan,
                    isFixedWait ? Timeline.FOREVER : planner.rules().switchTimeout());
        }

        @Override
        public Optional<Duration> replace(ChangePlan plan) {
            Set<Member> successors = actual.complete(desired.members());
            Set<Member> replaced = replacedAmong(plan.deregister());
            Set<Member> staying = replaced.isEmpty()
                    ? replaced
                    : healthUnlessDenied()
                            .map(health -> SuccessorRule.staying(replaced, successors, state.successors(), health))
                            .orElse(Set.of());
            if (staying.isEmpty()) {
                state.switchOverFinished();
                return deregister(plan);
            }
            if (!before.record().retiring().containsAll(staying)) {
                saveRecord(state, before.record().withRetiring(staying));
                state.log()
                        .info(
                                "keeping the replaced members until a new member is in service",
                                "members",
                                MemberNames.of(staying));
            }
            Set<Member> leaving = Set.copyOf(Sets.difference(plan.deregister(), staying));
            Member first = Collections.min(successors, Comparator.comparing(Member::toString));
            return leaving.isEmpty()
                    ? keepWaitingFor(waitFor(first), plan, planner.rules().switchTimeout())
                    : deregisterOnly(leaving);
        }

        /**
         * Returns the members that are waiting already, or that had a key without a lease just before a new key was written. The watch
         * does not report the lease of a deleted key, so etcd's history is read. Each key in that history may have replaced
         * others in turn.
         */
        private Set<Member> replacedAmong(Set<Member> leaving) {
            Set<Member> replaced = new HashSet<>(before.record().retiring());
            Deque<Long> revisions = new ArrayDeque<>(List.of(desired.revision()));
            state.firstUnsettledRevision().ifPresent(revisions::add);
            Set<Long> read = new HashSet<>();
            while (!replaced.containsAll(leaving) && !revisions.isEmpty() && read.size() < MOST_HISTORY_READS) {
                long revision = revisions.remove();
                if (read.add(revision)) {
                    DesiredMembers earlier = KeyIndex.membersIn(store.readPermanentKeysAt(id + "/", revision - 1));
                    replaced.addAll(actual.complete(earlier.members()));
                    if (!earlier.members().isEmpty()) {
                        revisions.add(earlier.revision());
                    }
                }
            }
            return Set.copyOf(Sets.intersection(leaving, replaced));
        }

        /** The IAM policy of the original tool does not allow this read. Nothing waits then. */
        private Optional<List<MemberHealth>> healthUnlessDenied() {
            try {
                return Optional.of(balancer().health());
            } catch (RollcallException e) {
                if (e.exit() != ExitCode.REFUSED) {
                    throw e;
                }
                state.log()
                        .warn("not waiting for the new member, because its health cannot be read: " + e.getMessage());
                return Optional.empty();
            }
        }

        private SwitchOver waitFor(Member successor) {
            return before.switchOver()
                    .filter(earlier -> earlier.member().equals(successor))
                    .orElseGet(() -> SwitchOver.begin(successor, nanoTime.getAsLong()));
        }

        /** The timeout only reports the wait. */
        private Optional<Duration> keepWaitingFor(SwitchOver pending, ChangePlan plan, Duration timeout) {
            state.planned(plan);
            state.switchOverPending(pending);
            Duration waited = Duration.ofNanos(nanoTime.getAsLong() - pending.since());
            Duration delay = healthPollAfter(waited);
            if (waited.compareTo(timeout) >= 0) {
                state.waitTimedOut(new RollcallException(
                        ExitCode.TEMPORARY,
                        pending.member() + " is not in service after " + Durations.format(timeout)
                                + " (--switch-timeout): the old member stays registered"));
                state.retryScheduled(delay);
            }
            return Optional.of(delay);
        }

        @Override
        public Optional<Duration> deregister(ChangePlan plan) {
            state.planned(plan);
            if (desired.members().isEmpty() && !store.isManaged(id)) {
                state.released("its record was deleted from etcd");
                return DONE;
            }
            Set<Member> leaving = withoutKeys(plan.deregister());
            if (leaving.isEmpty()) {
                return AWAIT_WATCH;
            }
            Map<Member, RollcallException> refused = remove(leaving);
            Set<Member> removed = Sets.difference(leaving, refused.keySet());
            recordChange(Set.of(), removed);
            ManagedRecord record = state.snapshot().record();
            ManagedRecord remaining = record.without(removed);
            if (planner.rules().policy() == ChangeRules.Policy.OWNED) {
                saveRecord(state, remaining.withOwned(Sets.difference(record.owned(), removed)));
            } else if (!remaining.equals(record)) {
                saveRecord(state, remaining);
            }
            if (!refused.isEmpty()) {
                throw refused.values().iterator().next();
            }
            state.roomFreed(nanoTime.getAsLong());
            return CONTINUE;
        }

        @Override
        public Optional<Duration> settle(ChangePlan plan) {
            state.planned(plan);
            // Deleting a record cannot be corrected later, so it needs proof that the members are gone.
            boolean deletesRecord =
                    (desired.members().isEmpty() && plan.heldBack().isEmpty())
                            || planner.recordsAbsentMembers(before, actual);
            Optional<Duration> untilReliable = deletesRecord
                            && before.reliability() != LoadBalancerSnapshot.Reliability.RELIABLE
                            && before.refusals().reasons().isEmpty()
                    ? Optional.of(state.awaitReliableRead())
                    : Optional.empty();
            state.settled(desired);
            if (!before.refusals().reasons().isEmpty()) {
                Duration delay = Duration.ofNanos(Math.max(1, before.refusals().retryAt() - nanoTime.getAsLong()));
                state.retryScheduled(delay);
                return Optional.of(delay);
            }
            if (desired.members().isEmpty() && before.management() != Management.CONFIRMED_WITHOUT_KEYS) {
                return confirmWithoutKeys();
            }
            if (untilReliable.isPresent()) {
                if (untilReliable.get().isZero()) {
                    state.readFinished(state.readStarted(), read(state));
                }
                return untilReliable;
            }
            // Superseded keys stay while members are held back, so that deleting a mistaken key restores the previous
            // state.
            if (!plan.heldBack().isEmpty()) {
                return DONE;
            }
            if (desired.members().isEmpty()) {
                return release(state, actual.members().isEmpty() ? "empty" : "no keys");
            }
            if (hold.get() == null) {
                store.deleteUnchanged(desired.stale());
            }
            return DONE;
        }

        /** Reads once more, so that a member that was added manually since the last read is removed with the last key. */
        private Optional<Duration> confirmWithoutKeys() {
            LoadBalancerState.Ticket ticket = state.readStarted();
            Observation result = read(state);
            // If a key has returned, the result is discarded. AWS may still list a member that was just deregistered.
            if (!keys.hasKeys(id)) {
                state.confirmedWithoutKeys(ticket, result);
            }
            return CONTINUE;
        }

        /** Ownership is recorded before the registration. Otherwise a crash could leave a member that is never removed. */
        private void own(Set<Member> members) {
            if (planner.rules().policy() == ChangeRules.Policy.OWNED
                    && !before.record().owned().containsAll(members)) {
                saveRecord(
                        state,
                        before.record().withOwned(Sets.union(before.record().owned(), members)));
            }
        }

        /** Returns the members that have no key in etcd now, and are not awaited. The watch can be behind after a partition. */
        private Set<Member> withoutKeys(Set<Member> candidates) {
            Set<Member> members = Sets.difference(candidates, actual.complete(awaited.apply(id)));
            if (members.isEmpty()) {
                return members;
            }
            Map<String, Long> current = new HashMap<>();
            keys.prefixesOf(id).forEach(prefix -> current.putAll(store.readKeys(prefix)));
            return Set.copyOf(Sets.difference(
                    members, actual.complete(KeyIndex.membersIn(current).members())));
        }

        /** Returns the members that AWS refuses to deregister. */
        private Map<Member, RollcallException> remove(Set<Member> members) {
            if (apis.apply(id) instanceof DnsApi dns) {
                state.changeStarted();
                dnsChanges.replace(dns, id, Set.of(), members);
                return Map.of();
            }
            return send(members, LoadBalancer::deregister);
        }

        /** Sends a change in batches, and returns the members that AWS refuses. */
        private Map<Member, RollcallException> send(Set<Member> members, BiConsumer<LoadBalancer, List<Member>> call) {
            if (members.isEmpty()) {
                return Map.of();
            }
            LoadBalancer balancer = balancer();
            state.changeStarted();
            return BatchSplitter.send(members, batch -> call.accept(balancer, batch));
        }

        private void recordRefusals(Map<Member, RollcallException> refused) {
            state.registrationTried(refused, desired.revision(), nanoTime.getAsLong());
            before.refusals().news(refused).forEach((reason, members) -> {
                members.forEach(member -> state.log().error(reason + "; retrying", "member", member));
                history.add(id.toString(), "register " + MemberNames.of(members), reason);
            });
        }

        private void recordChange(Set<Member> registered, Set<Member> deregistered) {
            if (registered.isEmpty() && deregistered.isEmpty()) {
                return;
            }
            state.changed(actual.after(registered, deregistered));
            report("register", registered);
            report("deregister", deregistered);
        }

        private void report(String verb, Set<Member> members) {
            if (!members.isEmpty()) {
                String names = MemberNames.of(members);
                state.log().info("changed", verb + "ed", names);
                history.add(id.toString(), verb + " " + names, "done");
            }
        }

        private LoadBalancer balancer() {
            return apis.apply(id).one(id, actual.members());
        }

        private DnsApi dns() {
            return (DnsApi) apis.apply(id);
        }
    }

    private static Duration healthPollAfter(Duration waited) {
        return Collections.min(List.of(LONGEST_HEALTH_POLL, FIRST_HEALTH_POLL.plus(waited.dividedBy(2))));
    }

    /** A member counts as in service if no member gets traffic, as in a target group without a listener. */
    private static boolean isInService(Member member, List<MemberHealth> all) {
        boolean isUnused = all.stream().allMatch(h -> h.state() == MemberHealth.State.UNUSED);
        return all.stream()
                .anyMatch(h -> h.member().equals(member) && (isUnused || h.state() == MemberHealth.State.IN_SERVICE));
    }
}
