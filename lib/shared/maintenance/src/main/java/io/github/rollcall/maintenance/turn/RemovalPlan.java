package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Balancers.Row;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.tool.RollcallException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The cordon that a removal writes on one host, and the members that it drains there. Planning only reads. */
@NullMarked
record RemovalPlan(InstanceCordons host, Cordon cordon, List<ChangedMember> members) {
    /** Returns the plan before the host's other cordons are considered. */
    static RemovalPlan of(
            InstanceCordons host, String id, Terms terms, List<ChangedMember> members, CordonStore store) {
        Cordon.Origin origin = new Cordon.Origin(store.owner(), store.now(), terms.reason(), terms.task());
        return new RemovalPlan(
                        host,
                        new Cordon(
                                id,
                                terms.kind(),
                                Cordon.State.IN_FORCE,
                                terms.scope(),
                                origin,
                                Optional.empty(),
                                List.of()),
                        List.of())
                .with(members);
    }

    /** Adds members, or replaces those with the same placement. */
    RemovalPlan with(List<ChangedMember> added) {
        Map<Placement, ChangedMember> all = new LinkedHashMap<>();
        Stream.concat(members.stream(), added.stream()).forEach(one -> all.put(one.placement(), one));
        return new RemovalPlan(
                host,
                cordon.with(all.values().stream().map(ChangedMember::removed).toList()),
                List.copyOf(all.values()));
    }

    /** A repeated {@code takeOut} drains first, and only then waits for the earlier one. */
    boolean isRival(Cordon other, CordonStore store) {
        return TakeoverRule.isRival(cordon, other, store.run(other))
                && (cordon.kind() == Cordon.Kind.TEMPORARY || other.state() == Cordon.State.RETURNING);
    }

    /** Returns the plan with the members that the scope covers, and with those that earlier runs have left out. */
    RemovalPlan completed(InstanceCordons now, Call call) {
        RemovalPlan plan = new RemovalPlan(now, inheriting(now, call.store), members);
        plan = plan.with(plan.search(call).stream()
                .filter(row -> cordon.recorded(row.placement()).isEmpty())
                .map(row -> found(row, now))
                .toList());
        Cordon own = plan.cordon();
        List<Removed> recorded = now.cordons().stream()
                .flatMap(other -> other.members().stream()
                        .filter(member -> own.recorded(member.placement()).isPresent()
                                || (own.concerns(member.placement())
                                        && isInherited(own, other, call.store.run(other)))))
                .toList();
        Map<String, Place> places =
                call.recorded(recorded.stream().map(member -> member.placement().balancer()));
        for (Removed member : own.with(recorded).members()) {
            Place place = places.get(member.placement().balancer());
            if (place != null) {
                ChangedMember listed = plan.members().stream()
                        .filter(one -> one.placement().equals(member.placement()))
                        .findFirst()
                        .orElseGet(() ->
                                new ChangedMember(place, member.placement().member(), now, Was.ABSENT, State.ABSENT));
                plan = plan.with(List.of(new ChangedMember(
                        listed.place(), listed.member(), now, listed.owed().orBetter(member.was()), listed.state())));
            }
        }
        return plan;
    }

    /** The records of a running script are copied too, so that whichever cordon ends last has them all. */
    private static boolean isInherited(Cordon own, Cordon other, Run run) {
        return run == Run.RUNNING || TakeoverRule.takesOver(own, other, run);
    }

    /** A block that continues a failed one keeps the whole instance out if that one did. A repeated {@code takeOut} keeps its reason. */
    private Cordon inheriting(InstanceCordons now, CordonStore store) {
        Cordon whole = new Cordon(
                cordon.id(),
                cordon.kind(),
                cordon.state(),
                new Scope.Instance(),
                cordon.origin(),
                cordon.renewed(),
                cordon.members());
        Optional<Cordon> earlier = now.cordons().stream()
                .filter(other -> other.coversInstance() && other.kind() == cordon.kind())
                .filter(other -> TakeoverRule.takesOver(whole, other, store.run(other)))
                .findFirst();
        if (cordon.kind() == Cordon.Kind.TEMPORARY) {
            return earlier.isPresent() ? whole : cordon;
        }
        Cordon.Origin origin = earlier.filter(
                        _ -> cordon.coversInstance() && cordon.origin().reason().isEmpty())
                .map(Cordon::origin)
                .orElse(cordon.origin());
        return new Cordon(
                cordon.id(), cordon.kind(), cordon.state(), cordon.scope(), origin, cordon.renewed(), cordon.members());
    }

    static ChangedMember found(Row row, InstanceCordons host) {
        return new ChangedMember(
                row.place(),
                row.health().member(),
                host,
                Was.ABSENT,
                row.health().state());
    }

    /** Returns the registrations that the scope covers, beyond those of a list. */
    List<Row> search(Call call) {
        return switch (cordon.scope()) {
            case Scope.Instance _ -> call.balancers.search(host.instance(), call.retry());
            case Scope.Members _ -> List.of();
            case Scope.Ports ports ->
                unlessDeleted(call, () -> Balancers.rows(call.balancers.named(ports.balancer()))).stream()
                        .filter(row -> row.health().member().id().equals(ports.id()))
                        .toList();
        };
    }

    /** Returns the registrations that the cordon covers and AWS still lists. */
    List<Row> stillListed(Call call) {
        Map<Placement, Row> rows = new LinkedHashMap<>();
        search(call).forEach(row -> rows.put(row.placement(), row));
        for (ChangedMember one : members) {
            if (!(cordon.scope() instanceof Scope.Instance) && !rows.containsKey(one.placement())) {
                unlessDeleted(
                                call,
                                () -> List.of(new Row(
                                        one.place(), one.place().balancer().health(one.member()))))
                        .forEach(row -> rows.put(one.placement(), row));
            }
        }
        return rows.values().stream()
                .filter(row -> row.health().state() != State.ABSENT)
                .toList();
    }

    private static List<Row> unlessDeleted(Call call, Supplier<List<Row>> read) {
        try {
            return call.retry().get(read);
        } catch (RollcallException e) {
            if (AwsErrors.isNotFound(e)) {
                return List.of();
            }
            throw e;
        }
    }
}
