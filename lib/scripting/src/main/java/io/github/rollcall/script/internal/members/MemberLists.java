package io.github.rollcall.script.internal.members;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.maintenance.balancer.Balancers.Row;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.script.Registration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Combines what a load balancer lists with the members that cordons have recorded. It only reads. Thread-safe. */
@NullMarked
final class MemberLists {
    /** Why a member is out, in the order of a listing. */
    enum Standing {
        /** A run has failed or died, and the next block takes its cordon over. */
        RESUMABLE,
        /** A run has failed or died, and the member stays out until it is put back. */
        LEFT_OUT,
        /** Somebody keeps it out, or a script is working on it. */
        CORDONED,
        /** No cordon concerns it, but a failed run has left its instance out elsewhere. */
        OF_LEFT_OUT_INSTANCE,
        FREE
    }

    /** A member with what its cordons say about it. */
    record Entry(Registration member, Standing standing) {
        boolean isLeftOut() {
            return standing == Standing.RESUMABLE || standing == Standing.LEFT_OUT;
        }
    }

    private final CordonStore store;

    MemberLists(CordonStore store) {
        this.store = store;
    }

    /** Returns the members of a load balancer. Those that a finished script has passed to {@code takeOut} are omitted after their drain. */
    List<Entry> of(Place place, List<Row> rows, RegionCordons cordons) {
        Map<Placement, Entry> entries = new LinkedHashMap<>();
        for (Row row : rows) {
            entries.put(
                    row.placement(),
                    cordons.owning(
                                    row.health().member().id(),
                                    place.vpc().filter(_ -> !row.health().isOutsideVpc()))
                            .findFirst()
                            .map(host -> entry(registration(row), row.placement(), host))
                            .orElseGet(() -> new Entry(registration(row), Standing.FREE)));
        }
        for (InstanceCordons host : cordons.instances()) {
            recorded(host, cordon -> !isRetirement(cordon))
                    .filter(one -> one.balancer().equals(place.key()) && place.selects(one.member()))
                    .forEach(one -> entries.putIfAbsent(one, entry(absent(place.name(), one), one, host)));
        }
        return entries.values().stream()
                .sorted(Comparator.comparing(Entry::standing))
                .toList();
    }

    /** Returns the registrations that a search for a host has found, and all members that its cordons have recorded. */
    List<Entry> of(InstanceCordons host, List<Row> rows) {
        Map<Placement, Registration> members = new LinkedHashMap<>();
        rows.forEach(row -> members.put(row.placement(), registration(row)));
        recorded(host, _ -> true).forEach(one -> members.putIfAbsent(one, absent(one.balancer(), one)));
        return members.entrySet().stream()
                .map(one -> entry(one.getValue(), one.getKey(), host))
                .toList();
    }

    /** Returns the members of a host that a failed or dead run has left out. */
    Stream<Placement> leftOut(InstanceCordons host, Predicate<Cordon> isWanted) {
        return recorded(host, isWanted.and(cordon -> store.run(cordon) == Run.ABANDONED));
    }

    private static boolean isMeantToReturn(Cordon cordon) {
        return cordon.kind() == Cordon.Kind.TEMPORARY || cordon.state() == Cordon.State.RETURNING;
    }

    private boolean isRetirement(Cordon cordon) {
        return !cordon.coversInstance() && cordon.run(store.now()) == Run.FINISHED;
    }

    private static Stream<Placement> recorded(InstanceCordons host, Predicate<Cordon> isWanted) {
        return host.cordons().stream()
                .filter(isWanted)
                .flatMap(cordon -> cordon.members().stream())
                .filter(member -> member.was() != Cordon.Was.ABSENT)
                .map(Cordon.Removed::placement)
                .distinct();
    }

    private static Registration registration(Row row) {
        MemberHealth health = row.health();
        return new Registration(
                row.place().name(), health.member().id(), health.member().port(), health.state(), health.words());
    }

    private static Registration absent(String balancer, Placement placement) {
        return new Registration(
                balancer, placement.member().id(), placement.member().port(), State.ABSENT, "");
    }

    private Entry entry(Registration member, Placement placement, InstanceCordons host) {
        List<Cordon> cordons = host.cordons().stream()
                .filter(cordon ->
                        cordon.covers(placement) || (cordon.recorded(placement).isPresent() && !member.isHealthy()))
                .toList();
        boolean isOutElsewhere = leftOut(host, MemberLists::isMeantToReturn).anyMatch(one -> !one.equals(placement));
        return cordons.isEmpty() && isOutElsewhere
                ? new Entry(member, Standing.OF_LEFT_OUT_INSTANCE)
                : entry(member, cordons);
    }

    private Entry entry(Registration member, List<Cordon> cordons) {
        if (cordons.isEmpty()) {
            return new Entry(member, Standing.FREE);
        }
        List<Cordon> abandoned = cordons.stream()
                .filter(cordon -> store.run(cordon) == Run.ABANDONED)
                .toList();
        boolean isResumable =
                abandoned.size() == cordons.size() && cordons.stream().allMatch(MemberLists::isMeantToReturn);
        String reason = Stream.concat(
                        Stream.of(member.reason()), cordons.stream().map(Cordon::describe))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; ", "", abandoned.isEmpty() ? "" : "; left out by a script that failed"));
        Standing leftOut = isResumable ? Standing.RESUMABLE : Standing.LEFT_OUT;
        return new Entry(
                new Registration(member.balancer(), member.id(), member.port(), member.state(), reason),
                abandoned.isEmpty() ? Standing.CORDONED : leftOut);
    }
}
