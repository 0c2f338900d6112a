package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.Belonging;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Everything that one round has read. The planners decide from it, and from the turns. Its content does not change. Not thread-safe. */
@NullMarked
public final class RegionSnapshot {
    /** Whether the run has been told to end. */
    public enum Signal {
        NONE,
        /** Its thread was interrupted. */
        INTERRUPTED,
        /** The process is exiting. */
        EXITING
    }

    /** A member as a load balancer has listed it. */
    public record Row(BalancerView.Listed balancer, MemberHealth health) {
        public Placement placement() {
            return new Placement(balancer.key(), health.member());
        }
    }

    /**
     * The instances in EC2.
     *
     * @param hosts the last known state of each host of the run, and of each host that has a cordon
     * @param holds the verdict on each of the run's cordons, by its ID and then by its host
     * @param confirmedAt the last time at which none of these verdicts was in doubt
     * @param ownIds the IDs of the cordons that this script has created
     * @param now the time by the clock of AWS
     */
    record Ec2View(
            Map<String, InstanceCordons> hosts,
            Map<String, Map<String, CordonHold>> holds,
            long confirmedAt,
            ReadNeeds.Ec2 extent,
            Set<String> ownIds,
            Instant now,
            Optional<Setback> setback) {}

    /**
     * The search of all load balancers in the region.
     *
     * @param at the start of the last complete search
     * @param unread the number of load balancers that the current search has left to later rounds
     */
    public record Search(OptionalLong at, int unread, Optional<Setback> setback) {
        /** The pause lets the progress be drawn. It costs no time, because the request budget refills meanwhile. */
        private static final Duration PAUSE = Duration.ofMillis(100);

        /** Returns the wait of a turn or a roll that needs a complete search. */
        public TurnMove.Wait awaited() {
            return unread == 0
                    ? TurnMove.Wait.NONE
                    : new TurnMove.Wait("the search of the region", "load balancers left: " + unread, PAUSE);
        }

        /** Returns true if a complete search began at this time or later. */
        public boolean isAfter(long time) {
            return at.stream().anyMatch(start -> start - time >= 0);
        }
    }

    private final long at;
    private final Map<String, BalancerView> balancers;
    private final Ec2View ec2;
    private final Search search;
    private final Signal signal;
    private final Map<String, List<Row>> rowsById = new HashMap<>();
    private final List<Row> addressRows = new ArrayList<>();
    private final Map<String, List<Row>> rowsByHost = new HashMap<>();

    RegionSnapshot(long at, Map<String, BalancerView> balancers, Ec2View ec2, Search search, Signal signal) {
        this.at = at;
        this.balancers = new TreeMap<>(balancers);
        this.ec2 = ec2;
        this.search = search;
        this.signal = signal;
        for (BalancerView view : this.balancers.values()) {
            if (view instanceof BalancerView.Listed listed) {
                for (MemberHealth health : listed.rows().values()) {
                    List<Row> rows = isAddress(health.member().id())
                            ? addressRows
                            : rowsById.computeIfAbsent(health.member().id(), _ -> new ArrayList<>());
                    rows.add(new Row(listed, health));
                }
            }
        }
    }

    /** Returns true unless a member's ID is that of an instance. */
    public static boolean isAddress(String id) {
        return !id.startsWith("i-");
    }

    /** Returns the time at which the round began, as {@link System#nanoTime} does. */
    public long at() {
        return at;
    }

    /** Returns the time from a value of {@link #at} to the start of this round. */
    public Duration since(long earlier) {
        return Duration.ofNanos(at - earlier);
    }

    /** Returns the time by the clock of AWS. */
    public Instant now() {
        return ec2.now();
    }

    public Signal signal() {
        return signal;
    }

    public Search search() {
        return search;
    }

    /** Returns why the hosts and their cordons are only those of an earlier round. */
    public Optional<Setback> ec2Setback() {
        return ec2.setback();
    }

    /** Returns true if this round has read the cordons of all hosts, which the guard needs. */
    boolean hasAllCordons() {
        return ec2.extent() == ReadNeeds.Ec2.REGION;
    }

    /** Returns nothing if the load balancer has not been read yet. */
    public Optional<BalancerView> balancer(String key) {
        return Optional.ofNullable(balancers.get(key));
    }

    /** Returns a load balancer if its members are known. */
    public Optional<BalancerView.Listed> listed(String key) {
        return balancers.get(key) instanceof BalancerView.Listed listed ? Optional.of(listed) : Optional.empty();
    }

    /** Returns the health of a member if its load balancer could be read. */
    public Optional<MemberHealth> health(Placement placement) {
        return listed(placement.balancer()).map(listed -> listed.health(placement.member()));
    }

    /** Returns why a load balancer could not be read. */
    public Optional<Setback> setback(String key) {
        return balancers.get(key) instanceof BalancerView.Unreadable(Setback setback)
                ? Optional.of(setback)
                : Optional.empty();
    }

    /** Returns a host of the run. */
    public InstanceCordons host(String id) {
        return Objects.requireNonNull(ec2.hosts().get(id), id);
    }

    /** Returns the hosts that have a cordon and are not terminated. */
    public Stream<InstanceCordons> cordonedHosts() {
        return ec2.hosts().values().stream()
                .filter(host ->
                        !host.cordons().isEmpty() && !host.instance().state().isGone());
    }

    /** Returns the verdict on one of the run's cordons. */
    public CordonHold hold(String host, String id) {
        return ec2.holds().getOrDefault(id, Map.of()).getOrDefault(host, CordonHold.OWN);
    }

    /** Returns the failure for a cordon that is in doubt, with the time at which the doubt began. */
    Setback unconfirmedSince() {
        return new Setback(
                MoveDraft.temporary("cannot confirm that the cordon still belongs to this run"), ec2.confirmedAt());
    }

    /** Returns what has become of a cordon's script. */
    public Run run(Cordon cordon) {
        return TakeoverRule.run(cordon, ec2.ownIds(), now());
    }

    /** Returns the members that belong to a host, in every load balancer that has been read. */
    public List<Row> rowsOf(InstanceCordons host) {
        return rowsByHost.computeIfAbsent(
                host.id(),
                id -> Stream.concat(rowsById.getOrDefault(id, List.of()).stream(), addresses(host, Belonging.OWN))
                        .toList());
    }

    /** Returns the members that have an address of the host in another VPC. */
    List<Row> strangersOf(InstanceCordons host) {
        return addresses(host, Belonging.POSSIBLE_STRANGER).toList();
    }

    private Stream<Row> addresses(InstanceCordons host, Belonging wanted) {
        if (addressRows.isEmpty()) {
            return Stream.empty();
        }
        HostAddresses own = Balancers.addressesOf(host.instance());
        return addressRows.stream()
                .filter(row -> own.judge(row.health(), row.balancer().traits().vpc()) == wanted);
    }
}
