package io.github.rollcall.lbmanager.status;

import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The health of members, for the status page. It costs one request per load balancer, so it is loaded only while somebody views
 * the page, and at most once per resync interval. It is thread-safe.
 *
 * <p>If nobody has opened the page for two intervals, the first response has no health data. {@code status --from} repeats its
 * request for that reason.
 */
@NullMarked
public final class HealthOnDemand {
    private static final int CONCURRENCY = 4;

    private record Entry(Instant requestedAt, Observation.Members members, Map<Member, MemberHealth> health) {}

    private final Function<LoadBalancerId, LoadBalancerApi> apis;
    private final Duration maxAge;
    private final InstantSource clock;
    private final ReconcileQueue<LoadBalancerId> loads;
    private final ConcurrentMap<LoadBalancerId, Entry> entries = new ConcurrentHashMap<>();

    public HealthOnDemand(
            Function<LoadBalancerId, LoadBalancerApi> apis,
            Duration maxAge,
            ReconcileQueue.Scheduler scheduler,
            InstantSource clock) {
        this.apis = apis;
        this.maxAge = maxAge;
        this.clock = clock;
        loads = new ReconcileQueue<>(CONCURRENCY, id -> "", this::load, scheduler);
    }

    /**
     * Requests the health of all members from AWS.
     *
     * @throws RollcallException if the request fails
     */
    public static Map<Member, MemberHealth> read(LoadBalancerApi api, LoadBalancerId id, Observation.Members actual) {
        return api.one(id, actual.members()).health().stream()
                .collect(Collectors.toMap(MemberHealth::member, health -> health, (first, second) -> second));
    }

    /** Returns the cached health without blocking, and starts to load it if it is old. Very old health is not returned. */
    public synchronized Map<Member, MemberHealth> get(LoadBalancerId id, Observation.Members actual) {
        Instant now = clock.instant();
        Entry entry = entries.get(id);
        if (entry != null && entry.requestedAt().plus(maxAge).isAfter(now)) {
            return entry.health();
        }
        boolean isUsable = entry != null
                && entry.requestedAt().plus(maxAge.multipliedBy(2)).isAfter(now);
        Map<Member, MemberHealth> health = entry != null && isUsable ? entry.health() : Map.of();
        entries.put(id, new Entry(now, actual, health));
        loads.add(id);
        return health;
    }

    /** Drops the entries of all other load balancers. */
    void retain(Set<LoadBalancerId> ids) {
        entries.keySet().retainAll(ids);
    }

    private Optional<Duration> load(LoadBalancerId id) {
        Entry entry = entries.get(id);
        if (entry != null) {
            RequestBudget.inBackground(() -> {
                Map<Member, MemberHealth> health = readOrEmpty(id, entry.members());
                entries.computeIfPresent(id, (same, old) -> new Entry(old.requestedAt(), old.members(), health));
            });
        }
        return Optional.empty();
    }

    private Map<Member, MemberHealth> readOrEmpty(LoadBalancerId id, Observation.Members actual) {
        try {
            return read(apis.apply(id), id, actual);
        } catch (RollcallException e) {
            Log.of(id.toString()).debug("cannot read the health of the members: " + e.getMessage());
            return Map.of();
        }
    }
}
