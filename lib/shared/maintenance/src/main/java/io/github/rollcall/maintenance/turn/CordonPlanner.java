package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.QuicGroups;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.MissedRoll;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which members leave, and when the turn writes its cordon and takes others over. It makes no request.
 *
 * <p>A member is recorded before it is deregistered, and the cordons of earlier runs are deleted only after the drain. A run that is killed
 * between any two requests therefore loses no record.
 */
@NullMarked
final class CordonPlanner {
    private final MoveDraft draft;
    private final RegionSnapshot view;
    private final Terms terms;

    CordonPlanner(MoveDraft draft) {
        this.draft = draft;
        view = draft.view;
        terms = draft.turn.terms();
    }

    /** Writes the cordon, unless another run is in the way or the guard refuses. */
    TurnMove waiting() {
        Set<Placement> given = ours();
        Optional<TurnMove> unread =
                view.ec2Setback().map(draft::retry).or(this::unlessSearched).or(this::unlessListed);
        if (unread.isPresent()) {
            return unread.get();
        }
        Optional<TurnMove> obstacle = draft.turn
                .setback()
                .filter(draft::isFinal)
                .map(draft::retry)
                .or(() -> cannotReturn().map(draft::fail))
                .or(this::awaitRivals)
                .or(() -> new LastMemberGuard(draft).objection(draft.turn.all()).map(this::beforeCordon));
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        if (draft.turn.setback().isEmpty()) {
            draft.turn.hosts().forEach(host -> announce(view.host(host)));
        }
        writeCordons();
        // A response that contradicts the script's list may lag behind that list.
        boolean isContradicted = terms.scope() instanceof Scope.Members && !given.equals(ours());
        Duration untilVisible = isInEc2() || isContradicted ? CordonTimes.BEFORE_DEREGISTRATION : Duration.ZERO;
        return draft.then(new TurnPhase.Cordoned(untilVisible), new Wait("the cordon", "", untilVisible));
    }

    /**
     * Lets the members leave when the cordon is visible. Two runs that check at the same moment would rely on each other, so each checks
     * again now. If the other's cordon has appeared, the younger run deletes its own and starts over.
     */
    TurnMove cordoned(TurnPhase.Cordoned phase) {
        Duration left = phase.untilVisible().minus(draft.age());
        if (left.isPositive()) {
            return draft.waitFor("the cordon", left);
        }
        Optional<TurnMove> unread = draft.unlessOwner().or(this::unlessListed);
        if (unread.isPresent()) {
            return unread.get();
        }
        Optional<LastMemberGuard.Objection> objection = new LastMemberGuard(draft).objection(draft.turn.all());
        if (objection.isPresent()) {
            boolean givesWay = objection.get().hasOlderCordon()
                    || (terms.roll().isPresent() && objection.get().isFinal());
            return givesWay
                    ? draft.enter(new TurnPhase.Deleting(new TurnPhase.Waiting()))
                    : awaitPartner(objection.get());
        }
        if (draft.order instanceof TurnOrder.Hold hold) {
            return draft.waitFor(hold.cause());
        }
        return draft.enter(new TurnPhase.Draining(new TurnPhase.Drain(draft.turn.since(), Map.of())));
    }

    /** A roll does not fail because of one host, but tries the others first. */
    private TurnMove beforeCordon(LastMemberGuard.Objection objection) {
        return terms.roll().isPresent()
                ? draft.waitFor(new Wait(
                        "another member",
                        objection.failure().problem(),
                        MoveDraft.INTERVAL,
                        Optional.of(objection.failure())))
                : awaitPartner(objection);
    }

    TurnMove awaitPartner(LastMemberGuard.Objection objection) {
        return objection.isFinal() || draft.age().compareTo(draft.timeout()) >= 0
                ? draft.fail(objection.failure())
                : draft.waitFor(new Wait(
                        "another member",
                        objection.failure().problem(),
                        MoveDraft.pause(draft.age(), 10, MoveDraft.INTERVAL)));
    }

    /** Takes over the cordons of failed and dead runs, and then starts the work. */
    TurnMove takingOver() {
        Optional<TurnMove> obstacle = draft.unlessOwner()
                .or(() -> draft.turn.setback().filter(draft::isFinal).map(draft::retry));
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        if (draft.order instanceof TurnOrder.Hold hold) {
            return draft.waitFor(hold.cause());
        }
        gather();
        for (String host : draft.turn.hosts()) {
            Cordon own = wanted(host);
            List<Cordon> taken = takenOver(host, own).toList();
            draft.write(
                    host,
                    own.withMissed(Stream.concat(Stream.of(own), taken.stream())
                            .flatMap(cordon -> cordon.missed().stream())
                            .distinct()
                            .sorted(Comparator.comparing(MissedRoll::time))
                            .toList()));
            for (Cordon other : taken) {
                draft.add(TakeoverRule.without(other, own::concerns)
                        .<TurnStep>map(rest -> new TurnStep.Trim(host, rest))
                        .orElseGet(() -> new TurnStep.Delete(host, other.id())));
            }
        }
        terms.roll().ifPresent(_ -> draft.add(TurnStep.Work.RUN_COMMAND));
        return draft.then(
                new TurnPhase.Running(),
                new Wait(terms.roll().isPresent() ? TurnProgress.COMMAND : "", "", MoveDraft.INTERVAL));
    }

    boolean isInEc2() {
        return draft.turn.hosts().stream().map(view::host).anyMatch(CordonStore::isInEc2);
    }

    private Set<Placement> ours() {
        return draft.turn.all().stream()
                .filter(TurnMember::isOurs)
                .map(TurnMember::placement)
                .collect(Collectors.toSet());
    }

    /** Returns the decision unless the region has been searched since the phase began. */
    Optional<TurnMove> unlessSearched() {
        if (!draft.turn.needsSearch() || view.search().isAfter(draft.turn.since())) {
            return Optional.empty();
        }
        return Optional.of(view.search()
                .setback()
                .map(draft::retry)
                .orElseGet(() -> draft.waitFor(view.search().awaited())));
    }

    /** Updates the members, and returns the decision unless all their load balancers have been read. */
    private Optional<TurnMove> unlessListed() {
        gather();
        for (String key : draft.turn.balancers()) {
            if (view.balancer(key).isEmpty()) {
                return Optional.of(draft.waitFor(Wait.NONE));
            }
            if (view.setback(key).isPresent()) {
                return view.setback(key).map(draft::retry);
            }
        }
        return Optional.empty();
    }

    /** Adds the members that the scope covers, and those that earlier runs have left out. */
    void gather() {
        draft.adoptHandedMembers();
        for (String id : draft.turn.hosts()) {
            InstanceCordons host = view.host(id);
            Cordon scope = wanted(id);
            for (RegionSnapshot.Row row : view.rowsOf(host)) {
                if (scope.concerns(row.placement()) && !draft.turn.members().containsKey(row.placement())) {
                    draft.set(TurnMember.of(
                            row.placement(), id, Was.ABSENT, row.health().state()));
                }
            }
            Cordon own = wanted(id);
            for (Cordon other : host.cordons()) {
                // The records of a running script are copied too, so that whichever cordon ends last has them all.
                boolean isInherited =
                        view.run(other) == Run.RUNNING || TakeoverRule.takesOver(own, other, view.run(other));
                other.members().stream()
                        .filter(_ -> !other.id().equals(own.id()))
                        .filter(member -> own.recorded(member.placement()).isPresent()
                                || (isInherited && own.concerns(member.placement())))
                        .forEach(member -> draft.owe(id, member));
            }
        }
        for (TurnMember member : draft.turn.all()) {
            // After a failed request, the member may be out because of this turn.
            if (member.progress() instanceof TurnMember.Untouched
                    && member.setback().isEmpty()) {
                view.health(member.placement()).ifPresent(health -> draft.set(member.seenAs(health.state())));
            }
        }
    }

    void writeCordons() {
        draft.turn.hosts().forEach(host -> draft.write(host, wanted(host)));
    }

    /** Returns the cordon that the turn needs on a host now. */
    Cordon wanted(String host) {
        return draft.withMembers(
                host, Optional.ofNullable(draft.turn.written().get(host)).orElseGet(() -> first(host)));
    }

    /** A block that continues a failed one keeps the whole instance out if that one did. A repeated {@code takeOut} keeps its reason. */
    private Cordon first(String host) {
        Function<Cordon.Origin, Cordon> withOrigin = origin -> new Cordon(
                draft.turn.cordonId(),
                terms.kind(),
                Cordon.State.IN_FORCE,
                terms.scope(),
                origin,
                Optional.empty(),
                List.of());
        Cordon plain = withOrigin.apply(terms.origin());
        Cordon whole = plain.with(new Scope.Instance());
        Optional<Cordon> earlier = takenOver(host, whole)
                .filter(other -> other.coversInstance() && other.kind() == plain.kind())
                .findFirst();
        if (plain.kind() == Kind.TEMPORARY) {
            return earlier.isPresent() ? whole : plain;
        }
        return earlier.filter(
                        _ -> plain.coversInstance() && terms.origin().reason().isEmpty())
                .map(other -> withOrigin.apply(other.origin()))
                .orElse(plain);
    }

    private Stream<Cordon> takenOver(String host, Cordon own) {
        return view.host(host).cordons().stream().filter(other -> TakeoverRule.takesOver(own, other, view.run(other)));
    }

    Stream<Cordon> rivals(String host) {
        Cordon own = wanted(host);
        return view.host(host).cordons().stream().filter(other -> TakeoverRule.isRival(own, other, view.run(other)));
    }

    /** A repeated {@code takeOut} drains first, and only then waits for the earlier one. */
    private Optional<TurnMove> awaitRivals() {
        return awaitRivals((_, other) -> terms.kind() == Kind.TEMPORARY || other.state() == Cordon.State.RETURNING);
    }

    /** Waits until the selected rivals count as dead, and fails as soon as one of them is renewed. */
    Optional<TurnMove> awaitRivals(BiPredicate<Cordon, Cordon> isInTheWay) {
        return draft.turn.hosts().stream()
                .flatMap(host -> OtherRun.among(
                        host,
                        rivals(host)
                                .filter(other -> isInTheWay.test(wanted(host), other))
                                .toList(),
                        view.now().minus(draft.age()))
                        .stream())
                .max(Comparator.comparing(OtherRun::isAlive))
                .map(rival -> rival.isAlive()
                                && !(terms.roll().isPresent()
                                        && draft.turn.written().isEmpty())
                        ? draft.fail(rival.refusal())
                        : draft.waitFor(rival.awaited()));
    }

    /** A list's {@code takeOut} may be meant to retire its members, so it accepts those that cannot be registered again. */
    private Optional<RollcallException> cannotReturn() {
        boolean isExpectedBack =
                terms.undoesDrain() && (terms.kind() == Kind.TEMPORARY || terms.scope() instanceof Scope.Instance);
        return draft.turn.all().stream()
                .filter(_ -> isExpectedBack)
                .flatMap(member -> quicRefusal(view, member).stream())
                .findFirst();
    }

    static Optional<RollcallException> quicRefusal(RegionSnapshot view, TurnMember member) {
        return quicProblem(view, member)
                .map(problem -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        member + " was not taken out, because it could not be put back: " + problem,
                        QuicGroups.REMEDY,
                        null));
    }

    private static Optional<String> quicProblem(RegionSnapshot view, TurnMember member) {
        return view.listed(member.placement().balancer())
                .filter(_ -> member.isOurs())
                .flatMap(listed -> listed.traits().quicProblem());
    }

    private void announce(InstanceCordons host) {
        Cordon own = wanted(host.id());
        for (TurnMember member : draft.turn.on(host.id())) {
            quicProblem(view, member)
                    .ifPresent(problem -> draft.warn(
                            member.placement(),
                            "putBack cannot register this member again: " + problem + "; " + QuicGroups.REMEDY));
            if (!CordonStore.isInEc2(host)) {
                draft.warn(
                        member.placement(),
                        "belongs to no instance of this region, so no cordon records it for other scripts and tools");
            }
        }
        view.strangersOf(host).stream()
                .map(RegionSnapshot.Row::placement)
                .filter(stranger -> own.coversInstance()
                        || draft.turn.on(host.id()).stream()
                                .anyMatch(member -> member.placement().member().equals(stranger.member())))
                .forEach(stranger -> draft.warn(
                        stranger,
                        "has an address of " + host.id()
                                + ", but in another VPC, so it may be another host and stays registered"));
        takenOver(host.id(), own)
                .filter(other -> view.run(other) == Run.ABANDONED
                        && (other.coversInstance() || !other.members().isEmpty()))
                .forEach(other -> draft.info(
                        host.id(), "continuing after an earlier run left it out (" + other.describe() + ")"));
        if (own.members().isEmpty()
                && host.cordons().stream().allMatch(other -> other.members().isEmpty())) {
            draft.info(host.id(), "is in no load balancer of this region, so it is only cordoned");
        }
    }
}
