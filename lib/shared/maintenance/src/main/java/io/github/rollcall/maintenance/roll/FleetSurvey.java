package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.roll.FleetHost.Standing;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.RegionSnapshot.Row;
import io.github.rollcall.maintenance.turn.ReturnPlanner;
import io.github.rollcall.maintenance.turn.TurnMember;
import io.github.rollcall.tool.Printable;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides which hosts of a fleet get a turn, in which order, and what leaves during it. It is a pure function. */
@NullMarked
final class FleetSurvey {
    static final String STANDBY = "Standby";

    private record Verdict(Standing standing, String reason) {}

    private final RollTerms terms;
    private final FleetView fleet;
    private final RegionSnapshot view;
    private final RollMemory memory;
    private final String key;

    FleetSurvey(RollTerms terms, FleetView fleet, RollMemory memory) {
        this.terms = terms;
        this.fleet = fleet;
        this.memory = memory;
        view = fleet.region();
        key = terms.key();
    }

    /** Returns every host that the roll has seen, selected or not, in the order of the turns. */
    List<FleetHost> hosts() {
        return fleet.instances().entrySet().stream()
                .map(one -> host(one.getKey(), view.host(one.getValue())))
                .sorted(Comparator.comparing(FleetHost::standing))
                .toList();
    }

    /** Returns the members of the fleet that a host's cordons have recorded. Those that a finished script has retired do not count. */
    static Stream<Placement> recordedIn(RollTerms terms, RegionSnapshot view, InstanceCordons host) {
        return host.cordons().stream()
                .filter(cordon -> terms.isBalancer() && (cordon.coversInstance() || view.run(cordon) != Run.FINISHED))
                .flatMap(cordon -> cordon.members().stream())
                .filter(member -> member.was() != Was.ABSENT)
                .map(Removed::placement)
                .filter(placement -> BalancerName.selects(terms.fleet(), placement));
    }

    private FleetHost host(String id, InstanceCordons all) {
        InstanceCordons host = new InstanceCordons(
                all.instance(),
                all.cordons().stream().filter(cordon -> !memory.isOwn(cordon)).toList());
        Set<Placement> inFleet = Stream.concat(
                        view.rowsOf(host).stream().map(Row::placement).filter(this::isInFleet),
                        recordedIn(terms, view, host))
                .filter(placement -> placement.member().id().equals(id))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Scope scope = scope(id);
        List<TurnMember> members = members(id, host, scope, inFleet);
        Verdict verdict = lifecycle(id, host, inFleet)
                .or(() -> takenOut(id, host, inFleet))
                .or(() -> deregistered(members))
                .or(() -> byOtherRuns(host, scope, members))
                .orElseGet(() -> byHealth(members, inFleet));
        return new FleetHost(
                id,
                host,
                verdict.standing(),
                verdict.reason(),
                scope,
                members,
                members.stream().anyMatch(this::isChecked));
    }

    private boolean isInFleet(Placement placement) {
        return placement.balancer().equals(key) && BalancerName.selects(terms.fleet(), placement);
    }

    /** The whole instance leaves, because a command can do anything to its host. */
    private Scope scope(String id) {
        if (BalancerName.hasPort(terms.fleet())) {
            return new Scope.Members();
        }
        return terms.has(RollTerms.Flag.KEEP_OTHERS) || RegionSnapshot.isAddress(id)
                ? new Scope.Ports(key, id)
                : new Scope.Instance();
    }

    /** With a narrower scope, the host's members on the same ports leave too, because they are the same server. */
    private List<TurnMember> members(String id, InstanceCordons host, Scope scope, Set<Placement> inFleet) {
        Set<Integer> ports = inFleet.stream()
                .filter(one -> !isKeptOut(host, one))
                .flatMap(this::ports)
                .collect(Collectors.toSet());
        Predicate<Placement> leaves = one -> scope instanceof Scope.Instance
                || (!isKeptOut(host, one)
                        && (inFleet.contains(one)
                                || ((!RegionSnapshot.isAddress(id)
                                                || one.member().id().equals(id))
                                        && ports(one).anyMatch(ports::contains))));
        Map<Placement, Was> owed = new LinkedHashMap<>();
        view.rowsOf(host).forEach(row -> owed.put(row.placement(), Was.ABSENT));
        host.cordons().stream()
                .filter(cordon -> isResumable(cordon) || view.run(cordon) == Run.RUNNING)
                .flatMap(cordon -> cordon.members().stream())
                .forEach(member -> owed.merge(member.placement(), member.was(), Was::orBetter));
        return owed.entrySet().stream()
                .filter(one -> leaves.test(one.getKey()))
                .map(one -> TurnMember.of(one.getKey(), host.id(), one.getValue(), state(one.getKey())))
                .toList();
    }

    private Stream<Integer> ports(Placement placement) {
        Integer port = placement.member().port();
        return port != null
                ? Stream.of(port)
                : view.listed(placement.balancer()).stream()
                        .flatMap(listed -> listed.traits().instancePorts().stream());
    }

    private State state(Placement placement) {
        return view.health(placement).map(MemberHealth::state).orElse(State.ABSENT);
    }

    private boolean isChecked(TurnMember member) {
        return member.was() != Was.ABSENT
                && view.health(member.placement())
                        .filter(ReturnPlanner::isChecked)
                        .isPresent();
    }

    /** Returns true for an instance that is not running. */
    static boolean isStopped(InstanceCordons host) {
        return host.instance().state() != Ec2Instance.State.RUNNING && CordonStore.isInEc2(host);
    }

    /** A starting, stopped or leaving instance gets no turn. One in standby gets it only if it serves, or if {@code --only} names it. */
    private Optional<Verdict> lifecycle(String id, InstanceCordons host, Set<Placement> inFleet) {
        Ec2Instance.State state = host.instance().state();
        String inGroup = Optional.ofNullable(fleet.memberships().get(host.id()))
                .map(AutoScalingReader.Membership::state)
                .orElse(terms.isBalancer() ? "InService" : "Detached");
        if (state.isGone() || inGroup.contains("Terminat")) {
            return Optional.of(new Verdict(Standing.TERMINATING, "it is terminating"));
        }
        if (isStopped(host)) {
            return Optional.of(new Verdict(Standing.INACTIVE, "it is " + state.text()));
        }
        boolean isServing = (terms.isBalancer()
                        ? inFleet.stream()
                        : view.rowsOf(host).stream().map(Row::placement))
                .map(this::state)
                .anyMatch(health -> health == State.IN_SERVICE || health == State.INITIAL);
        if (inGroup.equals("InService")
                || (inGroup.equals(STANDBY) && (isServing || memory.standbys.contains(id) || isNamed(id, host)))) {
            return Optional.empty();
        }
        // A new host that is about to serve would keep the old release, so the roll waits for the end of its launch.
        return Optional.of(new Verdict(
                inGroup.startsWith("Pending") && isServing ? Standing.BUSY : Standing.INACTIVE,
                "its state in Auto Scaling is " + Printable.escape(inGroup)));
    }

    private boolean isNamed(String id, InstanceCordons host) {
        return terms.only().stream().anyMatch(name -> FleetHost.isNamed(id, host, name));
    }

    private Optional<Verdict> takenOut(String id, InstanceCordons host, Set<Placement> inFleet) {
        Optional<Cordon> whole = lasting(host).filter(Cordon::coversInstance).findFirst();
        if (whole.isPresent() && isNamed(id, host)) {
            return byOtherRuns(host, new Scope.Instance(), List.of())
                    .filter(verdict -> verdict.standing() == Standing.BUSY)
                    .or(() -> Optional.of(new Verdict(Standing.NAMED_WHILE_OUT, "")));
        }
        return whole.or(() -> lasting(host)
                        .filter(cordon -> inFleet.stream().anyMatch(cordon::covers))
                        .filter(_ -> inFleet.stream().allMatch(one -> isKeptOut(host, one)))
                        .findFirst())
                .map(cordon -> new Verdict(Standing.TAKEN_OUT, "it is " + cordon.describe()));
    }

    /** A running script that has taken out a list may be about to put it back. */
    private Stream<Cordon> lasting(InstanceCordons host) {
        return host.cordons().stream()
                .filter(cordon -> cordon.kind() == Kind.LASTING && cordon.state() != Cordon.State.RETURNING)
                .filter(cordon -> cordon.coversInstance() || view.run(cordon) != Run.RUNNING);
    }

    private boolean isKeptOut(InstanceCordons host, Placement placement) {
        return lasting(host).anyMatch(cordon -> cordon.covers(placement));
    }

    private boolean isResumable(Cordon cordon) {
        return view.run(cordon) == Run.ABANDONED
                && (cordon.kind() == Kind.TEMPORARY || cordon.state() == Cordon.State.RETURNING);
    }

    private Optional<Verdict> deregistered(List<TurnMember> members) {
        return Optional.of(new Verdict(Standing.DEREGISTERED, "it was deregistered"))
                .filter(_ -> view.listed(key).isPresent()
                        && members.stream()
                                .noneMatch(member -> isInFleet(member.placement()) && member.was() != Was.ABSENT));
    }

    private Optional<Verdict> byOtherRuns(InstanceCordons host, Scope scope, List<TurnMember> members) {
        List<Cordon> concerned = host.cordons().stream()
                .filter(cordon -> !TakeoverRule.isMark(cordon) && lasting(host).noneMatch(cordon::equals))
                .filter(cordon -> scope instanceof Scope.Instance
                        || members.stream().map(TurnMember::placement).anyMatch(cordon::concerns))
                .toList();
        return concerned.stream()
                .filter(cordon -> view.run(cordon) == Run.RUNNING)
                .findFirst()
                .map(cordon -> new Verdict(Standing.BUSY, "it is " + cordon.describe()))
                .or(() -> concerned.stream()
                        .filter(this::isResumable)
                        .findFirst()
                        .map(_ -> new Verdict(Standing.LEFT_OUT, "")));
    }

    /** The fleet's own load balancer decides if it checks the host. */
    private Verdict byHealth(List<TurnMember> members, Set<Placement> inFleet) {
        List<Placement> checked = members.stream()
                .filter(this::isChecked)
                .map(TurnMember::placement)
                .toList();
        Set<State> states = checked.stream()
                .filter(one -> inFleet.contains(one) || Collections.disjoint(checked, inFleet))
                .map(this::state)
                .collect(Collectors.toSet());
        if (states.contains(State.OUT_OF_SERVICE) || states.contains(State.UNKNOWN)) {
            return new Verdict(Standing.UNHEALTHY, "");
        }
        return states.equals(Set.of(State.INITIAL))
                ? new Verdict(Standing.INITIAL, "its first health checks are running")
                : new Verdict(Standing.HEALTHY, "");
    }
}
