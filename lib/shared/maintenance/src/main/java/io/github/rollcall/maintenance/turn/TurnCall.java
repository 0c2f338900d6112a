package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One call of {@code takeOut}, {@code whileOut} or {@code putBack}. It collects the hosts and the members, and runs the parts of a turn
 * that the call needs. Not thread-safe.
 */
@NullMarked
public final class TurnCall {
    /** The members that a change would touch now, and the reason for which it would be refused. */
    public record Preview(List<TurnMember> members, Optional<RollcallException> refusal) {}

    private final Maintenance maintenance;
    private final TurnServices services;
    private final CordonStore store;
    private final Timeline time;
    private final TurnLoop loop;
    private final List<Place> places = new ArrayList<>();
    private final Map<String, InstanceCordons> hosts = new LinkedHashMap<>();
    private final List<TurnMember> members = new ArrayList<>();

    /** Creates a call without making a request. */
    public TurnCall(Maintenance maintenance, TurnProgress progress) {
        this.maintenance = maintenance;
        services = maintenance.services(progress);
        store = services.store();
        time = services.clock().time();
        loop = new TurnLoop(services, (_, kind) -> {
            throw new IllegalStateException("only a roll starts " + kind);
        });
    }

    /** Returns the terms of a lasting cordon. */
    public Terms lasting(Scope scope, Terms.LastMember lastMember, String reason, Cordon.Task task, Duration timeout) {
        String text = Printable.escape(reason.strip());
        if (text.length() > CordonTags.LONGEST_VALUE) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "the reason has " + text.length() + " characters: expected at most " + CordonTags.LONGEST_VALUE);
        }
        return new Terms(
                new Terms.TakeOut(lastMember),
                scope,
                new Cordon.Origin(store.owner(), store.now(), text, task),
                timeout);
    }

    /** Returns the terms of {@code putBack}, which creates no cordon of its own. */
    public static Terms returning(Scope scope, Terms.OnMissedRoll onMissedRoll, Duration timeout) {
        return new Terms(
                new Terms.PutBack(onMissedRoll),
                scope,
                new Cordon.Origin("", Instant.EPOCH, "", new Cordon.Task.Other()),
                timeout);
    }

    /** Adds a host. */
    public void add(InstanceCordons host) {
        if (hosts.putIfAbsent(host.id(), host) == null) {
            services.reader().add(host);
        }
    }

    /** Adds a member, with its state in the script's list. */
    public void add(InstanceCordons host, Place place, Member member, Was owed, MemberHealth.State listed) {
        add(host);
        places.add(place);
        services.reader().add(place);
        members.add(TurnMember.of(place.placement(member), host.id(), owed, listed));
    }

    private Turn begin(Terms terms, List<String> ids) {
        String name = ids.size() == 1 ? ids.getFirst() : ids.size() + " hosts";
        Turn turn = Turn.of(name, store.newId(), terms, ids, members, time.nanoTime());
        loop.put(turn);
        return turn;
    }

    private Turn begin(Terms terms) {
        return begin(terms, List.copyOf(hosts.keySet()));
    }

    private Turn turn() {
        return loop.turns().getFirst();
    }

    private Turn throwIfFailed() {
        if (turn().phase() instanceof TurnPhase.Failed failed) {
            throw failed.error();
        }
        return turn();
    }

    /** Returns the planner's first decision for all hosts together. It only reads. */
    public Preview preview(Terms terms) {
        var _ = begin(terms);
        while (true) {
            ReadNeeds needs = loop.needs();
            RegionSnapshot view = loop.read(needs, () -> needs);
            Optional<Setback> setback = Stream.concat(
                            Stream.of(view.ec2Setback(), view.search().setback()),
                            needs.balancers().stream().map(view::setback))
                    .flatMap(Optional::stream)
                    .findFirst();
            if (loop.pauseIfUnread(turn().name(), view, setback, terms.timeout())) {
                continue;
            }
            TurnMove move = TurnPlanner.plan(turn(), view, new TurnOrder.Proceed(Set.of()));
            TurnPhase phase = move.next().orElse(move.turn().phase());
            if (!(phase instanceof TurnPhase.Waiting) || !move.waiting().equals(TurnMove.Wait.NONE)) {
                move.notes().stream().filter(TurnMove.Note::isWarning).forEach(services.progress()::note);
                return new Preview(
                        move.turn().all().stream()
                                .filter(member -> member.isOurs() || !(terms.purpose() instanceof Terms.PutBack))
                                .toList(),
                        phase instanceof TurnPhase.Failed failed
                                ? Optional.of(failed.error())
                                : move.waiting().refusal());
            }
            loop.put(move.turn());
        }
    }

    private void depart(Terms terms) {
        var _ = begin(terms);
        if (terms.undoesDrain()) {
            loop.delayExit();
        }
        loop.runTurns();
        var _ = throwIfFailed();
    }

    /**
     * Drains the members, and keeps them out.
     *
     * @param life is present if the members are meant to stay out only when the script has reached its end
     */
    public void takeOut(Terms terms, Optional<ScriptLife> life) {
        var _ = loop.watched(() -> {
            depart(terms);
            Turn out = turn();
            if (life.isEmpty()) {
                out.written()
                        .forEach((host, own) -> maintenance
                                .retry(terms.timeout())
                                .run(() -> store.save(Objects.requireNonNull(hosts.get(host)), own)));
            }
            loop.put(out.enter(new TurnPhase.Done(), time.nanoTime()));
            life.ifPresent(script -> script.onEnd(isFinished -> out.written()
                    .forEach((host, own) ->
                            endWithTheScript(Objects.requireNonNull(hosts.get(host)), own.id(), isFinished))));
            return true;
        });
    }

    /** A later call of the script may have put members back, so the cordon is read again. */
    private void endWithTheScript(InstanceCordons earlier, String id, boolean isFinished) {
        if (!store.isRenewing(earlier, id)) {
            return;
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            InstanceCordons host = store.current(earlier);
            for (Cordon own : host.cordons()) {
                if (own.id().equals(id) && own.state() == Cordon.State.IN_FORCE) {
                    if (isFinished) {
                        store.save(host, own.with(Cordon.State.IN_FORCE, Optional.empty()));
                    } else {
                        warnOfEarlyEnd(host, own);
                        store.giveUp(host, own.with(Cordon.State.FAILED, Optional.empty()));
                    }
                }
            }
        } catch (RollcallException e) {
            Log.of(earlier.id())
                    .warn("cannot record the end of the script: " + e.getMessage() + "; "
                            + PutBackAdvice.putBack(earlier.id()));
        } finally {
            store.stopRenewing(earlier, id);
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void warnOfEarlyEnd(InstanceCordons host, Cordon own) {
        own.members().stream()
                .filter(member -> member.was() != Was.ABSENT)
                .map(Removed::placement)
                .forEach(placement -> Log.of(placement.balancer())
                        .warn(
                                "was not put back, because the script stopped early; "
                                        + PutBackAdvice.putBack(host, placement),
                                "member",
                                placement.member()));
    }

    /** Drains the members, runs the block on this thread, and puts them back. */
    public void whileOut(Scope scope, Cordon.Task task, Duration timeout, Runnable block) {
        String reason = task instanceof Cordon.Task.Job job ? "the job " + job.name() : "";
        Terms terms = new Terms(
                new Terms.Block(), scope, new Cordon.Origin(store.owner(), store.now(), reason, task), timeout);
        Optional<RollcallException> failed = Optional.of(MoveDraft.temporary("the block failed"));
        var _ = loop.watched(() -> {
            depart(terms);
            loop.onExit(() -> {
                BlockCommands.end(time, BlockCommands.running());
                afterBlock(failed);
            });
            try {
                if (loop.signal() != RegionSnapshot.Signal.NONE) {
                    throw MoveDraft.temporary("interrupted");
                }
                watchDuringBlock();
                block.run();
            } catch (RuntimeException | Error e) {
                afterBlock(failed);
                throw e;
            }
            loop.delayExit();
            afterBlock(Optional.empty());
            return throwIfFailed();
        });
    }

    /** A signal can end a command and the process at once, so a shutdown hook waits here for the thread that has begun. */
    private synchronized void afterBlock(Optional<RollcallException> failure) {
        if (loop.updateIfRunning(turn(), turn -> turn.afterWork(failure, time.nanoTime()))) {
            loop.runTurns();
        }
    }

    /** The watch has a reader of its own, so that the end of the block never waits for it. */
    private void watchDuringBlock() {
        SnapshotReader reader = maintenance.services(services.progress()).reader();
        places.forEach(reader::add);
        hosts.values().forEach(reader::add);
        time.repeat("members that are out", MoveDraft.INTERVAL, () -> {
            if (!(turn().phase() instanceof TurnPhase.Running)) {
                return false;
            }
            ReadNeeds needs = ReadNeeds.of(List.of(turn()));
            RegionSnapshot view =
                    reader.readHosts(needs, reader.readBalancers(needs), () -> RegionSnapshot.Signal.NONE);
            return loop.updateIfRunning(turn(), turn -> {
                TurnMove move = TurnPlanner.plan(turn, view, new TurnOrder.Proceed(Set.of()));
                move.notes().forEach(services.progress()::note);
                return move.turn();
            });
        });
    }

    /** Registers the members of a list, and ends their cordons. */
    public void putBack(Terms terms) {
        var _ = loop.watched(() -> {
            var _ = begin(terms);
            loop.runTurns();
            return throwIfFailed();
        });
    }

    /**
     * Ends the cordons of the hosts. One host that cannot return does not hold up the others.
     *
     * @return the failures by host
     */
    public Map<String, RollcallException> putBackEach(Terms terms) {
        return loop.watched(() -> {
            hosts.keySet().forEach(id -> begin(terms, List.of(id)));
            loop.runTurns();
            Map<String, RollcallException> failures = new LinkedHashMap<>();
            for (Turn turn : loop.turns()) {
                if (turn.phase() instanceof TurnPhase.Failed failed) {
                    failures.put(turn.name(), failed.error());
                }
            }
            return failures;
        });
    }
}
