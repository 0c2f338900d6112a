package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Threads;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the cordons of each region that has a load balancer, every 5 seconds and whenever a step needs a newer list. It is
 * thread-safe.
 *
 * <p>In an outage of EC2, steps wait once for at most 5 seconds, because a private subnet may never reach EC2. They then use
 * the last list until a read succeeds. If EC2 denies the read, there are no cordons.
 */
@NullMarked
public final class CordonWatch implements CordonSource {
    private static final Duration INTERVAL = CordonTimes.REGION_READ_INTERVAL;
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration AFTER_THROTTLING = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

    /** Each denied request is an error in CloudTrail. */
    private static final Duration AFTER_DENIAL = Duration.ofMinutes(5);

    /** Nobody waits after this many failures other than throttling. */
    private static final int ATTEMPTS = 3;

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

    /** What is known about one region. Times are values of {@link System#nanoTime()}. */
    private static final class Region {
        final OutageLog outage;
        CordonSightings sightings = CordonSightings.NONE;

        /** When the last successful read began. */
        OptionalLong listedAt = OptionalLong.empty();

        /** When the first read since the last successful one was requested. */
        OptionalLong pendingSince = OptionalLong.empty();

        /** When a step began to wait for that read. A slow start of this process must not use up the wait. */
        OptionalLong awaitedSince = OptionalLong.empty();

        int failures;
        boolean isDenied;

        Region(String name) {
            outage = new OutageLog(Log.of("cordons/" + name));
        }

        boolean isListedSince(long time) {
            return isDenied || (listedAt.isPresent() && listedAt.getAsLong() - time >= 0);
        }

        /** Returns true if the caller has to wait for the pending read. */
        boolean await(long now) {
            awaitedSince = OptionalLong.of(awaitedSince.orElse(now));
            return isPatient(now);
        }

        boolean isPatient(long now) {
            long since = awaitedSince.orElse(pendingSince.orElse(now));
            return !isDenied && failures < ATTEMPTS && now - since < PATIENCE.toNanos();
        }
    }

    private final AwsClients aws;
    private final KeyIndex keys;
    private final Function<LoadBalancerId, LoadBalancerApi> apis;
    private final ReconcileQueue.Scheduler scheduler;
    private final ReconcileQueue<String> reads;
    private final Map<String, Region> regions = new HashMap<>();
    private Optional<Listener> listener = Optional.empty();
    private boolean hasLoggedDenial;
    private boolean isQuiet;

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

    /** Starts to read the cordons of these load balancers once, for a command that then calls {@link #await}. */
    public static CordonWatch once(AwsClients aws, KeyIndex keys, LoadBalancerApis apis, Set<LoadBalancerId> ids) {
        CordonWatch watch = new CordonWatch(
                aws, keys, apis::of, new Threads(e -> Log.of("cordons").error("cannot read the cordons: " + e)));
        ids.forEach(watch::prefetch);
        return watch;
    }

    /** Returns a watch that reads on demand and logs no failure, because {@code --check} has a row for that. */
    public static CordonWatch forCheck(AwsClients aws, KeyIndex keys, LoadBalancerApis apis) {
        CordonWatch watch = once(aws, keys, apis, Set.of());
        watch.isQuiet = true;
        return watch;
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
                waits |= region.await(scheduler.nanoTime());
            }
        }
        return waits ? Optional.empty() : Optional.of(lastKnown(id));
    }

    /** Waits for the first read, and returns the cordons of a load balancer whose members have been read. */
    public synchronized BalancerCordons await(LoadBalancerId id) {
        List<Region> needed = keys.regionsOf(id).stream().map(this::region).toList();
        try {
            while (needed.stream().anyMatch(one -> one.listedAt.isEmpty() && one.await(scheduler.nanoTime()))) {
                wait(AFTER_FAILURE.toMillis());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return lastKnown(id);
    }

    private BalancerCordons lastKnown(LoadBalancerId id) {
        List<Region> known = keys.regionsOf(id).stream().map(this::region).toList();
        for (Region region : known) {
            if (region.listedAt.isEmpty() && !region.isDenied && region.outage.current() == null) {
                report(region, new RollcallException(ExitCode.UNAVAILABLE, "EC2 has not responded"));
            }
        }
        LoadBalancerApi api = apis.apply(id);
        return BalancerCordons.of(
                id,
                new AddressScope(api.vpc(id), api.addressesOutsideVpc(id)),
                known.stream().flatMap(region -> region.sightings.instances()).toList(),
                known.stream().allMatch(region -> region.isDenied || region.listedAt.isPresent()));
    }

    private Region region(String name) {
        Region region = regions.get(name);
        if (region == null) {
            region = new Region(name);
            regions.put(name, region);
            request(name, region);
        }
        return region;
    }

    /** If a read is pending but began too early, the step requests another one when that read has ended. */
    private void request(String name, Region region) {
        if (region.pendingSince.isEmpty()) {
            region.pendingSince = OptionalLong.of(scheduler.nanoTime());
            reads.add(name);
        }
    }

    private Optional<Duration> read(String name) {
        return begin(name).flatMap(region -> {
            long startedAt = scheduler.nanoTime();
            try {
                RegionCordons read = SingleAttempt.of(() -> new CordonReader(aws, name).ofRegion());
                return succeeded(name, region, read, startedAt);
            } catch (RollcallException e) {
                return failed(name, region, e);
            }
        });
    }

    /** Forgets a region that is no longer needed, because another leader may record newer cordons in the meantime. */
    private synchronized Optional<Region> begin(String name) {
        if (listener.isPresent() && balancersIn(name).isEmpty()) {
            regions.remove(name);
        }
        Region region = regions.get(name);
        if (region != null && region.pendingSince.isEmpty()) {
            region.pendingSince = OptionalLong.of(scheduler.nanoTime());
        }
        return Optional.ofNullable(region);
    }

    private synchronized Optional<Duration> succeeded(String name, Region region, RegionCordons read, long startedAt) {
        region.outage.recovered();
        region.listedAt = OptionalLong.of(startedAt);
        region.pendingSince = OptionalLong.empty();
        region.awaitedSince = OptionalLong.empty();
        region.failures = 0;
        region.isDenied = false;
        publish(name, region, region.sightings.after(read, startedAt, scheduler.nanoTime()));
        return listener.map(_ -> INTERVAL);
    }

    private synchronized Optional<Duration> failed(String name, Region region, RollcallException failure) {
        if (AwsErrors.isDenied(failure)) {
            if (!hasLoggedDenial && !isQuiet) {
                Log.of("cordons").warn("cordons are ignored, because AWS denies ec2:DescribeInstances", "region", name);
            }
            hasLoggedDenial = true;
            region.isDenied = true;
            publish(name, region, CordonSightings.NONE);
            return listener.map(_ -> AFTER_DENIAL);
        }
        boolean isThrottled = AwsErrors.isThrottling(failure);
        region.failures += isThrottled ? 0 : 1;
        if (region.isPatient(scheduler.nanoTime())) {
            return Optional.of(isThrottled ? AFTER_THROTTLING : AFTER_FAILURE);
        }
        report(region, failure);
        publish(name, region, region.sightings);
        return listener.map(_ -> INTERVAL);
    }

    /** The failure is a warning whatever its cause, because the work continues. */
    private void report(Region region, RollcallException failure) {
        if (isQuiet) {
            return;
        }
        region.outage.failed(
                new RollcallException(ExitCode.UNAVAILABLE, "cannot read the cordons: " + failure.problem(), failure),
                "using the cordons that were last known");
    }

    private void publish(String name, Region region, CordonSightings next) {
        List<HostAddresses> changed = next.changedSince(region.sightings);
        region.sightings = next;
        listener.ifPresent(user -> balancersIn(name).forEach(id -> user.cordonsRead(id, changed)));
        notifyAll();
    }

    private List<LoadBalancerId> balancersIn(String region) {
        return listener.stream()
                .flatMap(user -> user.activeBalancers().stream())
                .filter(id -> keys.regionsOf(id).contains(region))
                .toList();
    }
}
