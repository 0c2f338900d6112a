package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.turn.HeldCordons.Held;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Ends the cordons that a call holds. It marks them as returning, hands each member that another cordon covers to that cordon, and
 * registers the other members. A member stays recorded until its return was observed. Not thread-safe.
 */
@NullMarked
final class MemberReturn {
    private final Call call;
    private final Traffic traffic;
    private final HeldCordons held;
    private final BooleanSupplier isExiting;
    private final Map<String, InstanceCordons> hosts = new LinkedHashMap<>();

    /** Holds the members that return although a cordon of a failed run covers them, because they served before this call. */
    private Set<Placement> restored = Set.of();

    MemberReturn(Call call, Traffic traffic, HeldCordons held, BooleanSupplier isExiting) {
        this.call = call;
        this.traffic = traffic;
        this.held = held;
        this.isExiting = isExiting;
    }

    /**
     * Returns the members of the held cordons, and leaves those cordons without members.
     *
     * @param further members that must return although no held cordon records them
     */
    void run(List<ChangedMember> further) {
        further.forEach(one -> hosts.put(one.host().id(), one.host()));
        call.retry().run(this::markAsReturning);
        var _ = register(further);
    }

    /** Undoes a removal. The load balancer may be empty, so a failure of EC2 does not hold the members up. Returns true if any is back. */
    boolean undo(List<ChangedMember> removed) {
        restored = removed.stream()
                .filter(one -> !ChangedMember.isOut(one.state()))
                .map(ChangedMember::placement)
                .collect(Collectors.toSet());
        held.all().forEach(one -> hosts.put(one.host().id(), one.host()));
        HeldCordons.tryOnce(() -> SingleAttempt.of(() -> {
            markAsReturning();
            return true;
        }));
        return !register(List.of()).isEmpty();
    }

    private void markAsReturning() {
        for (Held one : held.all()) {
            InstanceCordons host = call.store.current(one.host());
            hosts.put(host.id(), host);
            Held now = one.seenIn(host);
            if (host.instance().state().isGone()) {
                held.note(now);
            } else {
                held.save(now, State.RETURNING);
            }
        }
    }

    private List<ChangedMember> register(List<ChangedMember> further) {
        List<ChangedMember> members = members(further);
        if (restored.isEmpty() && members.stream().anyMatch(one -> covering(one).isPresent())) {
            // The other cordon may have just ended, or may be ending at the same moment.
            call.clock.waitFor("the other cordon");
            call.clock.pauseOrFail(TrafficRule.VISIBLE_WITHIN);
            hosts.replaceAll((_, host) -> call.current(host));
            held.all().forEach(one -> held.note(one.seenIn(hostOf(one.host()))));
            members = members(further);
        }
        held.all().forEach(one -> traffic.noteEnding(one.cordon()));
        Map<Held, List<ChangedMember>> covered = new LinkedHashMap<>();
        List<ChangedMember> returning = new ArrayList<>();
        for (ChangedMember one : members) {
            Optional<Cordon> other = covering(one);
            if (other.isPresent()) {
                covered.computeIfAbsent(new Held(one.host(), other.get()), _ -> new ArrayList<>())
                        .add(one);
            } else if (one.isOurs()) {
                var _ = traffic.stateOf(one);
                if (held.all().stream().allMatch(own -> own.cordon().scope() instanceof Cordon.Scope.Members)) {
                    traffic.noteUncoveredPorts(one);
                }
                returning.add(one);
            } else {
                if (!traffic.stateOf(one).isRegistered()) {
                    one.log()
                            .warn("stays out, because it was deregistered or already draining", "member", one.member());
                }
                forget(one.placement());
            }
        }
        List<ChangedMember> registered = traffic.register(returning);
        covered.forEach((other, ofOther) -> handOver(ofOther, other.cordon()));
        traffic.awaitBack(registered, isExiting).forEach(one -> forget(one.placement()));
        returning.stream().filter(traffic::isLost).forEach(one -> forget(one.placement()));
        call.throwFailures();
        held.all().forEach(one -> held.note(new Held(one.host(), one.cordon().with(onlyUnconfirmed(one, returning)))));
        return returning;
    }

    /** A member whose load balancer was deleted is dropped. */
    private static List<Removed> onlyUnconfirmed(Held one, List<ChangedMember> returning) {
        return one.cordon().members().stream()
                .filter(member ->
                        returning.stream().anyMatch(other -> other.placement().equals(member.placement())))
                .toList();
    }

    private List<ChangedMember> members(List<ChangedMember> further) {
        Map<String, Place> places = call.recorded(held.all().stream()
                .flatMap(one -> one.cordon().members().stream())
                .map(member -> member.placement().balancer()));
        Map<Placement, ChangedMember> members = new LinkedHashMap<>();
        further.forEach(one -> members.put(one.placement(), one));
        for (Held one : held.all()) {
            for (Removed member : one.cordon().members()) {
                Place place = places.get(member.placement().balancer());
                ChangedMember known = members.get(member.placement());
                if (place != null) {
                    Was owed = known == null ? member.was() : member.was().orBetter(known.owed());
                    members.put(
                            member.placement(),
                            new ChangedMember(
                                    place,
                                    member.placement().member(),
                                    hostOf(one.host()),
                                    owed,
                                    MemberHealth.State.ABSENT));
                }
            }
        }
        return List.copyOf(members.values());
    }

    private InstanceCordons hostOf(InstanceCordons earlier) {
        return hosts.getOrDefault(earlier.id(), earlier);
    }

    private Optional<Cordon> covering(ChangedMember one) {
        InstanceCordons host = hostOf(one.host());
        return host.cordons().stream()
                .filter(other -> !host.instance().state().isGone() && other.covers(one.placement()))
                .filter(other -> held.all().stream().noneMatch(own -> own.key().equals(new Held(host, other).key())))
                .filter(other -> !restored.contains(one.placement()) || call.store.run(other) != Cordon.Run.ABANDONED)
                .findFirst();
    }

    /** The members are written even if the other cordon seems to have them, so that they stay recorded if it has just been deleted. */
    private void handOver(List<ChangedMember> members, Cordon other) {
        InstanceCordons host = members.getFirst().host();
        List<Removed> recorded = members.stream()
                .filter(one -> one.isOurs()
                        && held.all().stream()
                                .anyMatch(own ->
                                        own.cordon().recorded(one.placement()).isPresent()))
                .map(ChangedMember::removed)
                .toList();
        if (!recorded.isEmpty()) {
            call.retry().run(() -> call.store.addMembers(host, other.id(), recorded));
        }
        for (ChangedMember one : members) {
            one.log()
                    .warn(
                            "stays out, because it is " + other.describe() + "; "
                                    + PutBackAdvice.putBack(host, one.placement()),
                            "member",
                            one.member());
            forget(one.placement());
        }
    }

    private void forget(Placement placement) {
        for (Held one : held.all()) {
            List<Removed> rest = one.cordon().members().stream()
                    .filter(member -> !member.placement().equals(placement))
                    .toList();
            held.note(new Held(one.host(), one.cordon().with(rest)));
        }
    }

    /** Deletes the cordons whose members are all back, and marks the others as abandoned. */
    void deleteCordons() {
        for (Held one : held.all()) {
            if (one.cordon().members().isEmpty()) {
                call.retry().run(() -> held.delete(one));
            }
        }
        held.abandon(_ -> "is not confirmed to be back");
    }
}
