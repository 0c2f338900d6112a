package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;

/** Makes the requests of one round, and records in each turn what has succeeded. It decides nothing. Not thread-safe. */
@NullMarked
final class StepRunner {
    private static final int MOST_MEMBERS_PER_REQUEST = 200;

    /** The members of all turns that one request changes. */
    private record Batch(String balancer, boolean isRegistration) {}

    private record Change(String turn, TurnStep.OfMember step) {}

    private final CordonStore store;
    private final SnapshotReader reader;
    private final Timeline time;
    private final TurnProgress progress;
    private final RegionSnapshot view;
    private final BooleanSupplier isCurrent;
    private final Map<String, Turn> turns;
    private final Set<String> incomplete = new HashSet<>();
    private final List<RollcallException> failures = new ArrayList<>();

    /**
     * Prepares one round.
     *
     * @param isCurrent returns false when the snapshot is too old for a further change
     * @param turns receives each turn before and after each of its requests
     */
    StepRunner(TurnServices services, RegionSnapshot view, BooleanSupplier isCurrent, Map<String, Turn> turns) {
        store = services.store();
        reader = services.reader();
        time = services.clock().time();
        progress = services.progress();
        this.view = view;
        this.isCurrent = isCurrent;
        this.turns = turns;
    }

    /**
     * Writes the tags, changes the members, and then starts the work.
     *
     * @return the failures of this round
     */
    List<RollcallException> run(List<TurnMove> moves, BiConsumer<Turn, TurnStep.Work> work) {
        moves.forEach(move -> turns.put(move.turn().name(), move.turn()));
        moves.forEach(move -> move.notes().forEach(progress::note));
        Map<Batch, List<Change>> batches = new LinkedHashMap<>();
        for (TurnMove move : moves) {
            String name = move.turn().name();
            for (TurnStep step : move.steps()) {
                if (step instanceof TurnStep.OfTags tags) {
                    write(name, tags);
                } else if (step instanceof TurnStep.OfMember change && !incomplete.contains(name)) {
                    batches.computeIfAbsent(
                                    new Batch(change.placement().balancer(), change instanceof TurnStep.Register),
                                    _ -> new ArrayList<>())
                            .add(new Change(name, change));
                }
            }
        }
        batches.forEach((batch, changes) -> changes.stream()
                .gather(Gatherers.windowFixed(MOST_MEMBERS_PER_REQUEST))
                .forEach(part -> change(batch, part)));
        for (TurnMove move : moves) {
            String name = move.turn().name();
            boolean startsWork = move.next()
                    .filter(next -> next instanceof TurnPhase.Running || next instanceof TurnPhase.Starting)
                    .isPresent();
            if (!incomplete.contains(name) && (!startsWork || isCurrent.getAsBoolean())) {
                move.next()
                        .ifPresent(next -> update(
                                name, turn -> turn.enter(next, time.nanoTime()).with(Optional.empty())));
                move.steps().stream()
                        .filter(TurnStep.Work.class::isInstance)
                        .forEach(step -> work.accept(turn(name), (TurnStep.Work) step));
            }
        }
        return failures;
    }

    private Turn turn(String name) {
        return Objects.requireNonNull(turns.get(name));
    }

    private void update(String name, UnaryOperator<Turn> change) {
        turns.put(name, change.apply(turn(name)));
    }

    private void write(String name, TurnStep.OfTags step) {
        boolean isLast =
                step instanceof TurnStep.GiveUp || step instanceof TurnStep.Forget || step instanceof TurnStep.Leave;
        if (!isLast && (incomplete.contains(name) || !isCurrent.getAsBoolean())) {
            incomplete.add(name);
            return;
        }
        Optional<Setback> earlier = turn(name).setback();
        try {
            var _ = SnapshotReader.retriedByRounds(earlier, () -> {
                write(name, view.host(step.host()), step);
                return true;
            });
        } catch (RollcallException e) {
            failures.add(e);
            if (!(step instanceof TurnStep.TryWrite)) {
                incomplete.add(name);
                update(name, turn -> turn.with(Setback.after(earlier, e, time.nanoTime())));
            }
        }
    }

    private void write(String name, InstanceCordons host, TurnStep.OfTags step) {
        switch (step) {
            case TurnStep.Write write -> hold(name, host, write.cordon());
            case TurnStep.TryWrite write -> {
                var _ = SingleAttempt.of(() -> {
                    hold(name, host, write.cordon());
                    return true;
                });
            }
            case TurnStep.Delete delete -> {
                store.delete(host, delete.id());
                forget(name, host, delete.id());
            }
            case TurnStep.Leave leave -> store.save(host, leave.record());
            case TurnStep.Trim trim -> store.save(host, trim.rest());
            case TurnStep.HandOver over -> {
                store.addMembers(host, over.id(), List.of(over.member()));
                update(
                        name,
                        turn -> turn.with(
                                        member(name, over.member().placement()).with(new TurnMember.Dropped()))
                                .with(Optional.empty()));
            }
            case TurnStep.ClearMissedRoll clear -> store.clearMissedRoll(host, clear.id(), clear.fleet());
            case TurnStep.GiveUp giveUp -> store.giveUp(host, giveUp.last());
            case TurnStep.Forget forget -> {
                store.stopRenewing(host, forget.id());
                forget(name, host, forget.id());
            }
        }
    }

    private void forget(String name, InstanceCordons host, String id) {
        if (Optional.ofNullable(turn(name).written().get(host.id()))
                .filter(own -> own.id().equals(id))
                .isPresent()) {
            update(name, turn -> turn.withCordon(host.id(), Optional.empty()));
        }
    }

    /** The turn records the cordon before the request, because EC2 can apply a request whose response is lost. */
    private void hold(String name, InstanceCordons host, Cordon cordon) {
        Optional<Cordon> before = Optional.ofNullable(turn(name).written().get(host.id()));
        boolean isNew = turn(name).phase() instanceof TurnPhase.Waiting;
        // putBack can reuse a cordon that an earlier call of the script still renews.
        boolean wasRenewed = store.isRenewing(host, cordon.id());
        try {
            if (isNew && before.isEmpty()) {
                store.checkThatCordonsCanEnd(host);
            }
            update(name, turn -> turn.withCordon(host.id(), Optional.of(cordon)));
            store.hold(host, cordon);
            update(name, turn -> turn.with(Optional.empty()));
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                update(name, turn -> turn.withCordon(host.id(), before));
                if (before.isEmpty() && !wasRenewed) {
                    store.stopRenewing(host, cordon.id());
                }
            }
            throw cordon.state() == Cordon.State.IN_FORCE ? explained(host, e) : e;
        }
    }

    private static RollcallException explained(InstanceCordons host, RollcallException e) {
        String problem = "cannot cordon " + host.id() + ": ";
        if (AwsErrors.code(e).equals("TagLimitExceeded")) {
            return RollcallException.withRemedy(
                    ExitCode.CONFIG, problem + "it has too many tags", "a cordon needs about 5 of its 50 tags", e);
        }
        return AwsErrors.isDenied(e)
                ? RollcallException.withRemedy(
                        e.exit(), problem + e.problem(), "allow the actions of examples/iam/operator.json", e)
                : e;
    }

    private TurnMember member(String name, Placement placement) {
        return Objects.requireNonNull(turn(name).members().get(placement));
    }

    private void change(Batch batch, List<Change> changes) {
        if (!isCurrent.getAsBoolean()) {
            changes.forEach(change -> incomplete.add(change.turn()));
            return;
        }
        List<Member> members = changes.stream()
                .map(change -> change.step().placement().member())
                .toList();
        Optional<Setback> earlier = member(
                        changes.getFirst().turn(), changes.getFirst().step().placement())
                .setback();
        try {
            var _ = SnapshotReader.retriedByRounds(earlier, () -> {
                LoadBalancer balancer = reader.place(batch.balancer()).balancer();
                if (batch.isRegistration()) {
                    balancer.register(members);
                } else {
                    balancer.deregister(members);
                }
                return true;
            });
            changes.forEach(this::noteSuccess);
        } catch (RollcallException e) {
            if (changes.size() > 1
                    && (AwsErrors.isAboutMembers(e)
                            || AwsErrors.isNoRoom(e)
                            || AwsErrors.code(e).equals("ValidationError"))) {
                // One member can make AWS reject the request for all of them.
                changes.forEach(change -> change(batch, List.of(change)));
                return;
            }
            failures.add(e);
            for (Change change : changes) {
                incomplete.add(change.turn());
                update(
                        change.turn(),
                        turn -> turn.with(
                                member(change.turn(), change.step().placement()).failed(e, time.nanoTime())));
            }
        }
    }

    private void noteSuccess(Change change) {
        Placement placement = change.step().placement();
        TurnMember before = member(change.turn(), placement);
        TurnMember after = switch (change.step()) {
            case TurnStep.Register register -> before.registered(time.nanoTime(), register.effect());
            case TurnStep.Deregister _ -> before.deregistered(time.nanoTime());
        };
        update(change.turn(), turn -> turn.with(after));
        if (!(turn(change.turn()).phase() instanceof TurnPhase.Failing)) {
            String event = change.step() instanceof TurnStep.Register ? "registered" : "deregistered";
            progress.note(new TurnMove.Note(
                    false,
                    placement.balancer(),
                    event,
                    Optional.of(placement.member().toString())));
        }
    }
}
