package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.turn.TurnMove.Note;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnPhase.Whereabouts;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Collects the decision for one turn in one round, and has the parts that several phases share. It makes no request. */
@NullMarked
final class MoveDraft {
    /** The time between two reads of a cordon or of a member that is out. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A failed request is repeated after this time at the earliest. The loop waits longer while failures last. */
    static final Duration RETRY = Duration.ofSeconds(1);

    final RegionSnapshot view;
    final TurnOrder order;
    Turn turn;
    private final List<Note> notes = new ArrayList<>();
    private final List<TurnStep> steps = new ArrayList<>();

    MoveDraft(Turn turn, RegionSnapshot view, TurnOrder order) {
        this.turn = turn;
        this.view = view;
        this.order = order;
    }

    void add(TurnStep step) {
        steps.add(step);
    }

    boolean hasSteps() {
        return !steps.isEmpty();
    }

    void set(TurnMember member) {
        turn = turn.with(member);
    }

    void info(String subject, String text) {
        notes.add(new Note(false, subject, text, Optional.empty()));
    }

    void warn(String subject, String text) {
        notes.add(new Note(true, subject, text, Optional.empty()));
    }

    void info(Placement about, String text) {
        notes.add(new Note(
                false, about.balancer(), text, Optional.of(about.member().toString())));
    }

    void warn(Placement about, String text) {
        notes.add(new Note(
                true, about.balancer(), text, Optional.of(about.member().toString())));
    }

    /** Returns the time that the turn has spent in its phase. */
    Duration age() {
        return view.since(turn.since());
    }

    Duration timeout() {
        return turn.terms().timeout();
    }

    boolean isFinal(Setback setback) {
        return setback.isFinal(view.at(), timeout());
    }

    boolean isSignalled() {
        return view.signal() != RegionSnapshot.Signal.NONE;
    }

    TurnMove waitFor(Wait wait) {
        return new TurnMove(turn, notes, steps, Optional.empty(), wait);
    }

    TurnMove waitFor(String subject, Duration pause) {
        return waitFor(new Wait(subject, "", pause));
    }

    /** Requests the steps, and enters a phase if they succeed. */
    TurnMove then(TurnPhase next, Wait wait) {
        return new TurnMove(turn, notes, steps, Optional.of(next), wait);
    }

    /** Enters a phase now, and decides for it by the same snapshot. */
    TurnMove enter(TurnPhase next) {
        turn = turn.enter(next, view.at());
        return TurnPlanner.ofPhase(this);
    }

    /** Waits for a failed request, or fails the turn if it is not to be repeated. */
    TurnMove retry(Setback setback) {
        return isFinal(setback) ? fail(setback.error()) : waitFor(retrying(setback));
    }

    static Wait retrying(Setback setback) {
        return new Wait("AWS", setback.error().problem(), RETRY);
    }

    /** Returns a pause that grows with the length of a wait. */
    static Duration pause(Duration waited, int fraction, Duration longest) {
        return Duration.ofNanos(Math.clamp(waited.toNanos() / fraction, RETRY.toNanos(), longest.toNanos()));
    }

    static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    boolean holds(CordonHold verdict) {
        return turn.holds(view, verdict);
    }

    /** Returns the decision unless this round has confirmed that the turn's cordons are still its own. */
    Optional<TurnMove> unlessOwner() {
        if (view.ec2Setback().isPresent()) {
            return view.ec2Setback().map(this::retry);
        }
        if (!holds(CordonHold.DOUBTFUL) && !holds(CordonHold.UNSEEN)) {
            return Optional.empty();
        }
        return Optional.of(awaitOwnership());
    }

    TurnMove awaitOwnership() {
        Setback unconfirmed = view.unconfirmedSince();
        return isFinal(unconfirmed) ? fail(unconfirmed.error()) : waitFor("the renewal of the cordon", INTERVAL);
    }

    /** Adds the members that other runs have handed to the turn's cordons. */
    void adoptHandedMembers() {
        turn.written()
                .forEach((host, own) -> view.host(host).cordons().stream()
                        .filter(shown -> shown.id().equals(own.id()))
                        .flatMap(shown -> shown.members().stream())
                        .filter(member -> own.recorded(member.placement())
                                .filter(known -> known.was().compareTo(member.was()) >= 0)
                                .isEmpty())
                        .forEach(member -> owe(host, member)));
    }

    /** Makes the turn responsible for a member that a cordon has recorded. */
    void owe(String host, Removed recorded) {
        set(Optional.ofNullable(turn.members().get(recorded.placement()))
                .orElseGet(() -> TurnMember.of(recorded.placement(), host, Was.ABSENT, MemberHealth.State.ABSENT))
                .owing(recorded.was()));
    }

    /** Returns a cordon with the members for which the turn is responsible on a host. */
    Cordon withMembers(String host, Cordon cordon) {
        return cordon.with(turn.on(host).stream()
                .filter(member -> !member.isSettled())
                .map(TurnMember::removed)
                .toList());
    }

    /** Requests a write unless EC2 has accepted the same cordon. */
    void write(String host, Cordon wanted) {
        if (turn.setback().isPresent() || !wanted.equals(turn.written().get(host))) {
            add(new TurnStep.Write(host, wanted));
        }
    }

    /** Ends the turn in the way that its phase allows. */
    TurnMove fail(RollcallException error) {
        TurnPhase.Failed unchanged = new TurnPhase.Failed(error, Whereabouts.AS_BEFORE);
        steps.removeIf(step -> !(step instanceof TurnStep.Forget || step instanceof TurnStep.Leave));
        turn = turn.with(Optional.empty());
        return switch (turn.phase()) {
            case TurnPhase.Waiting _, TurnPhase.Cordoned _ -> enter(new TurnPhase.Deleting(unchanged));
            case TurnPhase.Draining _, TurnPhase.Drained _ ->
                turn.terms().undoesDrain() ? undo(unchanged) : giveUp(error);
            case TurnPhase.TakingOver _, TurnPhase.Running _, TurnPhase.Ran _, TurnPhase.Starting _ ->
                enter(new TurnPhase.Failing(error));
            case TurnPhase.Failing _,
                    TurnPhase.Releasing _,
                    TurnPhase.Returning _,
                    TurnPhase.Marked _,
                    TurnPhase.Deleting _,
                    TurnPhase.Ended _ -> giveUp(error);
        };
    }

    /** Returns the members of a drain. A failed deregistration may have taken effect, unless AWS has refused it. */
    TurnMove undo(TurnPhase.Ended end) {
        for (TurnMember member : turn.all()) {
            member.setback().ifPresent(failed -> {
                boolean hasStayed = !failed.error().isTransient()
                        && member.progress() instanceof TurnMember.Untouched
                        && view.health(member.placement())
                                .filter(MemberHealth::isRegistered)
                                .isPresent();
                set(member.with(hasStayed ? new TurnMember.Back() : member.progress()));
            });
        }
        return enter(new TurnPhase.Returning(true, end));
    }

    TurnMove giveUp(RollcallException error) {
        return giveUp(_ -> "stays out", whereabouts -> new TurnPhase.Failed(error, whereabouts));
    }

    /**
     * Marks the cordons as abandoned, and names each member that is out with its remedy.
     *
     * @param outcome says in words where a member of a cordon in force is
     */
    TurnMove giveUp(Function<TurnMember, String> outcome, Function<Whereabouts, TurnPhase.Ended> end) {
        boolean isReturning = turn.written().values().stream().allMatch(own -> own.state() == Cordon.State.RETURNING)
                || turn.all().stream()
                        .anyMatch(member -> member.progress() instanceof TurnMember.Registered
                                || member.progress() instanceof TurnMember.Back);
        turn.written().forEach((id, own) -> {
            InstanceCordons host = view.host(id);
            if (host.instance().state().isGone()) {
                add(new TurnStep.Forget(id, own.id()));
                return;
            }
            Cordon last = withMembers(id, own);
            for (TurnMember member : turn.on(id)) {
                if (member.isOurs() && !member.isSettled()) {
                    String where = isReturning ? "is not confirmed to be back" : outcome.apply(member);
                    warn(member.placement(), where + "; " + PutBackAdvice.putBack(host, member.placement()));
                }
            }
            if (last.members().isEmpty() && own.state() != Cordon.State.RETURNING) {
                warn(id, "stays cordoned; " + PutBackAdvice.putBack(id));
            }
            add(new TurnStep.GiveUp(
                    id, last.with(isReturning ? Cordon.State.RETURNING : Cordon.State.FAILED, Optional.empty())));
        });
        Whereabouts whereabouts = isReturning ? Whereabouts.UNCONFIRMED : Whereabouts.OUT;
        turn = turn.enter(end.apply(turn.written().isEmpty() ? Whereabouts.AS_BEFORE : whereabouts), view.at());
        return waitFor(Wait.NONE);
    }

    static RollcallException temporary(String problem) {
        return new RollcallException(ExitCode.TEMPORARY, problem);
    }

    static RollcallException because(String problem, Setback setback) {
        return new RollcallException(
                setback.error().exit(), problem + ": " + setback.error().getMessage(), setback.error());
    }
}
