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
import io.github.rollcall.lbmanager.keys.DeletedKeys;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.Step.Ending;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Makes the requests of one step to AWS and etcd, and notes their results in the load balancer's state. */
@NullMarked
final class StepApplier {
    private static final StepResult CONTINUE = new StepResult.Continue();
    private static final StepResult DONE = new StepResult.Done();
    private static final StepResult AWAIT_WATCH = new StepResult.Later(Duration.ofSeconds(1));

    /**
     * What the steps of all load balancers share.
     *
     * @param awaited returns the members that stay for now, because their keys may return
     */
    record Context(
            KeyIndex keys,
            Function<LoadBalancerId, Set<Member>> awaited,
            ChangeRules rules,
            ManagerRecords store,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            DnsChanges dnsChanges,
            ChangeHistory history,
            LongSupplier nanoTime) {}

    private final Context context;
    private final LoadBalancerState state;
    private final LoadBalancerId id;
    private final Situation situation;
    private final DesiredMembers desired;
    private final DeletedKeys.Seen deleted;

    StepApplier(Context context, LoadBalancerState state, Situation situation, DeletedKeys.Seen deleted) {
        this.context = context;
        this.state = state;
        this.situation = situation;
        this.deleted = deleted;
        id = state.id();
        desired = situation.desired();
    }

    StepResult apply(Step.Action action) {
        return switch (action) {
            case Step.Replan _ -> CONTINUE;
            case Step.Ignore _ -> DONE;
            case Step.Fail(RollcallException cause) -> throw cause;
            case Step.Release(String reason) -> release(reason);
            case Step.UpdateTtl(Duration ttl) -> updateTtl(ttl);
            case Step.Register(Set<Member> members) -> register(members);
            case Step.UpdateRecords(RecordSetUpdate update) -> updateRecords(update);
            case Step.Deregister(Set<Member> members) -> deregister(members);
            case Step.Withdraw(Set<Member> addresses) -> withdraw(addresses);
            case Step.MakeRoom(RoomRule.Decision decision) -> makeRoom(decision);
            case Step.AwaitRoom(RoomWait next, Step.Poll poll) -> {
                state.roomWaitChanged(next);
                yield await(poll);
            }
            case Step.AwaitSuccessor(SwitchOver pending, ChangePlan plan, Step.Poll poll) -> {
                state.planned(plan);
                state.switchOverPending(pending);
                yield await(poll);
            }
            case Step.Settle(ChangePlan plan, Ending ending) -> settle(plan, ending);
        };
    }

    void save(ManagedRecord record) {
        LoadBalancerSnapshot before = state.snapshot();
        state.recordChangeStarted(record);
        context.store().save(id, record);
        state.recorded(record);
        logCordons(before.record(), record);
        Set<Member> kept = before.isManaged() ? Set.of() : record.kept(situation.actual(), desired, context.rules());
        if (!kept.isEmpty()) {
            state.log().info("keeping the members from before the first key", "members", MemberNames.of(kept));
        }
        Set<Member> retiring =
                Sets.difference(record.retiring(), before.record().retiring());
        if (!retiring.isEmpty()) {
            state.log()
                    .info(
                            "keeping the replaced members until a new member is in service",
                            "members",
                            MemberNames.of(retiring));
        }
    }

    /** If the write fails, this replica still uses the record, and writes it again when the load balancer settles. */
    void note(ManagedRecord record) {
        logCordons(state.snapshot().record(), record);
        try {
            context.store().save(id, record);
            state.recorded(record);
        } catch (RollcallException e) {
            state.log().debug("cannot record the new or cordoned members in etcd: " + e.getMessage());
            state.recordedOnlyHere(record);
        }
    }

    private void logCordons(ManagedRecord before, ManagedRecord after) {
        for (Member member : Sets.difference(after.cordoned(), before.cordoned())) {
            situation.cordons().describe(member).ifPresent(cordon -> state.log().info(cordon, "member", member));
        }
    }

    private StepResult release(String reason) {
        state.recordChangeStarted(state.snapshot().record());
        context.store().removeManaged(id);
        released(reason);
        return CONTINUE;
    }

    private void released(String reason) {
        state.released(reason);
        context.keys().deletions().forget(id, deleted.count(), _ -> true);
    }

    private StepResult updateTtl(Duration ttl) {
        Observation.Members actual = situation.actual();
        state.changeStarted();
        dns().updateTtl(id);
        state.changed(new Observation.Members(actual.members(), actual.port(), Set.of(ttl)));
        state.log().info("changed", "ttl", ttl);
        context.history().add(id.toString(), "set TTL " + Durations.format(ttl), "done");
        return CONTINUE;
    }

    private StepResult register(Set<Member> members) {
        // Only a registration shows whether an absent address is inside the VPC, or belongs to a cordoned instance in
        // another VPC.
        Set<Member> doubtful = Set.copyOf(Sets.filter(members, situation.state().cordons()::coversIfOutsideVpc));
        Set<Member> cordoned = new HashSet<>();
        Map<Member, RollcallException> refused =
                new LinkedHashMap<>(send(Sets.difference(members, doubtful), LoadBalancer::register));
        for (Member member : doubtful) {
            refused.putAll(send(Set.of(member), (_, _) -> {
                if (!api().registerUnlessOutsideVpc(id, member)) {
                    cordoned.add(member);
                }
            }));
        }
        recordRefusals(refused);
        recordChange(Sets.difference(members, Sets.union(refused.keySet(), cordoned)), Set.of());
        return CONTINUE;
    }

    private StepResult updateRecords(RecordSetUpdate update) {
        if (!withoutKeys(update.remove()).containsAll(update.remove())) {
            return AWAIT_WATCH;
        }
        if (!update.add().isEmpty()) {
            if (!replaceAddresses(update.add(), update.remove(), () -> mayStillLeave(update.remove()))) {
                return CONTINUE;
            }
            recordChange(update.add(), update.remove());
        }
        RollcallException full = Capacity.recordSetIsFull();
        recordRefusals(Maps.toMap(update.overflow(), _ -> full));
        return CONTINUE;
    }

    /** An address without a key is added again only if etcd's record names it as cordoned. */
    private StepResult withdraw(Set<Member> addresses) {
        if (state.hasUnwrittenRecord()) {
            save(state.snapshot().record());
        }
        var _ = replaceAddresses(Set.of(), addresses, () -> true);
        recordChange(Set.of(), addresses);
        return CONTINUE;
    }

    private StepResult makeRoom(RoomRule.Decision decision) {
        StepResult result = deregister(decision.leaving());
        if (result instanceof StepResult.Continue) {
            if (decision.isAfterTimeout()) {
                state.log()
                        .warn(
                                "old members left before a new member was seen in service",
                                "after",
                                RoomRule.LONGEST_WAIT);
            }
            state.roomWaitChanged(decision.next());
        }
        return result;
    }

    private StepResult await(Step.Poll poll) {
        poll.overdue().ifPresent(reason -> {
            state.waitTimedOut(reason);
            state.retryScheduled(poll.delay());
        });
        return new StepResult.Later(poll.delay());
    }

    private StepResult deregister(Set<Member> members) {
        if (members.containsAll(situation.state().plan().deregister())) {
            state.switchOverFinished();
        }
        state.planned(new ChangePlan(Set.of(), members, Set.of(), null));
        if (!situation.hasKeys() && !context.store().isManaged(id)) {
            released("its record was deleted from etcd");
            return DONE;
        }
        Set<Member> leaving = withoutKeys(members);
        if (leaving.isEmpty()) {
            return AWAIT_WATCH;
        }
        Map<Member, RollcallException> refused = Map.of();
        if (!situation.isDomainName()) {
            refused = sendDeregistration(leaving);
        } else if (!replaceAddresses(Set.of(), leaving, () -> mayStillLeave(leaving))) {
            return CONTINUE;
        }
        Set<Member> removed = Sets.difference(leaving, refused.keySet());
        recordChange(Set.of(), removed);
        ManagedRecord record = state.snapshot().record();
        ManagedRecord remaining = record.afterRemoval(removed, context.rules().policy());
        if (!remaining.equals(record)) {
            save(remaining);
        }
        if (!refused.isEmpty()) {
            throw refused.values().iterator().next();
        }
        state.roomFreed(context.nanoTime().getAsLong());
        return CONTINUE;
    }

    private StepResult settle(ChangePlan plan, Ending ending) {
        state.planned(plan);
        if (state.hasUnwrittenRecord() && situation.hasKeys()) {
            note(state.snapshot().record());
        }
        // The load balancer must not count as synchronized while it awaits a read.
        Duration untilReliable = ending instanceof Ending.AwaitReliableRead ? state.awaitReliableRead() : Duration.ZERO;
        state.settled(desired);
        forgetDeletedKeys();
        return switch (ending) {
            case Ending.RetryRefused(Duration delay) -> {
                state.retryScheduled(delay);
                yield new StepResult.Later(delay);
            }
            case Ending.ConfirmWithoutKeys _ -> confirmWithoutKeys();
            case Ending.AwaitReliableRead _ when untilReliable.isPositive() -> new StepResult.Later(untilReliable);
            case Ending.AwaitReliableRead _ -> {
                state.readFinished(state.readStarted(), read());
                yield CONTINUE;
            }
            case Ending.Released(String reason) -> release(reason);
            case Ending.DeleteSuperseded _ -> {
                context.store().deleteUnchanged(desired.stale());
                yield DONE;
            }
            case Ending.Held _ -> DONE;
        };
    }

    /** A deleted key matters only while its member is registered without a key. */
    private void forgetDeletedKeys() {
        if (!deleted.members().isEmpty()) {
            Observation.Members actual = situation.actual();
            Set<Member> withoutKey = Sets.difference(actual.members(), situation.wanted());
            context.keys()
                    .deletions()
                    .forget(id, deleted.count(), member -> !withoutKey.contains(actual.complete(member)));
        }
    }

    private StepResult confirmWithoutKeys() {
        LoadBalancerState.Ticket ticket = state.readStarted();
        Observation result = read();
        // If a key has returned, the result is discarded. AWS may still list a member that was just deregistered.
        if (!context.keys().hasKeys(id)) {
            state.confirmedWithoutKeys(ticket, result);
        }
        return CONTINUE;
    }

    /** Returns the members that have no key in etcd now, and are not awaited. The watch can be behind after a partition. */
    private Set<Member> withoutKeys(Set<Member> candidates) {
        Observation.Members actual = situation.actual();
        Set<Member> members =
                Sets.difference(candidates, actual.complete(context.awaited().apply(id)));
        if (members.isEmpty()) {
            return members;
        }
        Map<String, Long> current = new HashMap<>();
        context.keys()
                .prefixesOf(id)
                .forEach(prefix -> current.putAll(context.store().readKeys(prefix)));
        DesiredMembers keys = situation.cordons().effective(KeyIndex.membersIn(current));
        return Set.copyOf(Sets.difference(members, actual.complete(keys.members())));
    }

    /** An unreachable etcd must not fail the other names of the zone. The next step reads the keys again, and reports the failure. */
    private boolean mayStillLeave(Set<Member> members) {
        try {
            return withoutKeys(members).containsAll(members);
        } catch (RollcallException e) {
            state.log().debug("cannot read the keys again: " + e.getMessage());
            return false;
        }
    }

    /** Returns false if the change was no longer wanted when its turn came. */
    private boolean replaceAddresses(Set<Member> add, Set<Member> remove, BooleanSupplier isWanted) {
        state.changeStarted();
        DnsApi.Result result = context.dnsChanges().replace(dns(), id, add, remove, isWanted);
        if (result instanceof DnsApi.Result.Outdated) {
            state.changeDropped();
            return false;
        }
        return true;
    }

    /** Returns the members that AWS refuses to deregister. */
    private Map<Member, RollcallException> sendDeregistration(Set<Member> members) {
        try {
            return send(members, LoadBalancer::deregister);
        } finally {
            state.deregistrationSent(members);
        }
    }

    /** Sends a change in batches, and returns the members that AWS refuses. */
    private Map<Member, RollcallException> send(Set<Member> members, BiConsumer<LoadBalancer, List<Member>> call) {
        if (members.isEmpty()) {
            return Map.of();
        }
        LoadBalancer balancer = api().one(id, situation.actual().members());
        state.changeStarted();
        return BatchSplitter.send(members, batch -> call.accept(balancer, batch));
    }

    private void recordRefusals(Map<Member, RollcallException> refused) {
        state.registrationTried(refused, desired.revision(), context.nanoTime().getAsLong());
        situation.state().refusals().news(refused).forEach((reason, members) -> {
            members.forEach(member -> state.log().error(reason + "; retrying", "member", member));
            context.history().add(id.toString(), "register " + MemberNames.of(members), reason);
        });
    }

    private void recordChange(Set<Member> registered, Set<Member> deregistered) {
        if (registered.isEmpty() && deregistered.isEmpty()) {
            return;
        }
        state.changed(situation.actual().after(registered, deregistered));
        report("register", registered);
        report("deregister", deregistered);
    }

    private void report(String verb, Set<Member> members) {
        if (!members.isEmpty()) {
            String names = MemberNames.of(members);
            state.log().info("changed", verb + "ed", names);
            context.history().add(id.toString(), verb + " " + names, "done");
        }
    }

    private Observation read() {
        return Observation.read(api(), id);
    }

    private LoadBalancerApi api() {
        return context.apis().apply(id);
    }

    private DnsApi dns() {
        return (DnsApi) api();
    }
}
