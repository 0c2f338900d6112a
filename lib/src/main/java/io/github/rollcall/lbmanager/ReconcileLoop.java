package io.github.rollcall.lbmanager;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The way from a key to AWS: what has changed is queued, and reconciled with what the keys want by then. What AWS
 * has is read every {@code --resync}, of many together, and of a single one where it is not known. Thread-safe.
 */
final class ReconcileLoop {
    /** How late AWS may show that a member was deregistered. */
    static final Duration SHOWN_LATE = Duration.ofSeconds(10);
    /** For what the operator has to correct; each {@code --resync} tries it as well. */
    private static final RetryPolicies REFUSED = new RetryPolicies(Duration.ofSeconds(1), Duration.ofMinutes(5));

    private final DesiredState desired;
    private final LoadBalancerReconciler reconciler;
    private final ConcurrentMap<LoadBalancerId, LoadBalancerState> states = new ConcurrentHashMap<>();
    final ReconcileQueue<LoadBalancerId> queue;
    /** Lanes, of which each is read together. */
    private final ReconcileQueue<String> readings;
    /** Of the readings, by lane. */
    private final ConcurrentMap<String, OutageLog> outages = new ConcurrentHashMap<>();

    /** When AWS was last read, or this copy began to act. */
    volatile Instant lastRead = Instant.now();
    /** Whether anything is changed; what is under way goes on. */
    volatile boolean active;

    ReconcileLoop(DesiredState desired, LoadBalancerReconciler reconciler, int concurrency) {
        this.desired = desired;
        this.reconciler = reconciler;
        queue = new ReconcileQueue<>(concurrency, ReconcileLoop::lane, this::reconcile, reconciler.scheduler());
        readings = new ReconcileQueue<>(Integer.MAX_VALUE, name -> "", this::read, reconciler.scheduler());
    }

    /** What is read and changed together, and whose slowness is no other's: a kind in a region, or a hosted zone. */
    static String lane(LoadBalancerId id) {
        String region = id.kind().word() + "/" + id.region();
        return id.kind() == LoadBalancerId.Kind.ROUTE53 ? region + "/" + id.zone() : region;
    }

    void include(Collection<LoadBalancerId> ids) {
        ids.forEach(id -> states.computeIfAbsent(id, LoadBalancerState::new));
    }

    void wake(Collection<LoadBalancerId> ids) {
        for (LoadBalancerId id : ids) {
            LoadBalancerState state = states.computeIfAbsent(id, LoadBalancerState::new);
            RollcallException problem = state.outage.current();
            // What AWS throttles, or is out of reach for, is left to its retry; a late switch is not.
            if (problem == null || !problem.isTransient() || state.switchOver != null) {
                queue.add(id);
            }
        }
    }

    /** Forgets load balancers that have no keys any more and were let go. */
    void forgetOld() {
        states.keySet().stream().filter(queue::isIdle).forEach(this::forgetIfOver);
        // A key may have been put in that instant.
        include(desired.balancers());
        outages.keySet().removeIf(lane -> states.keySet().stream().noneMatch(id -> lane(id).equals(lane)));
    }

    /** @return its state, or null where it is forgotten */
    private LoadBalancerState forgetIfOver(LoadBalancerId id) {
        // AWS shows a departure some seconds late: a member that came back by then would be taken for registered.
        Instant shown = Instant.now().minus(SHOWN_LATE);
        return states.computeIfPresent(
                id, (same, state) -> isOver(state) && state.lastSuccess.isBefore(shown) ? null : state);
    }

    /** Reads what AWS has, and reconciles. @param isFirst whether nothing is known, also of what a reading under way has read */
    void readAll(boolean isFirst) {
        // Where a reading takes longer than --resync, the next one would use up the account's calls.
        states.keySet().stream()
                .map(ReconcileLoop::lane)
                .distinct()
                .filter(lane -> isFirst || readings.isIdle(lane))
                .forEach(readings::add);
    }

    /** Whether nothing is to be done in it any more. What is managed is known only while this copy acts. */
    private boolean isOver(LoadBalancerState state) {
        return !(active && state.isManaged) && !desired.hasKeys(state.id);
    }

    Collection<LoadBalancerState> states() {
        return states.values();
    }

    /** What keeps load balancers from being read at the moment. */
    List<RollcallException> problems() {
        return outages.values().stream()
                .map(OutageLog::current)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether every load balancer is as it is to be, or has failed. */
    boolean isSettled() {
        return readings.isIdle() && queue.isIdle() && states.values().stream().allMatch(LoadBalancerState::isSettled);
    }

    private Optional<Duration> reconcile(LoadBalancerId id) {
        LoadBalancerState state = active ? forgetIfOver(id) : null;
        if (state == null || isOver(state)) {
            return Optional.empty();
        }
        try {
            if (state.known() == null) {
                state.read(reconciler.apis());
            }
            Optional<Duration> again = reconciler.reconcile(state, () -> desired.members(id));
            state.retryAt = again.filter(delay -> state.problem() != null)
                    .map(Instant.now()::plus)
                    .orElse(null);
            if (again.isEmpty() && state.needsLastReading && !desired.hasKeys(id)) {
                // A member that was added by hand since the reading before goes with the last key.
                state.needsLastReading = false;
                MemberSnapshot left = state.known();
                state.read(reconciler.apis());
                if (desired.hasKeys(id)) {
                    // One came back meanwhile, and AWS may still show it as it was.
                    state.assume(left);
                }
                return reconcile(id);
            }
            return again;
        } catch (RollcallException e) {
            return active ? Optional.of(failed(state, e)) : Optional.empty();
        }
    }

    private Duration failed(LoadBalancerState state, RollcallException why) {
        state.failures.incrementAndGet();
        // It may have been done.
        state.assume(null);
        RollcallException before = state.outage.current();
        if (before == null || !before.getMessage().equals(why.getMessage())) {
            // Not each retry: the changes before it would be gone from the page.
            reconciler.history().add(state.id.toString(), "reconcile", why.getMessage());
        }
        state.outage.failed(why);
        Duration delay = (why.isTransient() ? RetryPolicies.SERVICE : REFUSED).delay(state.outage.failures());
        state.retryAt = Instant.now().plus(delay);
        return delay;
    }

    private Optional<Duration> read(String lane) {
        List<LoadBalancerState> inLane = states.values().stream()
                .filter(state -> lane(state.id).equals(lane) && !isOver(state))
                .toList();
        if (inLane.isEmpty()) {
            // What could not be read, if anything, has no keys any more.
            outages.remove(lane);
            return Optional.empty();
        }
        OutageLog outage = outages.computeIfAbsent(lane, same -> new OutageLog(Log.of(same)));
        try {
            LoadBalancerState.read(inLane, reconciler.apis(), id -> {
                lastRead = Instant.now();
                queue.add(id);
            });
            outage.recovered();
            return Optional.empty();
        } catch (RollcallException e) {
            inLane.forEach(state -> state.failures.incrementAndGet());
            outage.failed(e);
            return active ? Optional.of(RetryPolicies.SERVICE.delay(outage.failures())) : Optional.empty();
        }
    }
}
