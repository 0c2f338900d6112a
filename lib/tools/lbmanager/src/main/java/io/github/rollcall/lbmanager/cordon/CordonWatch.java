package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.ReconcileQueue;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the cordons of each region that has a load balancer, every 5 seconds and whenever a step needs a newer list. It is
 * thread-safe.
 *
 * <p>In an outage of EC2, steps wait once, as {@link PendingRead} decides. They then use the cordons that {@link CordonRead} names until a
 * read succeeds.
 */
@NullMarked
public final class CordonWatch implements CordonSource {
    /** Each denied request is an error in CloudTrail. */
    private static final Duration AFTER_DENIAL = Duration.ofMinutes(5);

    /** Uses the cordons. Its methods must not block, and must not call the watch. */
    public interface Listener {
        /** Returns the load balancers whose cordons have to be followed. */
        Collection<LoadBalancerId> activeBalancers();

        /**
         * A read for a load balancer has ended. No step sees its result before this method returns.
         *
         * @param changed the instances whose cordons have changed
         */
        void cordonsRead(LoadBalancerId id, List<HostAddresses> changed);
    }

    /**
     * What EC2's last response has shown.
     *
     * @param startedAt when that read began, as {@link System#nanoTime()}
     */
    private record Listing(CordonSightings sightings, long startedAt) {}

    /** What is known about one region. */
    private static final class Region {
        CordonRead<Optional<Listing>> last = CordonWarnings.noResponse(Optional.empty());
        Optional<PendingRead> pending = Optional.empty();

        CordonSightings sightings() {
            return last.cordons().map(Listing::sightings).orElse(CordonSightings.NONE);
        }

        boolean isListedSince(long time) {
            return last.cordons()
                    .filter(listing -> listing.startedAt() - time >= 0)
                    .isPresent();
        }

        PendingRead pendingAt(long now) {
            return pending.orElseGet(() -> PendingRead.requestedAt(now));
        }
    }

    private final AwsClients aws;
    private final KeyIndex keys;
    private final Function<LoadBalancerId, LoadBalancerApi> apis;
    private final ReconcileQueue.Scheduler scheduler;
    private final ReconcileQueue<String> reads;
    private final Map<String, Region> regions = new HashMap<>();
    private final CordonWarnings warnings = new CordonWarnings();
    private Optional<Listener> listener = Optional.empty();

    /** Creates a watch, without making a request. */
    public CordonWatch(
            AwsClients aws,
            KeyIndex keys,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            ReconcileQueue.Scheduler scheduler) {
        this.aws = aws;
        this.keys = keys;
        this.apis = apis;
        this.scheduler = scheduler;
        reads = new ReconcileQueue<>(1, region -> region, this::read, scheduler);
    }

    /** Repeats the reads for as long as the listener has load balancers in their regions. */
    public synchronized void follow(Listener user) {
        listener = Optional.of(user);
    }

    @Override
    public synchronized void prefetch(LoadBalancerId id) {
        keys.regionsOf(id).forEach(this::region);
    }

    @Override
    public synchronized Optional<BalancerCordons> readSince(LoadBalancerId id, long nanoTime) {
        boolean waits = false;
        for (String name : keys.regionsOf(id)) {
            Region region = region(name);
            if (!region.isListedSince(nanoTime)) {
                request(name, region);
                PendingRead awaited = region.pending.orElseThrow().awaitedAt(scheduler.nanoTime());
                region.pending = Optional.of(awaited);
                waits |= awaited.isWorthWaiting(scheduler.nanoTime());
            }
        }
        return waits ? Optional.empty() : Optional.of(lastKnown(id));
    }

    private BalancerCordons lastKnown(LoadBalancerId id) {
        List<String> unread = keys.regionsOf(id).stream()
                .filter(name -> region(name).last.cordons().isEmpty())
                .toList();
        unread.forEach(warnings::reportNoResponse);
        return BalancerCordons.of(
                id,
                AddressScope.of(apis.apply(id), id),
                keys.regionsOf(id).stream()
                        .flatMap(name -> region(name).sightings().instances())
                        .toList(),
                unread.isEmpty());
    }

    private Region region(String name) {
        Region region = regions.get(name);
        if (region == null) {
            region = new Region();
            regions.put(name, region);
            request(name, region);
        }
        return region;
    }

    /** If a read is pending but began too early, the step requests another one when that read has ended. */
    private void request(String name, Region region) {
        if (region.pending.isEmpty()) {
            region.pending = Optional.of(PendingRead.requestedAt(scheduler.nanoTime()));
            reads.add(name);
        }
    }

    /** Only this method changes a region's last result, and it never runs twice at once. */
    private Optional<Duration> read(String name) {
        return begin(name).map(region -> {
            long startedAt = scheduler.nanoTime();
            Supplier<Optional<Listing>> request = () -> {
                RegionCordons cordons = SingleAttempt.of(() -> new CordonReader(aws, name).ofRegion());
                return Optional.of(
                        new Listing(region.sightings().after(cordons, startedAt, scheduler.nanoTime()), startedAt));
            };
            Listing none = new Listing(CordonSightings.NONE, startedAt);
            return finish(name, region, CordonRead.of(request, Optional.of(none), region.last::cordons));
        });
    }

    /** Forgets a region that is no longer needed, because another leader may record newer cordons in the meantime. */
    private synchronized Optional<Region> begin(String name) {
        if (listener.isPresent() && balancersIn(name).isEmpty()) {
            regions.remove(name);
            warnings.forget(name);
        }
        Region region = regions.get(name);
        if (region != null) {
            region.pending = Optional.of(region.pendingAt(scheduler.nanoTime()));
        }
        return Optional.ofNullable(region);
    }

    /** Returns the time until the next read. */
    private synchronized Duration finish(String name, Region region, CordonRead<Optional<Listing>> read) {
        PendingRead pending = region.pending.orElseThrow();
        return switch (read) {
            case CordonRead.Read<?> _ -> {
                region.pending = Optional.empty();
                publish(name, region, read);
                yield CordonTimes.REGION_READ_INTERVAL;
            }
            case CordonRead.Denied<?> _ -> {
                region.pending = Optional.of(pending.givenUp());
                publish(name, region, read);
                yield AFTER_DENIAL;
            }
            case CordonRead.Failed<?> failed -> {
                PendingRead retried = pending.after(failed.cause());
                region.pending = Optional.of(retried);
                if (retried.isWorthWaiting(scheduler.nanoTime())) {
                    yield PendingRead.pauseAfter(failed.cause());
                }
                publish(name, region, read);
                yield CordonTimes.REGION_READ_INTERVAL;
            }
        };
    }

    private void publish(String name, Region region, CordonRead<Optional<Listing>> read) {
        warnings.report(name, read);
        CordonSightings before = region.sightings();
        region.last = read;
        List<HostAddresses> changed = region.sightings().changedSince(before);
        listener.ifPresent(user -> balancersIn(name).forEach(id -> user.cordonsRead(id, changed)));
    }

    private List<LoadBalancerId> balancersIn(String region) {
        return listener.stream()
                .flatMap(user -> user.activeBalancers().stream())
                .filter(id -> keys.regionsOf(id).contains(region))
                .toList();
    }
}
