package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.CordonWatch;
import io.github.rollcall.lbmanager.keys.DeletedKeys;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when each load balancer is read and reconciled. A changed key queues its load balancer. A resync reads each lane in the
 * background and queues only the load balancers that need it. The loop starts paused. It is thread-safe.
 *
 * <p>Every {@code --resync}, lbmanager reads all load balancers and corrects manual changes. At the same interval, and at least
 * every minute, it compares a checksum of all keys with its own. Both run in the background while new keys are processed. If
 * the watch has missed a change, all keys are read again.
 *
 * <p>Changes go first under {@code --aws-rate}. The resync and the polls of health have their own workers, and share the other requests.
 */
@NullMarked
public final class ReconcileLoop implements CordonWatch.Listener {
    /** The backoff for failures that an operator has to correct. Every resync retries them too. */
    private static final RetryPolicies REJECTED = new RetryPolicies(Duration.ofSeconds(1), Duration.ofMinutes(5));

    /** A standby remembers a deleted key at least this long, in case the leader fails before it has used it. */
    private static final Duration STANDBY_MEMORY = Duration.ofHours(1);

    /** How many deletions had been reported at a time. */
    private record Deletions(long count, Instant at) {}

    private final KeyIndex desired;
    private final LoadBalancerReconciler reconciler;
    private final Function<LoadBalancerId, LoadBalancerApi> apis;
    private final ChangeHistory history;
    private final InstantSource clock;
    private final Backoff backoff;

    private final ConcurrentMap<LoadBalancerId, LoadBalancerState> states = new ConcurrentHashMap<>();
    private final ReconcileQueue<LoadBalancerId> reconciliations;
    private final ReconcileQueue<LoadBalancerId> polls;
    private final ReconcileQueue<Lane> reads;
    private final ConcurrentMap<Lane, OutageLog> readOutages = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final Queue<CompletableFuture<Void>> awaitingSettled = new ConcurrentLinkedQueue<>();

    private volatile Mode mode = Mode.PAUSED;
    private volatile Instant activeSince = Instant.EPOCH;
    private volatile Instant lastRead = Instant.EPOCH;
    private Deletions oldDeletions = new Deletions(0, Instant.EPOCH);

    /** Draws the random delay after a number of consecutive failures. */
    public interface Backoff {
        Duration delay(RetryPolicies policy, int failures);
    }

    private enum Mode {
        PAUSED,
        ACTIVE,
        STOPPED
    }

    public ReconcileLoop(
            KeyIndex desired,
            LoadBalancerReconciler reconciler,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            ChangeHistory history,
            int concurrency,
            ReconcileQueue.Scheduler scheduler,
            InstantSource clock) {
        this(desired, reconciler, apis, history, concurrency, scheduler, clock, RetryPolicies::delay);
    }

    /** Creates a loop whose delays come from another source of randomness. */
    public ReconcileLoop(
            KeyIndex desired,
            LoadBalancerReconciler reconciler,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            ChangeHistory history,
            int concurrency,
            ReconcileQueue.Scheduler scheduler,
            InstantSource clock,
            Backoff backoff) {
        this.backoff = backoff;
        this.desired = desired;
        this.reconciler = reconciler;
        this.apis = apis;
        this.history = history;
        this.clock = clock;
        reconciliations = new ReconcileQueue<>(concurrency, id -> Lane.of(id).name(), this::reconcile, scheduler);
        polls = new ReconcileQueue<>(concurrency, id -> Lane.of(id).name(), this::poll, scheduler);
        reads = new ReconcileQueue<>(Integer.MAX_VALUE, lane -> "", this::read, scheduler);
        reconciliations.onIdle(this::notifyWaiters);
        polls.onIdle(this::notifyWaiters);
        reads.onIdle(this::notifyWaiters);
    }

    // --- control

    /**
     * Discards everything that is known about AWS, reads it again and reconciles.
     *
     * @param managed the load balancers of which etcd has a record, each with its owned members
     */
    public synchronized void resume(Map<LoadBalancerId, ManagedRecord> managed) {
        if (mode == Mode.STOPPED) {
            return;
        }
        managed.keySet().forEach(this::state);
        states.forEach((id, state) -> state.takenOver(Optional.ofNullable(managed.get(id))));
        // A thread that sees the new mode must not see the start of an earlier term.
        activeSince = clock.instant();
        mode = Mode.ACTIVE;
        lanes().forEach(reads::add);
    }

    /** Starts no more steps. A step that is in progress continues. */
    public synchronized void pause() {
        mode = mode == Mode.ACTIVE ? Mode.PAUSED : mode;
    }

    /** Pauses permanently. The result completes when no step is in progress. */
    public synchronized CompletableFuture<Void> stop() {
        mode = Mode.STOPPED;
        notifyWaiters();
        return stopped;
    }

    /** The result completes when every load balancer matches its keys or has failed. */
    public CompletableFuture<Void> whenSettled() {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        awaitingSettled.add(settled);
        notifyWaiters();
        return settled;
    }

    private void notifyWaiters() {
        if (mode == Mode.STOPPED && reconciliations.isIdle()) {
            stopped.complete(null);
        }
        if (!awaitingSettled.isEmpty()
                && reads.isIdle()
                && polls.isIdle()
                && reconciliations.isIdle()
                && states.values().stream()
                        .noneMatch(state -> (state.awaitsCordons() || state.awaitsPoll()) && !isReleased(state))
                && snapshots().stream().allMatch(LoadBalancerSnapshot::isSettled)) {
            awaitingSettled.removeIf(waiter -> waiter.complete(null));
        }
    }

    /** Queues load balancers whose keys have changed. */
    public synchronized void keysChanged(Collection<LoadBalancerId> ids) {
        for (LoadBalancerId id : ids) {
            state(id).keysChanged();
            if (!isActive() && !desired.hasKeys(id)) {
                // The leader releases the load balancer, and its next first key may find these members as existing.
                forgetDeletedKeys(id, desired.deletions().count());
            }
            if (isActive() && !isBackingOff(state(id).snapshot())) {
                reconciliations.add(id);
            }
        }
    }

    /** While AWS throttles or is unreachable, an event does not shorten the backoff. A late switch-over is not such a failure. */
    private static boolean isBackingOff(LoadBalancerSnapshot state) {
        return state.failure().filter(RollcallException::isTransient).isPresent()
                && state.switchOver().isEmpty();
    }

    @Override
    public List<LoadBalancerId> activeBalancers() {
        return states.values().stream()
                .filter(state -> isActive() && !isReleased(state))
                .map(LoadBalancerState::id)
                .toList();
    }

    @Override
    public void cordonsRead(LoadBalancerId id, List<HostAddresses> changed) {
        LoadBalancerState state = states.get(id);
        if (state == null) {
            return;
        }
        LoadBalancerSnapshot known = state.snapshot();
        // A step that waits for its first cordons has only just read the members.
        boolean isFirst = state.awaitsCordons() && !known.cordons().isComplete();
        boolean isAffected = !changed.isEmpty()
                && !isFirst
                && known.observation().known().isPresent()
                && Stream.of(
                                desired.members(id).members(),
                                known.record().existing(),
                                known.record().cordoned())
                        .flatMap(Set::stream)
                        .anyMatch(member -> changed.stream().anyMatch(host -> host.has(member.id())));
        if (isAffected) {
            state.cordonChanged();
        }
        if (state.awaitsCordons() || (isAffected && !isBackingOff(known))) {
            reconciliations.add(id);
        }
    }

    /** Forgets released load balancers and, unless the loop is paused, reads AWS again. */
    public void resync() {
        forgetReleased();
        if (isActive()) {
            // A read that takes longer than the interval is not followed by another at once, which would exhaust the
            // quota.
            lanes().stream().filter(reads::isIdle).forEach(reads::add);
        }
    }

    public synchronized void forgetReleased() {
        states.keySet().stream().filter(reconciliations::isIdle).forEach(this::forgetIfReleased);
        readOutages.keySet().retainAll(lanes());
        forgetUnusedDeletions();
    }

    /** A step forgets the deleted keys that it has used. No step runs in a released load balancer, or on a standby. */
    private void forgetUnusedDeletions() {
        DeletedKeys deletions = desired.deletions();
        for (LoadBalancerId id : deletions.balancers()) {
            LoadBalancerState state = states.get(id);
            if (state == null || isReleased(state)) {
                forgetDeletedKeys(id, deletions.count());
            }
        }
        if (!isActive() && clock.instant().isAfter(oldDeletions.at().plus(STANDBY_MEMORY))) {
            deletions.balancers().forEach(id -> forgetDeletedKeys(id, oldDeletions.count()));
            oldDeletions = new Deletions(deletions.count(), clock.instant());
        }
    }

    private void forgetDeletedKeys(LoadBalancerId id, long upTo) {
        desired.deletions().forget(id, upTo, _ -> true);
    }

    // --- views

    public Backoff backoff() {
        return backoff;
    }

    public boolean isActive() {
        return mode == Mode.ACTIVE;
    }

    /** Returns the time at which the loop was last resumed, or the epoch. */
    public Instant activeSince() {
        return activeSince;
    }

    /** Returns the time of the last successful read of AWS by a resync, or the epoch. */
    public Instant lastRead() {
        return lastRead;
    }

    public List<LoadBalancerSnapshot> snapshots() {
        return states.values().stream().map(LoadBalancerState::snapshot).toList();
    }

    /** Returns the failures that currently prevent lanes from being read. */
    public Map<Lane, RollcallException> readProblems() {
        Map<Lane, RollcallException> problems = new TreeMap<>(Comparator.comparing(Lane::name));
        readOutages.forEach(
                (lane, outage) -> Optional.ofNullable(outage.current()).ifPresent(e -> problems.put(lane, e)));
        return problems;
    }

    // --- work

    private LoadBalancerState state(LoadBalancerId id) {
        return states.computeIfAbsent(id, absent -> new LoadBalancerState(id, clock));
    }

    private Set<Lane> lanes() {
        return states.keySet().stream().map(Lane::of).collect(Collectors.toSet());
    }

    /** Returns true if there is nothing to do for a load balancer. Only an active loop knows which ones are managed. */
    private boolean isReleased(LoadBalancerState state) {
        return !desired.hasKeys(state.id())
                && !(isActive() && (state.snapshot().isManaged() || state.isRecordInDoubt()));
    }

    /** The state is kept for a while, because a new read could list a member that has left as registered. */
    private synchronized void forgetIfReleased(LoadBalancerId id) {
        LoadBalancerState state = states.get(id);
        if (state != null
                && isReleased(state)
                && state.snapshot()
                        .lastSuccess()
                        .plus(TrafficRule.VISIBLE_WITHIN)
                        .isBefore(clock.instant())) {
            states.remove(id);
        }
    }

    private Optional<Duration> reconcile(LoadBalancerId id) {
        LoadBalancerState state = states.get(id);
        if (state == null || !isActive()) {
            return Optional.empty();
        }
        if (isReleased(state)) {
            forgetIfReleased(id);
            return Optional.empty();
        }
        try {
            Optional<Duration> delay = reconciler.reconcile(state).untilNextStep();
            if (state.isPollRequested()) {
                polls.add(id);
            }
            // A key that arrived during the retry of a failure has not been queued.
            return state.isOutdated() ? Optional.of(Duration.ZERO) : delay;
        } catch (RollcallException e) {
            return isActive() ? Optional.of(backOff(state, e)) : Optional.empty();
        }
    }

    private Optional<Duration> poll(LoadBalancerId id) {
        LoadBalancerState state = states.get(id);
        if (state != null && isActive()) {
            RequestBudget.asPoll(() -> {
                if (reconciler.poll(state)) {
                    reconciliations.add(id);
                }
            });
        }
        return Optional.empty();
    }

    private Duration backOff(LoadBalancerState state, RollcallException cause) {
        // Only a new failure enters the history, so that retries do not push the changes off the status page.
        if (!state.snapshot().failure().map(Throwable::getMessage).equals(Optional.ofNullable(cause.getMessage()))) {
            history.add(state.id().toString(), "reconcile", cause.getMessage());
        }
        Duration delay = backoff.delay(cause.isTransient() ? RetryPolicies.SERVICE : REJECTED, state.failed(cause));
        state.retryScheduled(delay);
        return delay;
    }

    private Optional<Duration> read(Lane lane) {
        if (!isActive()) {
            return Optional.empty();
        }
        Map<LoadBalancerId, PendingRead> pending = new HashMap<>();
        states.forEach((id, state) -> {
            if (Lane.of(id).equals(lane) && !isReleased(state)) {
                pending.put(id, new PendingRead(state, state.readStarted()));
            }
        });
        if (pending.isEmpty()) {
            readOutages.remove(lane);
            return Optional.empty();
        }
        pending.keySet().forEach(reconciler::prepare);
        OutageLog outage = readOutages.computeIfAbsent(lane, absent -> new OutageLog(Log.of(lane.name())));
        try {
            LoadBalancerApi api = apis.apply(pending.keySet().iterator().next());
            RequestBudget.inBackground(() -> Observation.readAll(
                    api,
                    pending.keySet(),
                    (id, result) -> finishRead(Objects.requireNonNull(pending.get(id)), result)));
            outage.recovered();
            return Optional.empty();
        } catch (RollcallException e) {
            pending.values().forEach(read -> read.state().readFailed());
            outage.failed(e);
            return Optional.of(backoff.delay(RetryPolicies.SERVICE, outage.failures()));
        }
    }

    private record PendingRead(LoadBalancerState state, LoadBalancerState.Ticket ticket) {}

    private void finishRead(PendingRead read, Observation result) {
        lastRead = clock.instant();
        // A first read is faster than the steps, which write a record each. Its own members would pile up in the
        // meantime.
        read.state()
                .readFinished(
                        read.ticket(),
                        result.sharing(desired.members(read.state().id()).members()));
        if (read.state().needsReconciliation()) {
            reconciliations.add(read.state().id());
        }
    }
}
