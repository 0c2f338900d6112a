package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnPhase.Whereabouts;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides the next steps of one turn. It is a pure function of the turn, the snapshot and the order. This class has the rules that apply in
 * every phase, and the phases around the command.
 */
@NullMarked
public final class TurnPlanner {
    private TurnPlanner() {}

    /** Returns the decision for one round. */
    public static TurnMove plan(Turn turn, RegionSnapshot view, TurnOrder order) {
        MoveDraft draft = new MoveDraft(turn, view, order);
        if (turn.phase() instanceof TurnPhase.Ended) {
            return draft.waitFor(Wait.NONE);
        }
        return leaveLostHosts(draft).or(() -> obey(draft)).orElseGet(() -> ofPhase(draft));
    }

    static TurnMove ofPhase(MoveDraft draft) {
        return switch (draft.turn.phase()) {
            case TurnPhase.Waiting _ -> new CordonPlanner(draft).waiting();
            case TurnPhase.Cordoned cordoned -> new CordonPlanner(draft).cordoned(cordoned);
            case TurnPhase.Draining draining -> new DrainPlanner(draft).draining(draining.drain());
            case TurnPhase.Drained drained -> new DrainPlanner(draft).draining(drained.drain());
            case TurnPhase.TakingOver _ -> new CordonPlanner(draft).takingOver();
            case TurnPhase.Running _ -> watch(draft, TurnProgress.COMMAND);
            case TurnPhase.Starting _ -> watch(draft, "--ready");
            case TurnPhase.Ran _ -> ran(draft);
            case TurnPhase.Failing failing -> keepOut(draft, failing.error());
            case TurnPhase.Releasing _ -> new ReleasePlanner(draft).releasing();
            case TurnPhase.Returning returning -> new ReturnPlanner(draft, returning).plan();
            case TurnPhase.Marked _ -> draft.waitFor("", Timeline.FOREVER);
            case TurnPhase.Deleting deleting -> deleting(draft, deleting.next());
            case TurnPhase.Ended _ -> draft.waitFor(Wait.NONE);
        };
    }

    private static boolean isWorking(Turn turn) {
        return turn.phase() instanceof TurnPhase.Running || turn.phase() instanceof TurnPhase.Starting;
    }

    private static boolean hasLost(MoveDraft draft) {
        return draft.holds(CordonHold.LOST) || draft.holds(CordonHold.DELETED);
    }

    /** A run that has lost its cordon changes no member of that host. A command that has started there is awaited first. */
    private static Optional<TurnMove> leaveLostHosts(MoveDraft draft) {
        if (!hasLost(draft) || (isWorking(draft.turn) && !(draft.order instanceof TurnOrder.Abandon))) {
            return Optional.empty();
        }
        // Another put-back may have finished first. It is enough that no member is registered while a cordon covers it.
        boolean isNeeded = !(draft.turn.terms().purpose() instanceof Terms.PutBack);
        Map<String, Cordon> lost = new LinkedHashMap<>();
        draft.turn.written().forEach((host, own) -> {
            if (draft.view.hold(host, own.id()).isLost()) {
                draft.add(new TurnStep.Forget(host, own.id()));
                draft.turn = draft.turn.withCordon(host, Optional.empty());
                lost.put(host, own);
            }
        });
        if (!isNeeded) {
            return Optional.empty();
        }
        lost.forEach((host, own) -> {
            recordLoss(draft, host, own);
            draft.turn = draft.turn.without(host);
        });
        RollcallException error = MoveDraft.temporary(
                "somebody else has ended the cordon of " + String.join(", ", lost.keySet()) + ", or has taken it over");
        return Optional.of(
                draft.turn.hosts().isEmpty()
                        ? draft.enter(new TurnPhase.Failed(error, Whereabouts.UNKNOWN))
                        : draft.fail(error));
    }

    /**
     * Names the members that the turn has removed. If a tool has deleted the tags, nothing records them any more. They then get a cordon
     * that keeps nothing out, so that the next run finds them.
     */
    private static void recordLoss(MoveDraft draft, String host, Cordon own) {
        List<Cordon.Removed> unrecorded = new ArrayList<>();
        for (TurnMember member : draft.turn.on(host)) {
            if (member.isOurs() && member.progress() instanceof TurnMember.Deregistered) {
                boolean isCaredFor = draft.view.hold(host, own.id()) == CordonHold.LOST
                        || DrainPlanner.traffic(draft.view, member).isRegistered()
                        || draft.view.host(host).cordons().stream()
                                .anyMatch(other -> other.concerns(member.placement()));
                if (!isCaredFor) {
                    unrecorded.add(member.removed());
                }
                draft.warn(
                        member.placement(),
                        "was deregistered by this run, and is now left alone; "
                                + (isCaredFor
                                        ? "check it with 'rollcall status " + host + "'"
                                        : PutBackAdvice.putBack(host)));
            }
        }
        if (!unrecorded.isEmpty()) {
            draft.add(new TurnStep.Leave(
                    host,
                    own.with(new Cordon.Scope.Members())
                            .with(unrecorded)
                            .with(Cordon.State.RETURNING, Optional.empty())));
        }
    }

    private static Optional<TurnMove> obey(MoveDraft draft) {
        TurnPhase phase = draft.turn.phase();
        boolean isMarked = phase instanceof TurnPhase.Marked;
        boolean canStop = phase instanceof TurnPhase.Departing
                || phase instanceof TurnPhase.TakingOver
                || phase instanceof TurnPhase.Releasing;
        RollcallException interrupted = MoveDraft.temporary("interrupted");
        return Optional.ofNullable(
                switch (draft.order) {
                    case TurnOrder.Abandon _ -> abandon(draft, interrupted);
                    case TurnOrder.Release _, TurnOrder.Stop _
                    when isMarked -> draft.enter(new TurnPhase.Deleting(new TurnPhase.Done()));
                    case TurnOrder.Skip skip
                    when !isMarked && !(phase instanceof TurnPhase.Deleting) -> skip(draft, skip);
                    case TurnOrder.Stop stop when canStop -> draft.fail(stop.cause());
                    case TurnOrder _ -> canStop && draft.isSignalled() ? draft.fail(interrupted) : null;
                });
    }

    private static TurnMove abandon(MoveDraft draft, RollcallException cause) {
        return draft.giveUp(
                member -> member.progress() instanceof TurnMember.Untouched && member.seen() != Was.ABSENT
                        ? "was not deregistered, but may stay cordoned"
                        : "stays out",
                whereabouts -> new TurnPhase.Failed(cause, whereabouts));
    }

    private static TurnMove skip(MoveDraft draft, TurnOrder.Skip skip) {
        TurnPhase phase = draft.turn.phase();
        TurnPhase.Skipped skipped = new TurnPhase.Skipped(skip.reason());
        if (isWorking(draft.turn)) {
            if (phase instanceof TurnPhase.Starting) {
                draft.add(TurnStep.Work.CANCEL);
            }
            return ofPhase(draft);
        }
        if (phase instanceof TurnPhase.Waiting || phase instanceof TurnPhase.Cordoned) {
            return draft.enter(new TurnPhase.Deleting(skipped));
        }
        return switch (skip.members()) {
            case RETURN -> draft.undo(skipped);
            case KEEP_OUT -> draft.giveUp(_ -> "stays out", _ -> skipped);
            case FORGET -> draft.enter(new TurnPhase.Deleting(skipped));
        };
    }

    /** It changes nothing, because a restarted service often registers itself and waits until it is in service. */
    private static TurnMove watch(MoveDraft draft, String subject) {
        warnOfRegistrations(draft);
        return draft.waitFor(subject, MoveDraft.INTERVAL);
    }

    private static void warnOfRegistrations(MoveDraft draft) {
        if (hasLost(draft)) {
            return;
        }
        for (TurnMember member : draft.turn.all()) {
            if (member.progress() instanceof TurnMember.Deregistered last
                    && last.sighting() != TurnMember.Sighting.REGISTERED_AGAIN
                    && DrainPlanner.traffic(draft.view, member).isRegistered()) {
                draft.warn(
                        member.placement(),
                        "was registered again during the " + draft.turn.terms().work() + ", and may receive traffic");
                draft.set(member.with(
                        new TurnMember.Deregistered(last.at(), last.times(), TurnMember.Sighting.REGISTERED_AGAIN)));
            }
        }
    }

    private static TurnMove ran(MoveDraft draft) {
        warnOfRegistrations(draft);
        if (draft.turn.terms().roll().filter(Terms.Roll::hasReadyCheck).isEmpty()) {
            return draft.enter(new TurnPhase.Returning(false, new TurnPhase.Done()));
        }
        if (draft.isSignalled()) {
            return draft.fail(MoveDraft.temporary("interrupted"));
        }
        return draft.unlessOwner().orElseGet(() -> {
            draft.add(TurnStep.Work.CHECK_READINESS);
            return draft.then(new TurnPhase.Starting(), new Wait("--ready", "", MoveDraft.INTERVAL));
        });
    }

    /**
     * Deregisters the members again after their work has failed. The request is also sent for a member that seems to be out, because a read
     * can be older than a registration by the block. It is repeated only for a member that is known to be registered.
     */
    private static TurnMove keepOut(MoveDraft draft, RollcallException error) {
        warnOfRegistrations(draft);
        Optional<Setback> blocked = draft.view
                .ec2Setback()
                .or(() -> Optional.of(draft.view.unconfirmedSince()).filter(_ -> draft.holds(CordonHold.DOUBTFUL)));
        Predicate<TurnMember> isSent = member ->
                member.progress() instanceof TurnMember.Deregistered last && last.at() - draft.turn.since() >= 0;
        boolean isWaiting = false;
        for (TurnMember member : draft.turn.all()) {
            Optional<Setback> setback = blocked.or(member::setback);
            boolean isDue = !isSent.test(member)
                    && setback.stream()
                            .allMatch(failed ->
                                    DrainPlanner.traffic(draft.view, member).isRegistered()
                                            && !draft.isFinal(failed)
                                            && !draft.isSignalled());
            if (isDue && blocked.isEmpty()) {
                draft.add(new TurnStep.Deregister(member.placement()));
            }
            isWaiting |= isDue;
        }
        if (isWaiting) {
            boolean isFirst = blocked.isEmpty()
                    && draft.turn.all().stream()
                            .allMatch(member -> member.setback().isEmpty());
            return isFirst ? draft.waitFor(Wait.NONE) : draft.waitFor("AWS", MoveDraft.RETRY);
        }
        return draft.giveUp(
                member -> switch (DrainPlanner.traffic(draft.view, member)) {
                    case DRAINED, DRAINING -> "stays out";
                    case IN_SERVICE, UNUSED, REGISTERED, UNKNOWN ->
                        isSent.test(member)
                                ? "was deregistered again, and stays out"
                                : "may be in service, because it could not be deregistered again ("
                                        + blocked.or(member::setback)
                                                .orElseThrow()
                                                .error()
                                                .getMessage() + ")";
                },
                whereabouts -> new TurnPhase.Failed(error, whereabouts));
    }

    /** A turn that has already failed tries only once. */
    private static TurnMove deleting(MoveDraft draft, TurnPhase next) {
        Optional<Setback> setback = draft.turn.setback();
        if (setback.isPresent()
                && (next instanceof TurnPhase.Failed || draft.isSignalled() || draft.isFinal(setback.get()))) {
            return abandon(
                    draft,
                    next instanceof TurnPhase.Failed failed
                            ? failed.error()
                            : setback.get().error());
        }
        draft.turn
                .written()
                .forEach((host, own) -> draft.add(
                        draft.view.host(host).instance().state().isGone()
                                ? new TurnStep.Forget(host, own.id())
                                : new TurnStep.Delete(host, own.id())));
        return draft.then(
                next, next instanceof TurnPhase.Waiting ? new Wait("another member", "", MoveDraft.RETRY) : Wait.NONE);
    }
}
