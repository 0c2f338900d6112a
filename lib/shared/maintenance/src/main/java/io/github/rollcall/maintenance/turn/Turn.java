package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.tool.RollcallException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The time for which some members are out, from the cordon to their return. It holds intentions and what the run has done. Immutable.
 *
 * @param name distinguishes the turns of a run, and is shown in its progress
 * @param hosts usually one host; a list of members or {@code take-out} can have several, which leave together
 * @param written the cordon that was last sent to EC2, by its host
 * @param otherPorts the ports that kept serving, which cannot stand for a member that returns on a new port
 * @param since the time at which the phase began
 * @param setback is present if the last write of a cordon has failed
 */
@NullMarked
public record Turn(
        String name,
        String cordonId,
        Terms terms,
        List<String> hosts,
        Map<Placement, TurnMember> members,
        Map<String, Cordon> written,
        Set<Placement> otherPorts,
        TurnPhase phase,
        long since,
        Optional<Setback> setback) {
    /** Returns a turn that has done nothing yet. */
    public static Turn of(
            String name, String cordonId, Terms terms, List<String> hosts, List<TurnMember> members, long now) {
        TurnPhase first =
                terms.purpose() instanceof Terms.PutBack ? new TurnPhase.Releasing() : new TurnPhase.Waiting();
        Map<Placement, TurnMember> byPlacement = new LinkedHashMap<>();
        members.forEach(member -> byPlacement.merge(member.placement(), member, (one, same) -> same.owing(one.was())));
        return new Turn(name, cordonId, terms, hosts, byPlacement, Map.of(), Set.of(), first, now, Optional.empty());
    }

    public List<TurnMember> all() {
        return List.copyOf(members.values());
    }

    List<TurnMember> on(String host) {
        return members.values().stream()
                .filter(member -> member.host().equals(host))
                .toList();
    }

    /** Returns the load balancers in which the turn has members, or can get some. */
    Set<String> balancers() {
        Set<String> keys = new TreeSet<>();
        members.keySet().forEach(placement -> keys.add(placement.balancer()));
        if (terms.scope() instanceof Scope.Ports ports) {
            keys.add(ports.balancer());
        }
        return keys;
    }

    /** Returns true if the region must be searched for the hosts. A roll has searched it before it creates a turn. */
    boolean needsSearch() {
        boolean isWhole = terms.scope() instanceof Scope.Instance
                || written.values().stream().anyMatch(own -> own.scope() instanceof Scope.Instance);
        return isWhole
                && (phase instanceof TurnPhase.Drained
                        || (phase instanceof TurnPhase.Waiting && terms.roll().isEmpty()));
    }

    /** Returns true if the verdict applies to one of the turn's cordons. */
    public boolean holds(RegionSnapshot view, CordonHold verdict) {
        return written.entrySet().stream()
                .anyMatch(own -> view.hold(own.getKey(), own.getValue().id()) == verdict);
    }

    /** Returns true if the members are returning although the command has not run. */
    public boolean isUndone() {
        return phase instanceof TurnPhase.Returning returning && returning.isUndo();
    }

    /** Returns why the turn will not succeed, as soon as that is certain. */
    public Optional<RollcallException> failure() {
        return Optional.ofNullable(
                switch (phase) {
                    case TurnPhase.Failing failing -> failing.error();
                    case TurnPhase.Failed failed -> failed.error();
                    case TurnPhase.Returning(boolean _, TurnPhase.Failed failed) -> failed.error();
                    case TurnPhase.Deleting(TurnPhase.Failed failed) -> failed.error();
                    case TurnPhase _ -> null;
                });
    }

    Turn enter(TurnPhase next, long now) {
        return new Turn(name, cordonId, terms, hosts, members, written, otherPorts, next, now, setback);
    }

    /** Returns the turn after its command, its block or {@code --ready} has ended. */
    Turn afterWork(Optional<RollcallException> failure, long now) {
        TurnPhase success = phase instanceof TurnPhase.Starting
                ? new TurnPhase.Returning(false, new TurnPhase.Done())
                : new TurnPhase.Ran();
        return enter(failure.<TurnPhase>map(TurnPhase.Failing::new).orElse(success), now);
    }

    Turn with(TurnMember member) {
        Map<Placement, TurnMember> changed = new LinkedHashMap<>(members);
        changed.put(member.placement(), member);
        return new Turn(name, cordonId, terms, hosts, changed, written, otherPorts, phase, since, setback);
    }

    Turn with(Optional<Setback> changed) {
        return new Turn(name, cordonId, terms, hosts, members, written, otherPorts, phase, since, changed);
    }

    Turn withOtherPort(Placement port) {
        Set<Placement> more = new HashSet<>(otherPorts);
        more.add(port);
        return new Turn(name, cordonId, terms, hosts, members, written, more, phase, since, setback);
    }

    Turn withCordon(String host, Optional<Cordon> cordon) {
        Map<String, Cordon> changed = new LinkedHashMap<>(written);
        cordon.ifPresentOrElse(own -> changed.put(host, own), () -> changed.remove(host));
        return new Turn(name, cordonId, terms, hosts, members, changed, otherPorts, phase, since, setback);
    }

    Turn without(String host) {
        Map<Placement, TurnMember> rest = new LinkedHashMap<>(members);
        rest.values().removeIf(member -> member.host().equals(host));
        List<String> others =
                hosts.stream().filter(other -> !other.equals(host)).toList();
        return new Turn(name, cordonId, terms, others, rest, written, otherPorts, phase, since, setback)
                .withCordon(host, Optional.empty());
    }
}
