package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.maintenance.cordon.Stamp;
import io.github.rollcall.maintenance.turn.RegionSnapshot.Signal;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnProgress.Status;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ExitWatch;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the turns of one run, and has the three parts of a round: {@link #read}, {@link #apply} and {@link #pause}. The caller plans
 * between the first two. One thread runs the rounds, and a shutdown hook may call {@link #abandon}.
 */
@NullMarked
public final class TurnLoop {
    /** No change is made this long after the last response, so a run that was suspended reads again first. */
    private static final Duration SNAPSHOT_LIFE = Duration.ofSeconds(5);

    /** A response of EC2 that took this long may be older than a takeover. */
    private static final Duration LONGEST_READ = Duration.ofSeconds(60);

    /** A pause notices the end of a command after this time, and redraws the progress. */
    private static final Duration SLICE = Duration.ofMillis(250);

    private final TurnServices services;
    private final Timeline time;
    private final RunningWork.Starter starter;
    private final ExitWatch exit;
    private final Map<String, Turn> turns = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Map<String, RunningWork> working = new ConcurrentHashMap<>();
    private final Map<String, Status> statuses = new LinkedHashMap<>();
    private final OutageLog outage = new OutageLog(Log.of("aws"));
    private final Polling backoff;
    private final List<RollcallException> failures = new ArrayList<>();
    private volatile Optional<RegionSnapshot> last = Optional.empty();
    private BooleanSupplier isCurrent = () -> false;
    private boolean wasInterrupted;
    private volatile Runnable atExit = this::abandon;

    /** Creates a loop without turns, on the thread that will run it. */
    public TurnLoop(TurnServices services, RunningWork.Starter starter) {
        this.services = services;
        this.starter = starter;
        time = services.clock().time();
        backoff = Polling.ofReads(time::random);
        exit = new ExitWatch(() -> atExit.run());
    }

    public List<Turn> turns() {
        synchronized (turns) {
            return List.copyOf(turns.values());
        }
    }

    void put(Turn turn) {
        turns.put(turn.name(), turn);
    }

    /** Keeps only the turns with these names. */
    public void retain(Set<String> names) {
        turns.keySet().retainAll(names);
    }

    /** Runs the rounds. If they end unexpectedly or the process exits, each unfinished turn marks its cordons and logs what is out. */
    public <T> T watched(Supplier<T> rounds) {
        exit.start();
        try {
            return rounds.get();
        } catch (RuntimeException | Error e) {
            abandon();
            throw e;
        } finally {
            services.progress().show(List.of());
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            exit.stop();
        }
    }

    /** From now on, an exit of the process waits until the turns have been undone or finished. */
    public void delayExit() {
        atExit = this::abandon;
        exit.interruptOnExit();
    }

    /** From now on, an exit runs the action and does not wait for this thread, which may be the one that calls {@code System.exit}. */
    void onExit(Runnable action) {
        atExit = action;
        exit.reportOnExit();
    }

    /** The AWS SDK makes no request on an interrupted thread, so the interrupt is restored only at the end. */
    Signal signal() {
        wasInterrupted |= Thread.interrupted();
        if (exit.isExiting()) {
            return Signal.EXITING;
        }
        return wasInterrupted ? Signal.INTERRUPTED : Signal.NONE;
    }

    /**
     * Reads the load balancers, and then the hosts.
     *
     * @param hosts runs between the two, and returns what is needed of EC2
     */
    public RegionSnapshot read(ReadNeeds balancers, Supplier<ReadNeeds> hosts) {
        collectWork();
        failures.clear();
        SnapshotReader reader = services.reader();
        long at = reader.readBalancers(balancers);
        ReadNeeds needs = hosts.get();
        var _ = signal();
        Stamp sent = Stamp.of(time);
        RegionSnapshot view = reader.readHosts(needs, at, this::signal);
        Stamp received = Stamp.of(time);
        isCurrent = () -> !received.isOlderThan(SNAPSHOT_LIFE, time)
                && (view.ec2Setback().isPresent() || !sent.isOlderThan(LONGEST_READ, time));
        last = Optional.of(view);
        Stream.concat(
                        balancers.balancers().stream().map(view::setback),
                        Stream.of(
                                view.search().setback(),
                                view.ec2Setback().filter(_ -> needs.ec2().isNeeded())))
                .flatMap(Optional::stream)
                .forEach(setback -> failures.add(setback.error()));
        return view;
    }

    /** Notes the work that has ended. After a signal, it first ends all work, whose hosts then stay out. */
    private void collectWork() {
        boolean isSignalled = signal() != Signal.NONE;
        if (isSignalled && !working.isEmpty()) {
            BlockCommands.end(time, List.copyOf(working.values()));
        }
        for (Turn turn : turns()) {
            RunningWork work = working.get(turn.name());
            if (work != null && (isSignalled || work.ended().isDone())) {
                working.remove(turn.name());
                put(turn.afterWork(
                        isSignalled
                                ? Optional.of(MoveDraft.temporary("interrupted"))
                                : work.ended().join(),
                        time.nanoTime()));
            }
        }
    }

    /** Applies the decisions of a round. */
    public void apply(RegionSnapshot view, List<TurnMove> moves) {
        failures.addAll(new StepRunner(
                        services,
                        view,
                        () -> {
                            var _ = signal();
                            return isCurrent.getAsBoolean();
                        },
                        turns)
                .run(moves, this::start));
    }

    private void start(Turn turn, TurnStep.Work kind) {
        if (kind == TurnStep.Work.CANCEL) {
            Optional.ofNullable(working.get(turn.name())).ifPresent(RunningWork::cancel);
            return;
        }
        services.progress().show(List.of());
        announce(
                turn.name(),
                new Wait(kind == TurnStep.Work.RUN_COMMAND ? TurnProgress.COMMAND : "--ready", "", Duration.ZERO));
        try {
            working.put(turn.name(), starter.start(turn, kind));
        } catch (RollcallException e) {
            put(turn.afterWork(Optional.of(e), time.nanoTime()));
        }
    }

    /** Notes a failed request that the caller has made in this round. */
    public void noteFailure(RollcallException failure) {
        failures.add(failure);
    }

    /**
     * Waits until the next round is due, some work has ended, or a signal has arrived.
     *
     * @param waits what each turn or the fleet waits for, by its name
     */
    public void pause(Map<String, Wait> waits) {
        statuses.keySet().retainAll(waits.keySet());
        waits.forEach(this::announce);
        long start = time.nanoTime();
        Duration length =
                withBackoff(waits.values().stream().map(Wait::pause).reduce(Cordon.RENEWAL, MoveDraft::shorter));
        Signal before = signal();
        while (time.since(start).compareTo(length) < 0
                && signal() == before
                && working.values().stream().noneMatch(work -> work.ended().isDone())) {
            services.progress().show(List.copyOf(statuses.values()));
            Duration left = length.minus(time.since(start)).plusMillis(1);
            boolean isQuiet = working.isEmpty() && !services.progress().isLive();
            var _ = services.clock().pause().test(isQuiet ? left : MoveDraft.shorter(SLICE, left));
        }
    }

    /**
     * Lets a dry run wait while the region is being searched, or while AWS throttles its requests.
     *
     * @return true if the dry run must read again
     * @throws RollcallException if the round has failed for any other reason
     */
    public boolean pauseIfUnread(String name, RegionSnapshot view, Optional<Setback> setback, Duration timeout) {
        Optional<Wait> wait = setback.isPresent()
                ? setback.filter(one -> AwsErrors.isThrottling(one.error()) && !one.isFinal(view.at(), timeout))
                        .map(MoveDraft::retrying)
                : Optional.of(view.search().awaited()).filter(_ -> view.search().unread() > 0);
        if (wait.isPresent()) {
            pause(Map.of(name, wait.get()));
            return true;
        }
        services.progress().show(List.of());
        if (setback.isPresent()) {
            throw setback.get().error();
        }
        return false;
    }

    private void announce(String name, Wait wait) {
        Status known = statuses.get(name);
        if (wait.subject().isEmpty()) {
            if (wait.pause().isPositive()) {
                statuses.remove(name);
            }
        } else if (known != null && known.subject().equals(wait.subject())) {
            statuses.put(name, new Status(name, wait.subject(), wait.detail(), known.since()));
        } else {
            Status status = new Status(name, wait.subject(), wait.detail(), time.nanoTime());
            statuses.put(name, status);
            services.progress().began(status);
        }
    }

    /** The rounds slow down while requests fail, and further while AWS throttles them. */
    private Duration withBackoff(Duration wanted) {
        Optional<RollcallException> failure = failures.stream()
                .filter(RollcallException::isTransient)
                .max(Comparator.comparing(AwsErrors::isThrottling));
        if (failure.isEmpty()) {
            if (failures.isEmpty()) {
                outage.recovered();
            }
            backoff.restart();
            return wanted;
        }
        outage.failed(failure.get());
        Duration pause = backoff.nextPause();
        return AwsErrors.isThrottling(failure.get()) ? pause.multipliedBy(2) : pause;
    }

    /** Runs rounds until each turn has ended or is ready for the caller's block. */
    void runTurns() {
        while (true) {
            ReadNeeds needs = needs();
            RegionSnapshot view = read(needs, () -> needs);
            List<TurnMove> moves = turns().stream()
                    .map(turn -> TurnPlanner.plan(turn, view, new TurnOrder.Proceed(Set.of())))
                    .toList();
            apply(view, moves);
            Map<String, Wait> waits = new LinkedHashMap<>();
            for (TurnMove move : moves) {
                TurnPhase now =
                        Objects.requireNonNull(turns.get(move.turn().name())).phase();
                if (!(now instanceof TurnPhase.Ended || now instanceof TurnPhase.Running)) {
                    waits.put(move.turn().name(), move.waiting());
                }
            }
            if (waits.isEmpty()) {
                return;
            }
            pause(waits);
        }
    }

    ReadNeeds needs() {
        return ReadNeeds.of(turns().stream()
                .filter(turn -> !(turn.phase() instanceof TurnPhase.Ended))
                .toList());
    }

    /** Changes a turn unless its block has ended, and returns true if it did. */
    boolean updateIfRunning(Turn turn, UnaryOperator<Turn> change) {
        synchronized (turns) {
            Turn now = Objects.requireNonNull(turns.get(turn.name()));
            boolean isRunning = now.phase() instanceof TurnPhase.Running;
            if (isRunning) {
                put(change.apply(now));
            }
            return isRunning;
        }
    }

    /** Marks the cordons of the unfinished turns as abandoned, and logs what is out. It reads nothing, and repeats no request. */
    synchronized void abandon() {
        working.values().forEach(RunningWork::cancel);
        boolean isInterrupted = Thread.interrupted();
        try {
            last.ifPresent(view -> {
                List<TurnMove> moves = turns().stream()
                        .map(turn -> TurnPlanner.plan(turn, view, new TurnOrder.Abandon()))
                        .toList();
                var _ = new StepRunner(services, view, () -> false, turns).run(moves, (_, _) -> {});
            });
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
