package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.turn.BalancerView;
import io.github.rollcall.maintenance.turn.Maintenance;
import io.github.rollcall.maintenance.turn.ReadNeeds;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.Setback;
import io.github.rollcall.maintenance.turn.TurnLoop;
import io.github.rollcall.maintenance.turn.TurnServices;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/** Reads the hosts of a fleet, all their load balancers, their groups and their jobs. Not thread-safe. */
@NullMarked
final class FleetViewReader {
    /** All instances are read at this interval. Those that have their turns, or are not in service, are read in each round. */
    private static final Duration REFRESH = Duration.ofSeconds(15);

    private static final Duration JOBS_REFRESH = Duration.ofSeconds(5);

    private final RollTerms terms;
    private final TurnServices services;
    private final TurnLoop loop;
    private final RollWork work;
    private final Timeline time;
    private final AutoScalingReader groups;
    private final long start;
    private final OptionalRead jobReads;
    private final OptionalRead groupReads;
    private final SortedMap<String, String> instances = new TreeMap<>();

    /** Holds the hosts that the last round has listed with a known instance. Any other is looked up again, because addresses move. */
    private final Set<String> resolved = new HashSet<>();

    private final Map<String, Membership> memberships = new HashMap<>();
    private Map<String, List<RollWork.JobRun>> jobs = Map.of();
    private Set<String> watched;
    private Set<String> inactive = Set.of();
    private Optional<Setback> setback = Optional.empty();
    private long nextRefresh;

    FleetViewReader(RollTerms terms, Maintenance maintenance, TurnServices services, TurnLoop loop, RollWork work) {
        this.terms = terms;
        this.services = services;
        this.loop = loop;
        this.work = work;
        time = services.clock().time();
        groups = AutoScalingReader.of(maintenance.balancers().aws());
        start = time.nanoTime();
        nextRefresh = start;
        jobReads = new OptionalRead(
                time,
                JOBS_REFRESH,
                e -> Log.of("jobs").warn("cannot read the store, so new runs are not awaited: " + e.getMessage()));
        groupReads = new OptionalRead(
                time,
                Duration.ZERO,
                e -> Log.of(terms.key())
                        .warn("cannot tell which hosts are starting, in standby or leaving their groups: "
                                + e.problem()));
        watched = terms.isBalancer() ? Set.of(terms.key()) : Set.of();
        if (terms.has(RollTerms.Flag.KEEP_OTHERS) || BalancerName.hasPort(terms.fleet())) {
            services.reader().readInstancePorts();
        }
    }

    FleetView read() {
        ReadNeeds ofTurns = ReadNeeds.of(loop.turns());
        Set<String> balancers = new TreeSet<>(watched);
        balancers.addAll(ofTurns.balancers());
        OptionalLong searchAfter = OptionalLong.of(ofTurns.searchAfter().orElse(start));
        RegionSnapshot region = loop.read(
                new ReadNeeds(balancers, Set.of(), ReadNeeds.Ec2.REGION, searchAfter),
                () -> new ReadNeeds(balancers, readHosts(ofTurns.hosts()), ReadNeeds.Ec2.REGION, searchAfter));
        region.cordonedHosts()
                .forEach(host -> FleetSurvey.recordedIn(terms, region, host)
                        .forEach(placement ->
                                instances.putIfAbsent(placement.member().id(), host.id())));
        watched = balancersOfHosts(region);
        inactive = instances.values().stream()
                .filter(id -> isInactive(region.host(id)))
                .collect(Collectors.toSet());
        Optional<Setback> worst = Stream.concat(
                        Stream.of(setback, region.ec2Setback(), region.search().setback()),
                        balancers.stream().map(region::setback))
                .flatMap(Optional::stream)
                .min(Comparator.comparing((Setback one) -> one.error().isTransient())
                        .thenComparingLong(Setback::since));
        boolean isComplete = region.search().isAfter(start) && balancers.containsAll(watched);
        return new FleetView(region, new TreeMap<>(instances), Map.copyOf(memberships), jobs, isComplete, worst);
    }

    private boolean isInactive(InstanceCordons host) {
        Ec2Instance.State state = host.instance().state();
        return !state.isGone()
                && CordonStore.isInEc2(host)
                && (state != Ec2Instance.State.RUNNING
                        || Optional.ofNullable(memberships.get(host.id()))
                                .filter(group -> !group.state().equals("InService"))
                                .isPresent());
    }

    private Set<String> balancersOfHosts(RegionSnapshot region) {
        Set<String> keys = new TreeSet<>(terms.isBalancer() ? Set.of(terms.key()) : Set.of());
        instances.forEach((id, instance) -> {
            InstanceCordons host = region.host(instance);
            Stream.concat(
                            region.rowsOf(host).stream().map(RegionSnapshot.Row::placement),
                            host.cordons().stream()
                                    .flatMap(cordon -> cordon.members().stream())
                                    .map(Removed::placement))
                    .filter(placement -> !RegionSnapshot.isAddress(id)
                            || placement.member().id().equals(id))
                    .forEach(placement -> keys.add(placement.balancer()));
        });
        return keys;
    }

    /** Finds the fleet's hosts, and returns the instances that EC2 must show in this round. */
    private Set<String> readHosts(Set<String> inTurns) {
        boolean isDue = time.nanoTime() - nextRefresh >= 0;
        Set<String> wanted = new TreeSet<>(inTurns);
        try {
            jobReads.run(() -> jobs = work.jobs().stream().collect(Collectors.groupingBy(RollWork.JobRun::instance)));
            wanted.addAll(terms.isBalancer() ? resolveMembers(inTurns, isDue) : resolve(readGroup(), inTurns, isDue));
            instances.values().stream()
                    .filter(id -> isDue || inactive.contains(id))
                    .forEach(wanted::add);
            if (terms.isBalancer()) {
                readMemberships(wanted.stream()
                        .filter(id -> !RegionSnapshot.isAddress(id))
                        .toList());
            }
            setback = Optional.empty();
            nextRefresh = isDue ? time.nanoTime() + REFRESH.toNanos() : nextRefresh;
        } catch (RollcallException e) {
            setback = Setback.after(setback, e, time.nanoTime());
            loop.noteFailure(e);
        }
        return wanted;
    }

    private Set<String> resolveMembers(Set<String> inTurns, boolean isDue) {
        BalancerView view = services.reader().last(terms.key()).orElseThrow();
        if (view instanceof BalancerView.Missing) {
            throw new RollcallException(ExitCode.CONFIG, terms.fleet() + " does not exist");
        }
        if (!(view instanceof BalancerView.Listed listed)) {
            return Set.of();
        }
        Map<String, Optional<String>> vpcs = new TreeMap<>();
        listed.members().stream()
                .filter(row -> BalancerName.selects(terms.fleet(), new Placement(listed.key(), row.member())))
                .forEach(
                        row -> vpcs.put(row.member().id(), listed.traits().vpc().filter(_ -> !row.isOutsideVpc())));
        if (vpcs.keySet().stream().anyMatch(RegionSnapshot::isAddress)) {
            services.reader().readInstancePorts();
        }
        Set<String> wanted = new TreeSet<>(resolve(vpcs, inTurns, isDue));
        // A host can fail its health checks because it is leaving its group.
        listed.members().stream()
                .filter(row -> row.state() == MemberHealth.State.OUT_OF_SERVICE)
                .flatMap(row -> Stream.ofNullable(instances.get(row.member().id())))
                .forEach(wanted::add);
        return Set.copyOf(wanted);
    }

    private Map<String, Optional<String>> readGroup() {
        String name = terms.fleet().substring("asg/".length());
        AutoScalingGroup group = groups.group(name)
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG,
                        "there is no Auto Scaling group " + Printable.quote(name) + " in this region"));
        memberships.clear();
        Map<String, Optional<String>> ids = new TreeMap<>();
        group.instances().forEach(one -> {
            memberships.put(
                    one.instanceId(),
                    new Membership(one.instanceId(), name, one.lifecycleStateAsString(), Optional.empty()));
            ids.put(one.instanceId(), Optional.empty());
        });
        return ids;
    }

    /**
     * Looks up the instances of the new hosts, and returns their IDs. EC2 can list a new instance later than a load balancer does, so a host
     * without an instance is looked up again now and then.
     *
     * @param listed the VPC in which each host is resolved
     */
    private Set<String> resolve(Map<String, Optional<String>> listed, Set<String> inTurns, boolean isDue) {
        resolved.retainAll(listed.keySet());
        Map<String, Optional<String>> unknown = new TreeMap<>(listed);
        unknown.keySet()
                .removeIf(id -> instances.containsKey(id)
                        && (inTurns.contains(instances.get(id))
                                || (resolved.contains(id)
                                        && !(isDue
                                                && services.reader().isStandIn(id)
                                                && !RegionSnapshot.isAddress(id)))));
        Set<String> found = new TreeSet<>();
        services.store().hostsOf(unknown).forEach((id, host) -> {
            services.reader().add(host);
            instances.put(id, host.id());
            resolved.add(id);
            found.add(host.id());
        });
        return found;
    }

    /** A fleet of a load balancer does not depend on Auto Scaling. If that cannot be read, EC2 still shows a termination. */
    private void readMemberships(List<String> ids) {
        groupReads.run(() -> {
            List<Membership> read = SingleAttempt.of(() -> groups.memberships(ids));
            ids.forEach(memberships::remove);
            read.forEach(membership -> memberships.put(membership.instance(), membership));
        });
    }
}
