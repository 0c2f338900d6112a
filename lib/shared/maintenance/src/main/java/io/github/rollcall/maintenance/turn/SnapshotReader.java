package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import io.github.rollcall.loadbalancer.internal.NetworkGroups;
import io.github.rollcall.loadbalancer.internal.QuicGroups;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.balancer.ServerPorts;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.turn.RegionSnapshot.Ec2View;
import io.github.rollcall.maintenance.turn.RegionSnapshot.Search;
import io.github.rollcall.maintenance.turn.RegionSnapshot.Signal;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reads what a round needs. It reads each load balancer once, however many hosts have their turns, and leaves about half of the account's
 * request limit to other tools. A failed request becomes part of the snapshot. Not thread-safe.
 */
@NullMarked
public final class SnapshotReader {
    private static final int READS_PER_SECOND = 6;
    private static final int BURST = 24;

    /** A longer search continues in the next round, so that it does not hold up other turns or a signal. */
    private static final Duration SEARCH_PER_ROUND = Duration.ofSeconds(3);

    private final Balancers balancers;
    private final CordonStore store;
    private final Timeline time;
    private final RequestBudget budget;
    private final Map<String, Place> places = new HashMap<>();
    private final Map<String, Optional<Duration>> delays = new HashMap<>();
    private final Map<String, Set<Integer>> instancePorts = new HashMap<>();
    private final Map<String, BalancerView> views = new HashMap<>();
    private final Map<String, InstanceCordons> hosts = new TreeMap<>();
    private final Deque<String> unsearched = new ArrayDeque<>();
    private Search search = new Search(OptionalLong.empty(), 0, Optional.empty());
    private long searchStart;
    private Optional<Setback> ec2Setback = Optional.empty();
    private long confirmedAt;
    private boolean readsInstancePorts;

    /** Creates a reader without making a request. */
    public SnapshotReader(Balancers balancers, CordonStore store, ScriptClock clock) {
        this.balancers = balancers;
        this.store = store;
        time = clock.time();
        confirmedAt = time.nanoTime();
        budget = new RequestBudget(READS_PER_SECOND, BURST, time::nanoTime, time::await);
    }

    /** Adds a load balancer that the caller has looked up. It is then read under its own name, which can be an ARN. */
    public void add(Place place) {
        places.putIfAbsent(place.key(), place);
    }

    /** Adds a host that the caller has looked up. */
    public void add(InstanceCordons host) {
        hosts.put(host.id(), host);
    }

    /** Returns true if EC2 did not know this host when it was added. */
    public boolean isStandIn(String host) {
        return Optional.ofNullable(hosts.get(host)).filter(CordonStore::isInEc2).isEmpty();
    }

    /** From now on, the ports behind each classic load balancer are read too. */
    public void readInstancePorts() {
        readsInstancePorts = true;
    }

    /** Returns a load balancer, and looks it up at its first use. */
    Place place(String key) {
        Place known = places.get(key);
        if (known == null) {
            try {
                known = balancers.named(key);
            } catch (RollcallException e) {
                throw AwsErrors.isNotFound(e) ? e : about(key + " cannot be looked up", e);
            }
            places.put(key, known);
        }
        return known;
    }

    /** Adds a subject to a failure. The cause stays the error of AWS, whose code decides whether and when a request is repeated. */
    private static RollcallException about(String subject, RollcallException failure) {
        return new RollcallException(failure.exit(), subject + ": " + failure.getMessage(), failure.getCause());
    }

    /** Reads the load balancers of a round, and returns the time at which that began. */
    long readBalancers(ReadNeeds needs) {
        long start = time.nanoTime();
        boolean isSearching = needs.searchAfter().stream().anyMatch(after -> !search.isAfter(after));
        if (isSearching) {
            searchOthers(needs.balancers());
        } else {
            unsearched.clear();
            search = new Search(search.at(), 0, Optional.empty());
        }
        long at = isSearching ? time.nanoTime() : start;
        needs.balancers().forEach(key -> views.put(key, read(key, true)));
        if (isSearching && search.setback().isEmpty() && unsearched.isEmpty()) {
            search = new Search(OptionalLong.of(searchStart), 0, Optional.empty());
        }
        return at;
    }

    /** A search that has failed continues in the next round. */
    private void searchOthers(Set<String> readAnyway) {
        try {
            if (unsearched.isEmpty()) {
                searchStart = time.nanoTime();
                listRegion();
            }
            long start = time.nanoTime();
            for (; !unsearched.isEmpty() && time.since(start).compareTo(SEARCH_PER_ROUND) < 0; unsearched.remove()) {
                String key = unsearched.element();
                if (!readAnyway.contains(key)) {
                    BalancerView view = read(key, false);
                    if (view instanceof BalancerView.Unreadable(Setback setback)) {
                        throw about(key, setback.error());
                    }
                    views.put(key, view);
                }
            }
            search = new Search(search.at(), unsearched.size(), Optional.empty());
        } catch (RollcallException e) {
            search = new Search(search.at(), unsearched.size(), Setback.after(search.setback(), e, time.nanoTime()));
        }
    }

    private void listRegion() {
        budget.acquire();
        budget.acquire();
        List<Place> listed = balancers.all();
        for (Place place : listed) {
            // A client that is in use knows the zones of its addresses. A group can also have been replaced.
            places.merge(
                    place.key(),
                    place,
                    (old, fresh) -> views.get(old.key()) instanceof BalancerView.Missing ? fresh : old);
            unsearched.add(place.key());
        }
    }

    private BalancerView read(String key, boolean isWatched) {
        budget.acquire();
        Optional<Setback> earlier = views.get(key) instanceof BalancerView.Unreadable(Setback setback)
                ? Optional.of(setback)
                : Optional.empty();
        try {
            return retriedByRounds(earlier, () -> list(key, isWatched));
        } catch (RollcallException e) {
            return AwsErrors.isNotFound(e)
                    ? new BalancerView.Missing()
                    : new BalancerView.Unreadable(
                            Setback.after(earlier, e, time.nanoTime()).orElseThrow());
        }
    }

    /** The SDK's own retries would multiply the rate of a request that the rounds repeat. */
    static <T> T retriedByRounds(Optional<Setback> earlier, Supplier<T> request) {
        return earlier.isPresent() ? SingleAttempt.of(request) : request.get();
    }

    private BalancerView list(String key, boolean isWatched) {
        Place place = place(key);
        LoadBalancer balancer = place.balancer();
        if (isWatched) {
            var _ = delays.computeIfAbsent(key, _ -> delay(balancer));
        }
        if (readsInstancePorts && isWatched && balancer instanceof ClassicLoadBalancer) {
            var _ = instancePorts.computeIfAbsent(key, new ServerPorts(balancers.aws())::ofClassic);
        }
        long at = time.nanoTime();
        MemberListing listing = MemberListing.read(balancer);
        Map<Member, MemberHealth> rows = new LinkedHashMap<>();
        listing.members().stream()
                .filter(row -> row.state() != MemberHealth.State.ABSENT)
                .sorted(Comparator.comparing(row -> row.member().toString()))
                .forEach(row -> rows.put(row.member(), row));
        return new BalancerView.Listed(
                key,
                at,
                rows,
                listing.shifted(),
                new BalancerView.Traits(
                        place.vpc(),
                        NetworkGroups.includes(balancer),
                        QuicGroups.problem(balancer),
                        delays.getOrDefault(key, Optional.empty()),
                        instancePorts.getOrDefault(key, Set.of())));
    }

    /** The delay only times the polls and gives an estimate. The end of a drain is always observed. */
    private Optional<Duration> delay(LoadBalancer balancer) {
        budget.acquire();
        try {
            return SingleAttempt.of(balancer::drainTime);
        } catch (RollcallException e) {
            Log.of("aws").debug("cannot read the deregistration delay: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns a load balancer as the last round has read it. */
    public Optional<BalancerView> last(String key) {
        return Optional.ofNullable(views.get(key));
    }

    /** Reads the hosts. They come last in a round, so that the ownership of a cordon is as recent as possible. */
    RegionSnapshot readHosts(ReadNeeds needs, long at, Supplier<Signal> signal) {
        boolean isReachable = ec2Setback.map(Setback::error).stream()
                .allMatch(error -> error.isTransient() && !AwsErrors.code(error).isEmpty());
        if (needs.ec2().isNeeded() || (needs.ec2() == ReadNeeds.Ec2.IF_REACHABLE && isReachable)) {
            try {
                hosts.putAll(retriedByRounds(ec2Setback, () -> readEc2(needs)));
                ec2Setback = Optional.empty();
            } catch (RollcallException e) {
                ec2Setback = Setback.after(ec2Setback, e, time.nanoTime());
            }
        }
        Map<String, Map<String, CordonHold>> holds = store.holds(hosts);
        boolean isConfirmed = holds.values().stream()
                .flatMap(ofId -> ofId.values().stream())
                .allMatch(hold -> hold == CordonHold.OWN || hold.isLost());
        confirmedAt = isConfirmed ? time.nanoTime() : confirmedAt;
        Ec2View ec2 = new Ec2View(
                new TreeMap<>(hosts), holds, confirmedAt, needs.ec2(), store.ownIds(), store.now(), ec2Setback);
        return new RegionSnapshot(at, views, ec2, search, signal.get());
    }

    private Map<String, InstanceCordons> readEc2(ReadNeeds needs) {
        List<InstanceCordons> wanted =
                needs.hosts().stream().map(hosts::get).filter(Objects::nonNull).toList();
        Map<String, InstanceCordons> read = new HashMap<>();
        boolean isRegion = needs.ec2() == ReadNeeds.Ec2.REGION;
        if (isRegion) {
            hosts.forEach((id, host) -> read.put(id, new InstanceCordons(host.instance(), List.of())));
        }
        (isRegion ? store.regionAnd(wanted) : store.current(wanted)).forEach(host -> read.put(host.id(), host));
        return read;
    }
}
