package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.CordonSource;
import io.github.rollcall.lbmanager.keys.DeletedKeys;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.HealthPoll.Response;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves one load balancer one step toward its keys: it reads, plans and applies. The keys are read again for every step, so a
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
    /** The end of a read wakes the step earlier. This poll ends the wait for a read that hangs. */
    private static final StepResult AWAIT_CORDONS = new StepResult.Later(Duration.ofMillis(500));

    private final KeyIndex keys;
    private final CordonSource cordons;
    private final Function<LoadBalancerId, Set<Member>> awaited;
    private final Planner planner;
    private final Supplier<@Nullable String> hold;
    private final Function<LoadBalancerId, LoadBalancerApi> apis;
    private final LongSupplier nanoTime;
    private final DnsChanges dnsChanges;
    private final StepApplier.Context context;

    /**
     * Creates a reconciler.
     *
     * @param awaited returns the members that stay for now, because their keys may return
     * @param hold returns the reason why removals are suspended in all load balancers, or null
     */
    public LoadBalancerReconciler(
            KeyIndex keys,
            CordonSource cordons,
            Function<LoadBalancerId, Set<Member>> awaited,
            Planner planner,
            Supplier<@Nullable String> hold,
            ManagerRecords store,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            ChangeHistory history,
            LongSupplier nanoTime) {
        this.keys = keys;
        this.cordons = cordons;
        this.awaited = awaited;
        this.planner = planner;
        this.hold = hold;
        this.apis = apis;
        this.nanoTime = nanoTime;
        dnsChanges = new DnsChanges(store, nanoTime);
        context = new StepApplier.Context(keys, awaited, planner.rules(), store, apis, dnsChanges, history, nanoTime);
    }

    /** Starts to read the cordons of a load balancer whose members are about to be read. */
    void prepare(LoadBalancerId id) {
        cordons.prefetch(id);
    }

    /**
     * Performs one step. It blocks while it waits for AWS and etcd.
     *
     * @throws RollcallException if the step failed. A change may still have been applied.
     */
    StepResult reconcile(LoadBalancerState state) {
        LoadBalancerId id = state.id();
        if (state.takeDueRead()) {
            prepare(id);
            state.readFinished(state.readStarted(), Observation.read(apis.apply(id), id));
        }
        state.stepStarted();
        KeyIndex.Reading reading = keys.read(id);
        state.keysRead(reading.desired());
        LoadBalancerSnapshot snapshot = state.snapshot();
        if (snapshot.observation().known().isEmpty()) {
            return step(state, snapshot, reading);
        }
        return cordons.readSince(id, state.cordonsRequested(nanoTime.getAsLong()))
                .map(read -> state.cordonsRead(read)
                        .map(informed -> step(state, informed, reading))
                        .orElseGet(StepResult.Continue::new))
                .orElse(AWAIT_CORDONS);
    }

    private StepResult step(LoadBalancerState state, LoadBalancerSnapshot snapshot, KeyIndex.Reading reading) {
        DeletedKeys.Seen deleted = reading.deleted();
        Situation situation = new Situation(
                snapshot,
                reading.desired(),
                deleted.members(),
                Sets.difference(deleted.leased(), awaited.apply(state.id())),
                hold.get(),
                new Health.Unread(),
                Optional.empty(),
                nanoTime.getAsLong(),
                state.now());
        return perform(planner.next(situation), situation, state, new StepApplier(context, state, situation, deleted));
    }

    private StepResult perform(Step step, Situation situation, LoadBalancerState state, StepApplier applier) {
        return switch (step) {
            case Step.ReadHealth(Step.Purpose purpose) ->
                healthFor(purpose, state, situation)
                        .map(response -> situation.with(interpret(response, purpose, state, situation)))
                        .map(informed -> perform(planner.next(informed), informed, state, applier))
                        // A load balancer with new members settles without their health.
                        .orElseGet(() -> purpose == Step.Purpose.NEW_MEMBERS
                                ? new StepResult.Continue()
                                : new StepResult.Done());
            case Step.ReadPropagation(SwitchOver pending) -> {
                DnsApi dns = (DnsApi) apis.apply(state.id());
                Situation informed =
                        situation.with(pending.with(dnsChanges.poll(dns, state.id(), pending.propagation())));
                yield perform(planner.next(informed), informed, state, applier);
            }
            case Step.Save(ManagedRecord record, Step then) -> {
                applier.save(record);
                yield perform(then, situation.with(record), state, applier);
            }
            case Step.Note(ManagedRecord record, Step then) -> {
                applier.note(record);
                yield perform(then, situation.with(record), state, applier);
            }
            case Step.Action action -> applier.apply(action);
        };
    }

    /**
     * Returns the health, or nothing if it has to be polled first. Only a removal that a key has just caused reads it with the priority of a
     * change. Directly after a registration, the removal will probably wait anyway. The health of a domain name needs no request.
     */
    private Optional<Response> healthFor(Step.Purpose purpose, LoadBalancerState state, Situation situation) {
        boolean isPartOfChange = purpose != Step.Purpose.NEW_MEMBERS
                && state.hasUnjudgedKeys()
                && !situation.record().newMembers().hasAnySince(situation.now().minus(TrafficRule.VISIBLE_WITHIN));
        if (!isPartOfChange && !situation.isDomainName()) {
            return state.takePolledHealth(situation.nanoTime());
        }
        state.healthRequested();
        Set<Member> deregistered = situation.isDomainName() ? Set.of() : state.recentlyDeregistered();
        return Optional.of(requestHealth(state.id(), situation.actual().members(), deregistered));
    }

    /** Sends the poll that a step has requested. Returns true if the next step can use its response. */
    boolean poll(LoadBalancerState state) {
        return state.pollStarted()
                .map(poll -> state.pollFinished(
                        poll,
                        requestHealth(state.id(), poll.members(), poll.recentlyDeregistered()),
                        nanoTime.getAsLong()))
                .orElse(false);
    }

    private Response requestHealth(LoadBalancerId id, Set<Member> members, Set<Member> recentlyDeregistered) {
        try {
            return new Response.Listed(apis.apply(id).one(id, members).health(), recentlyDeregistered);
        } catch (RollcallException e) {
            return new Response.Failed(e);
        }
    }

    private static Health interpret(
            Response response, Step.Purpose purpose, LoadBalancerState state, Situation situation) {
        return switch (response) {
            case Response.Listed(List<MemberHealth> rows, Set<Member> deregistered) ->
                Health.Reported.of(rows, Sets.intersection(deregistered, situation.wanted()));
            case Response.Failed(RollcallException cause) -> logged(new Health.Failed(cause), purpose, state.log());
        };
    }

    private static Health logged(Health.Failed failed, Step.Purpose purpose, Log log) {
        String reason = failed.failure().getMessage();
        switch (purpose) {
            case NEW_MEMBERS -> log.debug("cannot read the health of the members: " + reason);
            case ROOM -> log.info("cannot read the health of the members: " + reason);
            case SUCCESSORS -> {
                if (failed.isDenied()) {
                    log.warn("not waiting for the new member, because its health cannot be read: " + reason);
                }
            }
        }
        return failed;
    }
}
