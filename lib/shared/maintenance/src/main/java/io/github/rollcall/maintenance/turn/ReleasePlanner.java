package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.MissedRoll;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnPhase.Whereabouts;
import io.github.rollcall.tool.RollcallException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which cordons {@code put-back} ends. On each host, it moves their members into one returning cordon before it deletes the
 * others, so that every member is recorded at every moment. It makes no request.
 */
@NullMarked
final class ReleasePlanner {
    private final MoveDraft draft;
    private final RegionSnapshot view;
    private final boolean isWhole;

    ReleasePlanner(MoveDraft draft) {
        this.draft = draft;
        view = draft.view;
        isWhole = draft.turn.terms().scope() instanceof Scope.Instance;
    }

    /** If a running script has cordoned an instance, the other cordons end, and the turn then fails. */
    TurnMove releasing() {
        boolean needsEc2 = draft.turn.hosts().stream()
                .map(view::host)
                .anyMatch(host -> !host.cordons().isEmpty());
        Optional<Setback> setback = view.ec2Setback()
                .filter(_ -> needsEc2)
                .or(() -> draft.turn.setback().filter(draft::isFinal));
        if (setback.isPresent()) {
            return draft.retry(setback.get());
        }
        List<InstanceCordons> hosts =
                draft.turn.hosts().stream().map(view::host).toList();
        Optional<OtherRun> running = hosts.stream()
                .flatMap(host ->
                        OtherRun.among(host.id(), running(host), view.now().minus(draft.age())).stream())
                .max(Comparator.comparing(OtherRun::isAlive));
        if (running.isPresent() && !running.get().isAlive()) {
            return draft.waitFor(running.get().awaited());
        }
        Optional<RollcallException> refusal = running.filter(_ -> !isWhole)
                .map(OtherRun::refusal)
                .or(() -> hosts.stream()
                        .flatMap(host -> missedRoll(host).stream())
                        .findFirst());
        if (refusal.isPresent()) {
            return draft.fail(refusal.get());
        }
        hosts.forEach(this::release);
        TurnPhase.Ended end = running.<TurnPhase.Ended>map(
                        other -> new TurnPhase.Failed(other.refusal(), Whereabouts.OUT))
                .orElseGet(TurnPhase.Done::new);
        TurnPhase next = new TurnPhase.Returning(false, end);
        return draft.hasSteps() ? draft.then(next, Wait.NONE) : draft.enter(next);
    }

    /** A list ends only the cordons of listed members. A cordon of the whole instance stays. */
    private Stream<Cordon> selected(InstanceCordons host) {
        return host.cordons().stream()
                .filter(cordon -> isWhole
                        || (!cordon.coversInstance()
                                && draft.turn.on(host.id()).stream()
                                        .map(TurnMember::placement)
                                        .anyMatch(cordon::concerns)));
    }

    private boolean isOfTurn(InstanceCordons host, Cordon cordon) {
        return Optional.ofNullable(draft.turn.written().get(host.id()))
                .filter(own -> own.id().equals(cordon.id()))
                .isPresent();
    }

    private List<Cordon> running(InstanceCordons host) {
        return selected(host)
                .filter(cordon ->
                        view.run(cordon) == Run.RUNNING && !TakeoverRule.isMark(cordon) && !isOfTurn(host, cordon))
                .toList();
    }

    private List<Cordon> ending(InstanceCordons host) {
        return selected(host)
                .filter(cordon -> view.run(cordon) != Run.RUNNING && !isOfTurn(host, cordon))
                .toList();
    }

    private Optional<RollcallException> missedRoll(InstanceCordons host) {
        Map<String, String> byFleet = new TreeMap<>();
        ending(host).stream()
                .flatMap(cordon -> cordon.missed().stream())
                .sorted(Comparator.comparing(MissedRoll::time))
                .forEach(roll -> byFleet.put(
                        roll.fleet(),
                        roll.describe() + ", so it may have an old release; to give it the release, run 'rollcall roll "
                                + roll.fleet() + " --only " + host.id() + " -- COMMAND'"));
        Optional<String> problem = byFleet.values().stream().reduce((one, other) -> one + "; it also " + other);
        if (draft.turn.terms().purpose().equals(new Terms.PutBack(Terms.OnMissedRoll.WARN))) {
            problem.ifPresent(text -> draft.warn(host.id(), text));
            return Optional.empty();
        }
        return problem.map(text -> MoveDraft.temporary(host.id() + " stays out, because it " + text
                + " first; if it does not need that, add --accept-missed-roll"));
    }

    private void release(InstanceCordons host) {
        List<Cordon> ending = ending(host);
        Optional<Cordon> written = Optional.ofNullable(draft.turn.written().get(host.id()));
        if (ending.isEmpty() && written.isEmpty()) {
            return;
        }
        Predicate<Placement> isReleased =
                placement -> isWhole || draft.turn.members().containsKey(placement);
        List<Removed> released = Stream.concat(written.stream(), ending.stream())
                .flatMap(cordon -> cordon.members().stream())
                .filter(member -> isReleased.test(member.placement()))
                .toList();
        released.forEach(member -> draft.owe(host.id(), member));
        // Reusing a cordon needs no room for more tags.
        Cordon own = written.or(() -> ending.stream()
                        .filter(cordon ->
                                TakeoverRule.without(cordon, isReleased).isEmpty())
                        .findFirst())
                .orElseGet(() -> new Cordon(
                        draft.turn.cordonId(),
                        ending.getFirst().kind(),
                        Cordon.State.RETURNING,
                        new Scope.Members(),
                        ending.getFirst().origin(),
                        Optional.empty(),
                        List.of()));
        draft.write(
                host.id(),
                own.with(released)
                        .with(Cordon.State.RETURNING, Optional.empty())
                        .withMissed(List.of()));
        for (Cordon other : ending) {
            if (isWhole && written.isEmpty()) {
                draft.info(host.id(), "ending its cordon (" + other.describe() + ")");
            }
            if (!other.id().equals(own.id())) {
                draft.add(TakeoverRule.without(other, isReleased)
                        .<TurnStep>map(rest -> new TurnStep.Trim(host.id(), rest))
                        .orElseGet(() -> new TurnStep.Delete(host.id(), other.id())));
            }
        }
    }
}
