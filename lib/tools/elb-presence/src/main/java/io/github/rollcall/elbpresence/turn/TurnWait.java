package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.elbpresence.targets.StopWaits;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.elbpresence.turn.TargetTurn.Departure;
import io.github.rollcall.elbpresence.turn.TurnRule.Reserve;
import io.github.rollcall.elbpresence.turn.TurnRule.Verdict;
import io.github.rollcall.elbpresence.turn.WaitRule.Stay;
import io.github.rollcall.elbpresence.turn.WaitRule.Stop;
import io.github.rollcall.elbpresence.turn.WaitRule.TargetState;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.SystemdStop;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a restarting host in service until {@link TurnRule} lets it leave all its targets in the same slot, or {@link WaitRule} ends
 * the wait. For one stop.
 */
@NullMarked
public final class TurnWait {
    /**
     * The end of the wait.
     *
     * @param kept the targets in which the host stays registered
     * @param deregistered the targets that have accepted its deregistration
     */
    public record Turn(Set<Target> kept, Set<Target> deregistered) {}

    /** This covers a peer that stays out for AWS's default deregistration delay, and its health checks. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /** The hosts of a fleet spread their requests over this part of a slot. */
    private static final int JITTER_MILLIS = 2_000;

    /** The unit's mark of a final stop is a file, which is polled. */
    private static final Duration MARK_POLL = Duration.ofSeconds(1);

    /** This is systemd's default time for a service to stop. */
    private static final Duration SERVER_STOP = Duration.ofSeconds(90);

    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

    private static final String RUNBOOK = "; to end the wait, see docs/elb-presence-runbook.md#ending-the-wait";

    private final Log log = Log.of("elb-presence");
    private final List<TargetTurn> targets;
    private final BiFunction<List<String>, List<Ref>, List<Target>> otherTargets;
    private final Duration longestDeparture;
    private final Duration longestWait;
    private final Map<String, String> variables;
    private final SystemdStop systemd;
    private final OutageMark outageMark;
    private final Period period;
    private final BiConsumer<String, Runnable> threads;
    private final Consumer<String> statusPage;
    private final long start;
    private final Instant expiry;
    private final Set<Target> deregistered = new LinkedHashSet<>();
    private String shown = "";

    /**
     * Creates a wait that begins now.
     *
     * @param otherTargets creates the targets that the unit's next settings name
     * @param period ends when the host must leave every target immediately
     * @param threads starts a named task in the background
     * @param statusPage receives each new description of the wait
     */
    public TurnWait(
            List<Target> targets,
            BiFunction<List<String>, List<Ref>, List<Target>> otherTargets,
            TimingOptions timing,
            StopWaits waits,
            SystemdStop systemd,
            OutageMark outageMark,
            Period period,
            BiConsumer<String, Runnable> threads,
            Consumer<String> statusPage) {
        this.targets = targets.stream()
                .map(target -> new TargetTurn(
                        target, waits.lingerAfter(target.knownDrainTime().orElse(Duration.ZERO), targets)))
                .toList();
        this.otherTargets = otherTargets;
        this.longestWait = PATIENCE.plus(waits.longestDeparture(targets));
        this.longestDeparture = timing.stopTimeout.plus(waits.longestDeparture(targets));
        this.variables = timing.variables();
        this.systemd = systemd;
        this.outageMark = outageMark;
        this.period = period.orUntil(systemd::isFinal);
        this.threads = threads;
        this.statusPage = statusPage;
        this.start = period.nanoTime();
        this.expiry = now().plus(longestWait).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns when the departure may begin. The result is empty if the host must leave every target as in any other stop. */
    public Optional<Turn> run() {
        if (period.isOver()) {
            return Optional.empty();
        }
        systemd.extendTimeout(longestWait.plus(longestDeparture).plus(SERVER_STOP), period.timeline());
        // This read also finds a peer that leaves in the first slot, and is no longer listed afterwards.
        read(0);
        Optional<Turn> turn = turnWithoutHealthyHost();
        if (turn.isEmpty()) {
            show("half of the hosts must stay in service");
        }
        while (turn.isEmpty() && !period.isOver()) {
            turn = awaitNextSlot();
        }
        turn = turn.map(this::leavingDroppedTargets);
        systemd.status("leaving");
        if (period.isOver()) {
            log.info(
                    "no longer waiting for its turn, because of a stop, a notice or a crash",
                    "after",
                    period.since(start));
            return Optional.empty();
        }
        turn.get().kept.forEach(target -> target.log().info("the instance stays registered, so it is not drained"));
        return turn;
    }

    /** The host leaves a target for a change of the settings only if AWS shows that the next targets exist and are others. */
    private Turn leavingDroppedTargets(Turn turn) {
        DroppedTargets dropped = new DroppedTargets(variables, systemd.restartReport());
        Set<String> labels = dropped.labels();
        List<Target> candidates = turn.kept.stream()
                .filter(target -> labels.contains(target.label()))
                .toList();
        if (candidates.isEmpty()) {
            return turn;
        }
        CompletableFuture<Optional<Set<Target>>> lookup = new CompletableFuture<>();
        threads.accept("next targets", () -> {
            lookup.complete(confirm(dropped, candidates));
            period.wakeup().wake();
        });
        period.await(lookup::isDone, LOOKUP_TIMEOUT);
        Optional<Set<Target>> confirmed = lookup.getNow(Optional.empty());
        if (confirmed.isEmpty() && !period.isOver()) {
            candidates.forEach(target -> target.log()
                    .warn("the new settings do not name this target, but their own targets could not be read;"
                            + " if the instance must leave this target, run --deregister-only for it later"));
        }
        Set<Target> kept = new LinkedHashSet<>(turn.kept);
        confirmed.ifPresent(kept::removeAll);
        return new Turn(kept, turn.deregistered);
    }

    private Optional<Set<Target>> confirm(DroppedTargets dropped, List<Target> candidates) {
        try {
            return Optional.of(dropped.confirm(candidates, otherTargets));
        } catch (RollcallException e) {
            log.warn("cannot read a target of the new settings: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the verdicts of the targets that respond in time. */
    private Map<TargetTurn, Verdict> read(long slot) {
        Map<TargetTurn, Verdict> verdicts = startForEach(targets, target -> target.read(slot, reserve()));
        period.await(() -> verdicts.size() == targets.size(), TurnRule.WINDOW);
        return verdicts;
    }

    private Optional<Turn> turnWithoutHealthyHost() {
        Map<Target, TargetState> states = states();
        Optional<Stay> stay = WaitRule.withoutHealthyHost(stop(), states.values());
        if (period.isOver() || stay.isEmpty()) {
            return Optional.empty();
        }
        log.info("no host is healthy, so the restart does not wait for a turn or a drain");
        return Optional.of(staying(stay.get(), states));
    }

    private Optional<Turn> awaitNextSlot() {
        long slot = now().toEpochMilli() / TurnRule.SLOT.toMillis() + 1;
        Instant begin = Instant.ofEpochMilli(slot * TurnRule.SLOT.toMillis());
        Duration pause = Duration.between(now(), begin)
                .plusMillis((long) (period.timeline().random() * JITTER_MILLIS));
        Duration left = longestWait.minus(period.since(start));
        if (left.compareTo(pause) <= 0) {
            return sleep(left) ? Optional.of(expire()) : Optional.empty();
        }
        if (!sleep(pause)) {
            return Optional.empty();
        }
        Map<TargetTurn, Verdict> verdicts = read(slot);
        return turnWithoutHealthyHost().or(() -> turnInSlot(verdicts, begin)).or(this::turnInAwsOutage);
    }

    private Optional<Turn> turnInAwsOutage() {
        Map<Target, TargetState> states = states();
        Optional<Stay> stay = WaitRule.inAwsOutage(stop(), states.values());
        if (period.isOver() || stay.isEmpty()) {
            return Optional.empty();
        }
        log.warn(
                "AWS is failing, so the restart no longer waits for its turn",
                "target",
                select(states, TargetState::isAwsFailing).iterator().next().label(),
                "after",
                period.since(start));
        outageMark.set();
        return Optional.of(staying(stay.get(), states));
    }

    private Turn staying(Stay stay, Map<Target, TargetState> states) {
        return switch (stay) {
            case EVERYWHERE -> new Turn(states.keySet(), Set.of());
            case UNLESS_DEREGISTERED ->
                new Turn(asSet(where(target -> !deregistered.contains(target.target()))), Set.copyOf(deregistered));
            case WHERE_NEEDED -> new Turn(select(states, TargetState::mayNeedHost), Set.of());
        };
    }

    private Optional<Turn> turnInSlot(Map<TargetTurn, Verdict> verdicts, Instant begin) {
        List<TargetTurn> waiting = where(target -> verdicts.getOrDefault(target, Verdict.WAIT) == Verdict.WAIT);
        if (!waiting.isEmpty()) {
            show(describe(waiting));
            return Optional.empty();
        }
        if (now().isBefore(begin) || now().isAfter(begin.plus(TurnRule.WINDOW))) {
            show("AWS responded too late for this attempt");
            return Optional.empty();
        }
        return deregister(where(target -> verdicts.get(target) != Verdict.STAY_REGISTERED))
                .map(done -> new Turn(asSet(where(target -> verdicts.get(target) == Verdict.STAY_REGISTERED)), done));
    }

    /** A deregistration that is retried could succeed in a later slot, in which the other hosts rely on this one. */
    private Optional<Set<Target>> deregister(List<TargetTurn> leaving) {
        Map<TargetTurn, Departure> results = startForEach(leaving, target -> target.deregister(period));
        period.await(() -> results.size() == leaving.size(), TurnRule.SLOT);
        Set<Target> accepted = asSet(where(target -> results.get(target) == Departure.ACCEPTED));
        deregistered.addAll(accepted);
        List<TargetTurn> postponed = leaving.stream()
                .filter(target -> results.getOrDefault(target, Departure.POSTPONED) == Departure.POSTPONED)
                .toList();
        if (!postponed.isEmpty()) {
            show(describe(postponed));
            return Optional.empty();
        }
        return Optional.of(accepted);
    }

    /** Sends a request for each target concurrently. The map receives each result when it arrives. */
    private <T> Map<TargetTurn, T> startForEach(List<TargetTurn> some, Function<TargetTurn, T> request) {
        Map<TargetTurn, T> results = new ConcurrentHashMap<>();
        for (TargetTurn target : some) {
            threads.accept(target.target().label(), () -> {
                results.put(target, request.apply(target));
                period.wakeup().wake();
            });
        }
        return results;
    }

    private Turn expire() {
        log.warn(
                "the wait for its turn has expired; restarting although requests may fail: " + describe(targets),
                "after",
                period.since(start));
        Map<Target, TargetState> states = states();
        return staying(WaitRule.atExpiry(stop(), states.values()), states);
    }

    /** Returns a snapshot, because a late response can arrive during a decision. */
    private Map<Target, TargetState> states() {
        Map<Target, TargetState> states = new LinkedHashMap<>();
        targets.forEach(target -> states.put(target.target(), target.state(reserve())));
        return states;
    }

    private static Set<Target> select(Map<Target, TargetState> states, Predicate<TargetState> condition) {
        return states.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private List<TargetTurn> where(Predicate<TargetTurn> condition) {
        return targets.stream().filter(condition).toList();
    }

    private static Set<Target> asSet(List<TargetTurn> some) {
        return some.stream().map(TargetTurn::target).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Reserve reserve() {
        return WaitRule.reserve(stop(), period.since(start));
    }

    private Stop stop() {
        return systemd.isRestart() ? Stop.RESTART : Stop.MAY_BE_FINAL;
    }

    private String describe(List<TargetTurn> some) {
        return some.stream().map(target -> target.describe(reserve())).collect(Collectors.joining("; "));
    }

    private void show(String reason) {
        if (!reason.equals(shown) && !period.isOver()) {
            shown = reason;
            String text = "waiting for its turn to restart, at most until " + expiry + ": " + reason + RUNBOOK;
            log.info(text);
            systemd.status(text);
            statusPage.accept(text);
        }
    }

    /** Returns false if the period is over. */
    private boolean sleep(Duration time) {
        if (!systemd.canBeFinal()) {
            return period.sleep(time);
        }
        long from = period.nanoTime();
        for (Duration left = time; left.compareTo(MARK_POLL) > 0; left = time.minus(period.since(from))) {
            if (!period.sleep(MARK_POLL)) {
                return false;
            }
        }
        return period.sleep(time.minus(period.since(from)));
    }

    private Instant now() {
        return period.timeline().instant();
    }
}
