package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.turn.TurnMember.Effect;
import io.github.rollcall.maintenance.turn.TurnMember.Registered;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnPhase.Whereabouts;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how members return. It marks the turn's cordons as returning, hands each member that another cordon covers to that cordon, and
 * registers the other members. A member stays recorded until its return was observed. It makes no request.
 */
@NullMarked
public final class ReturnPlanner {
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

    private final MoveDraft draft;
    private final RegionSnapshot view;
    private final TurnPhase.Returning phase;
    private final List<Wait> waits = new ArrayList<>();
    private final List<RollcallException> problems = new ArrayList<>();

    /** Holds the members that somebody else has removed again, which no later run may register. */
    private final List<TurnMember> removedAgain = new ArrayList<>();

    ReturnPlanner(MoveDraft draft, TurnPhase.Returning phase) {
        this.draft = draft;
        this.phase = phase;
        view = draft.view;
    }

    /** Returns true if a load balancer runs health checks for a member, or will when it is registered. */
    public static boolean isChecked(MemberHealth health) {
        return health.state() != State.UNUSED && (health.state() != State.UNKNOWN || health.isTemporarilyUnknown());
    }

    TurnMove plan() {
        // The load balancer may be empty, so a failure of EC2 does not hold an undo up.
        boolean ignoresEc2 = phase.isUndo() && view.ec2Setback().isPresent();
        if (draft.holds(CordonHold.DOUBTFUL) && !ignoresEc2) {
            return draft.awaitOwnership();
        }
        draft.adoptHandedMembers();
        Optional<TurnMove> unmarked = ignoresEc2 ? Optional.empty() : markAsReturning();
        if (unmarked.isPresent()) {
            return unmarked.get();
        }
        draft.turn.all().stream().filter(member -> !member.isSettled()).forEach(this::follow);
        if (waits.isEmpty() && problems.isEmpty() && !phase.isUndo()) {
            draft.turn.terms().roll().ifPresent(this::requireHealth);
        }
        if (!waits.isEmpty()) {
            Wait shown = waits.stream()
                    .filter(wait -> !wait.subject().isEmpty())
                    .findFirst()
                    .orElse(Wait.NONE);
            return draft.waitFor(new Wait(
                    shown.subject(),
                    shown.detail(),
                    Collections.min(waits.stream().map(Wait::pause).toList())));
        }
        return problems.isEmpty() ? finish() : giveUp();
    }

    private Optional<TurnMove> markAsReturning() {
        Map<String, Cordon> unmarked = new LinkedHashMap<>();
        boolean isUnsure = draft.turn.setback().isPresent()
                && draft.turn.all().stream()
                        .noneMatch(member -> member.isSettled() || member.progress() instanceof Registered);
        draft.turn.written().forEach((host, own) -> {
            if ((own.state() != Cordon.State.RETURNING || isUnsure) && !isGone(host)) {
                unmarked.put(host, draft.withMembers(host, own).with(Cordon.State.RETURNING, Optional.empty()));
            }
        });
        if (phase.isUndo()) {
            unmarked.forEach((host, own) -> draft.add(new TurnStep.TryWrite(host, own)));
        } else if (!unmarked.isEmpty()) {
            Optional<Setback> setback =
                    view.ec2Setback().or(() -> draft.turn.setback().filter(draft::isFinal));
            if (setback.isPresent()) {
                return setback.map(draft::retry);
            }
            unmarked.forEach((host, own) -> draft.add(new TurnStep.Write(host, own)));
            draft.turn = draft.turn.enter(phase, view.at());
        }
        return Optional.empty();
    }

    private boolean isGone(String host) {
        return view.host(host).instance().state().isGone();
    }

    private void follow(TurnMember member) {
        Optional<BalancerView> balancer = view.balancer(member.placement().balancer());
        if (isGone(member.host())) {
            // AWS would accept the addresses of a terminated instance.
            if (member.isOurs()) {
                problems.add(MoveDraft.temporary(
                        member + " cannot return to service, because EC2 reports the instance as terminated"));
            }
        } else if (balancer.isEmpty()) {
            waits.add(Wait.NONE);
        } else if (balancer.get() instanceof BalancerView.Missing) {
            draft.warn(
                    member.placement().balancer(),
                    "no longer exists, so the member that was left out of it is ignored");
            draft.set(member.with(new TurnMember.Dropped()));
        } else if (member.setback().filter(draft::isFinal).isPresent()) {
            problems.add(MoveDraft.because(
                    member + " was not registered", member.setback().orElseThrow()));
        } else if (member.progress() instanceof Registered last) {
            view.setback(member.placement().balancer())
                    .ifPresentOrElse(
                            setback -> retry(setback, member + " is not known to be " + goal(member)),
                            () -> judge(
                                    member,
                                    last,
                                    view.listed(member.placement().balancer()).orElseThrow()));
        } else {
            covering(member).ifPresentOrElse(other -> handOver(member, other), () -> register(member));
        }
    }

    private void retry(Setback setback, String problem) {
        if (draft.isFinal(setback) || isInAHurry()) {
            problems.add(MoveDraft.because(problem, setback));
        } else {
            waits.add(MoveDraft.retrying(setback));
        }
    }

    /** After a signal, a member only has to be registered. An undo still waits for the health unless the process is exiting. */
    private boolean isInAHurry() {
        return view.signal() == RegionSnapshot.Signal.EXITING || (draft.isSignalled() && !phase.isUndo());
    }

    private static String goal(TurnMember member) {
        return member.was() == Was.HEALTHY ? "in service" : "listed";
    }

    /** An undo returns a member that served before this turn, even if the cordon of a failed run covers it. */
    private Optional<Cordon> covering(TurnMember member) {
        Optional<String> own =
                Optional.ofNullable(draft.turn.written().get(member.host())).map(Cordon::id);
        return view.host(member.host()).cordons().stream()
                .filter(other -> other.covers(member.placement()) && !own.equals(Optional.of(other.id())))
                .filter(other -> !isRestored(member) || view.run(other) != Run.ABANDONED)
                .findFirst();
    }

    private boolean isRestored(TurnMember member) {
        return phase.isUndo() && member.seen() != Was.ABSENT;
    }

    /** The member is written even if the other cordon seems to have it, so that it stays recorded if that cordon has just been deleted. */
    private void handOver(TurnMember member, Cordon other) {
        // The other cordon may have just ended, or may be ending at the same moment.
        Duration left = CordonTimes.READ_LAG.minus(draft.age());
        if (left.isPositive()) {
            waits.add(new Wait("the other cordon", other.describe(), left));
            return;
        }
        Optional<Setback> setback = draft.turn.setback();
        if (setback.filter(failed -> phase.isUndo() || draft.isFinal(failed)).isPresent()) {
            problems.add(MoveDraft.because(member + " was not handed to the other cordon", setback.orElseThrow()));
            return;
        }
        if (setback.isEmpty()) {
            draft.warn(
                    member.placement(),
                    "stays out, because it is " + other.describe() + "; "
                            + PutBackAdvice.putBack(view.host(member.host()), member.placement()));
        }
        boolean isRecorded = Optional.ofNullable(draft.turn.written().get(member.host()))
                .flatMap(own -> own.recorded(member.placement()))
                .isPresent();
        if (member.isOurs() && isRecorded) {
            draft.add(new TurnStep.HandOver(member.host(), other.id(), member.removed()));
            waits.add(Wait.NONE);
        } else {
            draft.set(member.with(new TurnMember.Dropped()));
        }
    }

    /** The registration does not wait for a read that has failed. */
    private void register(TurnMember member) {
        Optional<MemberHealth> health = view.health(member.placement());
        if (!member.isOurs()) {
            if (health.filter(MemberHealth::isRegistered).isEmpty()) {
                draft.warn(member.placement(), "stays out, because it was deregistered or already draining");
            }
            draft.set(member.with(new TurnMember.Dropped()));
            return;
        }
        // If this run has not seen the removal, any port that no cordon covers may have served all along.
        if (member.progress() instanceof TurnMember.Untouched
                && member.setback().isEmpty()
                && draft.turn.written().values().stream().allMatch(own -> own.scope() instanceof Scope.Members)) {
            samePlace(member).forEach(row -> draft.turn = draft.turn.withOtherPort(row));
            if (health.isEmpty()) {
                draft.turn = draft.turn.withOtherPort(anyPort(member));
            }
        }
        // A lagging response can show any other state during a drain.
        boolean isPastItsDrain = health.filter(row -> row.state() == State.ABSENT || row.state() == State.INITIAL)
                        .isPresent()
                && !(member.progress() instanceof TurnMember.Deregistered last
                        && last.sighting() == TurnMember.Sighting.NOTHING
                        && view.since(last.at()).compareTo(TrafficRule.VISIBLE_WITHIN) < 0);
        draft.add(new TurnStep.Register(member.placement(), isPastItsDrain ? Effect.PENDING : Effect.MAY_BE_IGNORED));
        waits.add(new Wait("the health checks", "", MoveDraft.RETRY.dividedBy(2)));
    }

    /** Stands for ports that could not be read. */
    private static Placement anyPort(TurnMember member) {
        return new Placement(
                member.placement().balancer(),
                new Member(member.placement().member().id(), null));
    }

    private Stream<Placement> samePlace(TurnMember member) {
        return view.listed(member.placement().balancer()).stream()
                .flatMap(listed -> listed.rows().keySet().stream())
                .filter(other -> other.id().equals(member.placement().member().id()))
                .map(other -> new Placement(member.placement().balancer(), other));
    }

    /** AWS ignores the registration of a draining address, so it is repeated after the drain. A later removal is somebody else's. */
    private void judge(TurnMember member, Registered last, BalancerView.Listed listed) {
        MemberHealth health = listed.health(member.placement().member());
        State state = health.state();
        boolean isProof = listed.at() - last.provesFrom() >= 0;
        if (last.effect() == Effect.MAY_BE_IGNORED
                && state == State.ABSENT
                && covering(member).isEmpty()) {
            draft.add(new TurnStep.Register(member.placement(), Effect.PENDING));
            waits.add(new Wait("the health checks", "", MoveDraft.RETRY));
            return;
        }
        if (isProof && (member.was() == Was.HEALTHY ? state == State.IN_SERVICE : health.isRegistered())) {
            draft.info(member.placement(), goal(member));
            draft.set(member.with(new TurnMember.Back()));
            return;
        }
        Duration age = view.since(last.at());
        boolean isDown =
                age.compareTo(TrafficRule.VISIBLE_WITHIN) >= 0 && state != State.IN_SERVICE && state != State.INITIAL;
        // A member that stays absent proves no removal, because its registration may still be waiting in AWS.
        boolean wasListed = switch (last.effect()) {
            case MAY_BE_IGNORED -> state == State.INITIAL;
            case PENDING -> state != State.ABSENT;
            case LISTED, REMOVED -> true;
        };
        boolean isRemoved = wasListed && isDown && TurnMember.isOut(state);
        if (wasListed) {
            draft.set(member.with(
                    new Registered(last.at(), last.provesFrom(), isRemoved ? Effect.REMOVED : Effect.LISTED)));
        }
        if (isDown && hasMoved(member)) {
            return;
        }
        Optional<Cordon> cordon = covering(member).filter(_ -> isDown && TurnMember.isOut(state));
        if (cordon.isPresent()) {
            removedAgain.add(member);
            problems.add(MoveDraft.temporary(member + " is not " + goal(member) + ": it is "
                    + cordon.get().describe()));
        } else if (isInAHurry()
                && (view.signal() == RegionSnapshot.Signal.INTERRUPTED || (isProof && health.isRegistered()))) {
            problems.add(MoveDraft.temporary(member + " is not known to be " + goal(member) + ": interrupted"));
        } else if (isProof && age.compareTo(draft.timeout()) >= 0) {
            if (isRemoved) {
                removedAgain.add(member);
            }
            problems.add(MoveDraft.temporary(member + " is not " + goal(member) + " in time (" + health.words() + ")"
                    + (isRemoved ? "; another client has deregistered it, so it stays out" : "")));
        } else {
            waits.add(new Wait(
                    state == State.DRAINING ? "the end of the drain" : "the health checks",
                    health.words(),
                    nextPoll(age)));
        }
    }

    private static Duration nextPoll(Duration waited) {
        return Collections.max(List.of(MoveDraft.pause(waited, 10, MoveDraft.INTERVAL), SHORTEST_PAUSE));
    }

    /** After a restart, a container can have another port, which lbmanager registers. Each new port stands for one member. */
    private boolean hasMoved(TurnMember member) {
        Optional<Placement> moved = samePlace(member)
                .filter(_ -> !draft.turn.otherPorts().contains(anyPort(member)))
                .filter(other -> !draft.turn.members().containsKey(other)
                        && !draft.turn.otherPorts().contains(other))
                .filter(other -> view.health(other).orElseThrow().state() == State.IN_SERVICE)
                .findFirst();
        moved.ifPresent(other -> {
            draft.info(member.placement(), "has returned as " + other.member());
            draft.set(member.with(new TurnMember.Dropped()));
            draft.set(TurnMember.of(other, member.host(), Was.HEALTHY, State.IN_SERVICE)
                    .with(new TurnMember.Back()));
        });
        return moved.isPresent();
    }

    /**
     * A host of a roll must also serve if it did not before. One load balancer that checks it is enough. If the fleet is such a load
     * balancer, it must be that one.
     */
    private void requireHealth(Terms.Roll roll) {
        List<TurnMember> back = draft.turn.all().stream()
                .filter(member -> member.progress() instanceof TurnMember.Back)
                .toList();
        List<TurnMember> checked = back.stream()
                .filter(member -> view.health(member.placement())
                        .map(ReturnPlanner::isChecked)
                        .orElse(true))
                .toList();
        List<TurnMember> inFleet = checked.stream()
                .filter(member -> member.placement().balancer().equals(roll.fleet()))
                .toList();
        List<TurnMember> witnesses = inFleet.isEmpty() ? checked : inFleet;
        for (TurnMember member : witnesses) {
            if (view.health(member.placement())
                    .filter(row -> row.state() == State.IN_SERVICE)
                    .isPresent()) {
                draft.set(member.owing(Was.HEALTHY));
            }
        }
        if (back.isEmpty()
                || (witnesses.isEmpty() && roll.hasReadyCheck())
                || witnesses.stream()
                        .anyMatch(member -> Objects.requireNonNull(
                                        draft.turn.members().get(member.placement()))
                                .isBackInService())) {
            return;
        }
        TurnMember named = (witnesses.isEmpty() ? back : witnesses).getFirst();
        String words = view.health(named.placement()).map(MemberHealth::words).orElse("the health cannot be read");
        if (!witnesses.isEmpty() && !isInAHurry() && draft.age().compareTo(draft.timeout()) < 0) {
            waits.add(new Wait("the health checks", words, nextPoll(draft.age())));
            return;
        }
        problems.add(MoveDraft.temporary(named + " is not in service after its command (" + words + ")"));
        // The records stay, so that the next roll begins with this host.
        back.forEach(member -> draft.set(member.with(new Registered(view.at(), view.at(), Effect.LISTED))));
    }

    private TurnMove finish() {
        Optional<Setback> refused = draft.turn.setback().filter(setback -> !phase.isUndo() && draft.isFinal(setback));
        if (refused.isPresent()) {
            return draft.fail(refused.get().error());
        }
        if (phase.isUndo() || draft.turn.terms().roll().isEmpty()) {
            draft.turn = draft.turn.with(Optional.empty());
            return draft.enter(new TurnPhase.Deleting(
                    phase.end() instanceof TurnPhase.Failed failed && phase.isUndo() ? undone(failed) : phase.end()));
        }
        draft.turn.written().forEach((host, own) -> {
            view.host(host).cordons().stream()
                    .filter(other -> !other.missed().isEmpty())
                    .forEach(other -> draft.add(new TurnStep.ClearMissedRoll(
                            host,
                            other.id(),
                            draft.turn.terms().roll().orElseThrow().fleet())));
            if (!isGone(host)) {
                draft.add(new TurnStep.Write(host, own.with(new Scope.Members()).with(List.of())));
            }
        });
        return draft.then(new TurnPhase.Marked(), Wait.NONE);
    }

    private TurnPhase.Failed undone(TurnPhase.Failed failed) {
        boolean isAnyBack = draft.turn.all().stream().anyMatch(member -> member.progress() instanceof TurnMember.Back);
        boolean isAnyOut = draft.turn.all().stream()
                .anyMatch(member -> member.isOurs() && member.progress() instanceof TurnMember.Dropped);
        return new TurnPhase.Failed(
                explained(failed.error(), isAnyBack ? ", and the members were put back" : ""),
                isAnyOut ? Whereabouts.OUT : Whereabouts.AS_BEFORE);
    }

    private RollcallException explained(RollcallException cause, String outcome) {
        return new RollcallException(
                cause.exit(), cause.getMessage() + "; " + draft.turn.terms().consequence() + outcome, cause);
    }

    private TurnMove giveUp() {
        removedAgain.forEach(member -> draft.set(member.with(new TurnMember.Dropped())));
        if (phase.end() instanceof TurnPhase.Failed failed) {
            if (phase.isUndo()) {
                return draft.giveUp(explained(
                        failed.error(), "; " + Setback.combined(problems).getMessage()));
            }
            problems.addFirst(failed.error());
        }
        return draft.giveUp(Setback.combined(problems));
    }
}
