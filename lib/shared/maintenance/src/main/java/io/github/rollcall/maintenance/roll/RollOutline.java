package io.github.rollcall.maintenance.roll;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.turn.DrainPlanner;
import io.github.rollcall.maintenance.turn.LastMemberGuard;
import io.github.rollcall.maintenance.turn.OtherRun;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.ReturnPlanner;
import io.github.rollcall.maintenance.turn.TurnMember;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What a roll will do if nothing else changes. It is the planner's first decision, and {@code --dry-run} prints it.
 *
 * @param turns the selected hosts that get a turn, in their order
 * @param parallel the number of turns at once after the first
 * @param outages the load balancers that {@code --accept-outage} exempts from the guard
 * @param drainTime how long the drains alone take, if every deregistration delay is known
 * @param refusals why the roll must not start
 */
@NullMarked
public record RollOutline(
        List<FleetHost> turns,
        List<FleetHost> skipped,
        int parallel,
        Set<String> outages,
        Optional<Duration> drainTime,
        List<String> warnings,
        List<RollcallException> refusals) {
    /** The turns, and the load balancers in which the guard would refuse a host even after all earlier hosts had returned. */
    private record Order(List<FleetHost> turns, Map<String, RollcallException> lastMembers) {}

    /** Decides whether a roll can succeed. It is a pure function. */
    static RollOutline of(RollTerms terms, FleetView fleet, List<FleetHost> hosts, Optional<OtherRun> otherRoll) {
        RegionSnapshot view = fleet.region();
        List<FleetHost> selected = hosts.stream().filter(terms::selects).toList();
        Order order = order(
                view,
                selected.stream()
                        .filter(host -> host.standing().needsTurn())
                        .sorted(Comparator.comparing(
                                host -> fleet.jobs().containsKey(host.host().id())))
                        .toList());
        List<FleetHost> turns = order.turns();
        List<RollcallException> refusals =
                new ArrayList<>(otherRoll.map(OtherRun::refusal).stream().toList());
        if (hosts.isEmpty()) {
            refusals.add(new RollcallException(
                    ExitCode.CONFIG, terms.fleet() + " has no members" + otherPorts(terms, view)));
        }
        List<String> warnings = new ArrayList<>();
        checkNames(terms, hosts, warnings, refusals);
        turns.stream()
                .flatMap(host -> unchecked(terms, host).stream())
                .findFirst()
                .ifPresent(refusals::add);
        turns.stream()
                .flatMap(host -> host.members().stream())
                .flatMap(member -> DrainPlanner.cannotReturn(view, member).stream())
                .findFirst()
                .ifPresent(refusals::add);
        longDrain(terms, view, turns).ifPresent(warnings::add);
        Map<String, RollcallException> lastMembers = order.lastMembers();
        boolean acceptsOutage = terms.has(RollTerms.Flag.ACCEPT_OUTAGE);
        if (!acceptsOutage) {
            lastMembers.forEach((balancer, refusal) -> refusals.add(withRemedy(terms, turns, balancer, refusal)));
        }
        int parallel = terms.parallelism().of(turns.size());
        return new RollOutline(
                turns,
                selected.stream().filter(host -> !host.standing().needsTurn()).toList(),
                parallel,
                acceptsOutage ? lastMembers.keySet() : Set.of(),
                drainTime(terms, view, turns, parallel),
                warnings,
                refusals);
    }

    private static String otherPorts(RollTerms terms, RegionSnapshot view) {
        String ports = view.listed(terms.key()).stream()
                .flatMap(listed -> listed.rows().keySet().stream())
                .flatMap(member -> Stream.ofNullable(member.port()))
                .distinct()
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        return ports.isEmpty() ? "" : "; the members of " + terms.key() + " have the ports " + ports;
    }

    /** A host in {@code --except} can have left since an earlier roll printed that option. Any other name is a mistake. */
    private static void checkNames(
            RollTerms terms, List<FleetHost> hosts, List<String> warnings, List<RollcallException> refusals) {
        Predicate<String> isUnknown = name -> !hosts.isEmpty() && hosts.stream().noneMatch(host -> host.isNamed(name));
        boolean hasAddresses = hosts.stream().map(FleetHost::id).anyMatch(RegionSnapshot::isAddress);
        BiFunction<String, String, String> problem =
                (option, name) -> option + " names " + name + ", which is not a host of " + terms.fleet();
        terms.only().stream()
                .filter(isUnknown)
                .forEach(name -> refusals.add(new RollcallException(ExitCode.CONFIG, problem.apply("--only", name))));
        terms.except().stream().filter(isUnknown).forEach(name -> {
            if (RegionSnapshot.isAddress(name) && !hasAddresses) {
                refusals.add(new RollcallException(ExitCode.CONFIG, problem.apply("--except", name)));
            } else {
                warnings.add(problem.apply("--except", name));
            }
        });
    }

    /** Returns the refusal for a host whose health nothing could prove. A host that stays out needs no proof. */
    static Optional<RollcallException> unchecked(RollTerms terms, FleetHost host) {
        return Optional.of(host)
                .filter(_ -> !host.isChecked() && !terms.has(RollTerms.Flag.READY))
                .filter(_ -> host.standing() != FleetHost.Standing.NAMED_WHILE_OUT
                        && host.standing() != FleetHost.Standing.BUSY)
                .map(_ -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        "no load balancer checks the health of " + host.id()
                                + ", so the roll cannot tell when it works again",
                        "add --ready with a shell line that tests it",
                        null));
    }

    /** A last member waits for the hosts whose return can relieve it, as it does during the roll. */
    private static Order order(RegionSnapshot view, List<FleetHost> preferred) {
        Map<String, RollcallException> refusals = new TreeMap<>();
        Set<Placement> returned = new HashSet<>();
        List<FleetHost> remaining = new ArrayList<>(preferred);
        List<FleetHost> turns = new ArrayList<>();
        while (!remaining.isEmpty()) {
            FleetHost host = remaining.stream()
                    .filter(one -> refusals.keySet()
                            .containsAll(LastMemberGuard.refusals(view, one.members(), returned)
                                    .keySet()))
                    .findFirst()
                    .orElse(remaining.getFirst());
            remaining.remove(host);
            turns.add(host);
            LastMemberGuard.refusals(view, host.members(), returned).forEach(refusals::putIfAbsent);
            host.members().stream()
                    .filter(member ->
                            member.was() != Was.ABSENT && host.standing() != FleetHost.Standing.NAMED_WHILE_OUT)
                    .map(TurnMember::placement)
                    .filter(placement -> view.health(placement)
                            .filter(ReturnPlanner::isChecked)
                            .isPresent())
                    .forEach(returned::add);
        }
        return new Order(turns, refusals);
    }

    private static RollcallException withRemedy(
            RollTerms terms, List<FleetHost> turns, String balancer, RollcallException refusal) {
        boolean isAnother = terms.isBalancer()
                && !balancer.equals(terms.key())
                && turns.stream().anyMatch(host -> host.scope() instanceof Scope.Instance);
        String keepOthers =
                "if the command does not disturb the service of " + balancer + ", add --keep-others; otherwise ";
        return RollcallException.withRemedy(
                refusal.exit(),
                refusal.problem() + "; nothing was changed",
                (isAnother ? keepOthers : "") + refusal.remedy(),
                null);
    }

    /** This is no refusal, because the drain of a classic load balancer or of an unhealthy member can end early. */
    private static Optional<String> longDrain(RollTerms terms, RegionSnapshot view, List<FleetHost> turns) {
        return turns.stream()
                .flatMap(host -> host.members().stream())
                .flatMap(member -> DrainPlanner.expectedTime(view, member.placement(), terms.drain())
                        .filter(time -> time.compareTo(terms.timeout()) >= 0)
                        .map(time -> "a drain of " + member.placement().balancer() + " takes " + Durations.format(time)
                                + ", so it can time out; raise --timeout")
                        .stream())
                .findFirst();
    }

    private static Optional<Duration> drainTime(
            RollTerms terms, RegionSnapshot view, List<FleetHost> turns, int parallel) {
        PriorityQueue<Duration> ends = new PriorityQueue<>();
        for (FleetHost host : turns) {
            List<Optional<Duration>> times = host.members().stream()
                    .filter(member -> member.seen() != Was.ABSENT)
                    .map(member -> DrainPlanner.expectedTime(view, member.placement(), terms.drain()))
                    .toList();
            if (times.contains(Optional.<Duration>empty())) {
                return Optional.empty();
            }
            Duration time = times.stream()
                    .flatMap(Optional::stream)
                    .max(Comparator.naturalOrder())
                    .orElse(Duration.ZERO);
            if (ends.isEmpty()) {
                // The first host has its turn alone.
                ends.addAll(Collections.nCopies(parallel, time));
            } else {
                ends.add(ends.remove().plus(time));
            }
        }
        return ends.stream().max(Comparator.naturalOrder());
    }
}
