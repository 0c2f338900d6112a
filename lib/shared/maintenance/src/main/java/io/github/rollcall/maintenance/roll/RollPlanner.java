package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonHold;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.roll.FleetHost.Standing;
import io.github.rollcall.maintenance.roll.RollMemory.Stage;
import io.github.rollcall.maintenance.turn.OtherRun;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.Setback;
import io.github.rollcall.maintenance.turn.Terms;
import io.github.rollcall.maintenance.turn.Turn;
import io.github.rollcall.maintenance.turn.TurnMember;
import io.github.rollcall.maintenance.turn.TurnMove;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnOrder;
import io.github.rollcall.maintenance.turn.TurnPhase;
import io.github.rollcall.maintenance.turn.TurnPlanner;
import io.github.rollcall.maintenance.turn.TurnProgress;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides which turns of a roll begin, wait or stop, and when the roll is over. It is a pure function of the memory, the turns and one read. */
@NullMarked
final class RollPlanner {
    private static final int MOST_EXTRA_PASSES = 2;

    /** The requests of one round must fit into the life of its snapshot. The next round begins further turns. */
    private static final int MOST_STARTS_PER_ROUND = 10;

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration SOON = Duration.ofSeconds(1);

    private final RollTerms terms;
    private final RollMemory memory;
    private final FleetView fleet;
    private final RegionSnapshot view;
    private final Map<String, FleetHost> hosts = new LinkedHashMap<>();
    private final Map<String, Turn> turns = new LinkedHashMap<>();
    private final List<TurnMove> begun = new ArrayList<>();
    private final Set<String> ongoingWaits = new HashSet<>();
    private Optional<Wait> waiting = Optional.empty();
    private Optional<RollOutline> outline = Optional.empty();

    private RollPlanner(RollTerms terms, RollMemory memory, FleetView fleet) {
        this.terms = terms;
        this.memory = memory;
        this.fleet = fleet;
        view = fleet.region();
        new FleetSurvey(terms, fleet, memory).hosts().forEach(host -> hosts.put(host.id(), host));
        for (FleetHost host : hosts.values()) {
            Membership group = fleet.memberships().get(host.host().id());
            if (group != null
                    && group.state().equals(FleetSurvey.STANDBY)
                    && host.standing().needsTurn()) {
                memory.standbys.add(host.id());
            }
        }
    }

    static RollPlan plan(RollTerms terms, RollMemory memory, List<Turn> turns, FleetView fleet) {
        return new RollPlanner(terms, memory.copy(), fleet).plan(turns);
    }

    private RollPlan plan(List<Turn> current) {
        current.forEach(this::noteProgress);
        if (view.signal() != RegionSnapshot.Signal.NONE && !(memory.stage instanceof Stage.Ending)) {
            stop("interrupted");
        }
        List<HarmRule.Finding> findings = hosts.values().stream()
                .filter(memory::isFinished)
                .map(this::judge)
                .toList();
        Optional<Wait> hold = memory.stage instanceof Stage.Ending
                ? Optional.empty()
                : unread().or(this::otherRoll).or(() -> harm(findings));
        waiting = hold;
        if (hold.isEmpty() && memory.stage instanceof Stage.Starting) {
            start();
        }
        Map<String, TurnOrder> orders = new LinkedHashMap<>();
        turns.values().forEach(turn -> orders.put(turn.name(), order(turn, hold)));
        if (hold.isEmpty() && memory.stage instanceof Stage.Rolling rolling) {
            beginTurns(rolling);
            endIfComplete(findings);
        }
        List<TurnMove> moves = new ArrayList<>();
        turns.values()
                .forEach(turn -> moves.add(
                        TurnPlanner.plan(turn, view, unlessOver(Objects.requireNonNull(orders.get(turn.name()))))));
        if (memory.stage instanceof Stage.Rolling) {
            moves.addAll(begun);
        }
        // A round whose read is incomplete cannot tell that a wait has ended.
        if (fleet.setback().isEmpty() && fleet.isComplete()) {
            memory.waits.keySet().retainAll(ongoingWaits);
            memory.awaitedJobs.keySet().retainAll(ongoingWaits);
        }
        return new RollPlan(
                memory,
                moves,
                missedRolls(),
                moves.isEmpty() && memory.stage instanceof Stage.Stopping ? withdrawn(findings) : List.of(),
                waiting,
                outline,
                report(findings));
    }

    private FleetHost host(Turn turn) {
        return Objects.requireNonNull(hosts.get(turn.name()));
    }

    private void stop(String problem) {
        memory.stop(new RollcallException(ExitCode.TEMPORARY, problem), Optional.empty());
    }

    /** Starts or continues a wait, and returns true if it has lasted this long. It ends in the first round that does not continue it. */
    private boolean hasLasted(String wait, Duration limit) {
        ongoingWaits.add(wait);
        return view.since(memory.waits.computeIfAbsent(wait, _ -> view.at())).compareTo(limit) >= 0;
    }

    private void await(String subject, String detail) {
        waiting = waiting.or(() -> Optional.of(new Wait(subject, detail, INTERVAL)));
    }

    /** Records a turn's outcome as soon as it is certain. A turn that has withdrawn its cordon goes back into the queue. */
    private void noteProgress(Turn turn) {
        TurnPhase phase = turn.phase();
        boolean hasStarted =
                !(phase instanceof TurnPhase.Departing || phase instanceof TurnPhase.TakingOver || turn.isUndone());
        memory.hasDeregistered |= !(phase instanceof TurnPhase.Waiting
                || phase instanceof TurnPhase.Cordoned
                || phase instanceof TurnPhase.Deleting);
        if (phase instanceof TurnPhase.Marked && !memory.isFinished(host(turn))) {
            Set<Placement> served = turn.all().stream()
                    .filter(TurnMember::isBackInService)
                    .map(TurnMember::placement)
                    .collect(Collectors.toSet());
            memory.finished.put(turn.name(), new RollMemory.Finish(turn.hosts().getFirst(), served, view.at()));
        }
        boolean isInTurn = hasStarted
                && !memory.isFinished(host(turn))
                && !(phase instanceof TurnPhase.Ended || phase instanceof TurnPhase.Deleting);
        if (isInTurn && host(turn).standing() == Standing.TERMINATING) {
            stop(turn.name() + " began to terminate during its turn, and the command may have caused that");
        }
        turn.failure().ifPresent(error -> memory.stop(error, Optional.of(turn.name())));
        if (phase instanceof TurnPhase.Failed failed && !memory.isFinished(host(turn))) {
            memory.failed.put(turn.name(), failed);
        }
        boolean isWithdrawn = phase instanceof TurnPhase.Waiting
                && turn.written().isEmpty()
                && turn.setback().isEmpty();
        if (!(phase instanceof TurnPhase.Ended) && !isWithdrawn) {
            turns.put(turn.name(), turn);
        }
    }

    /** Unknown is never success, so nothing begins or ends by an incomplete read. */
    private Optional<Wait> unread() {
        if (fleet.setback().isEmpty()) {
            return Optional.of(view.search().awaited()).filter(_ -> !fleet.isComplete());
        }
        Setback setback = fleet.setback().get();
        // No host is out yet, so the roll does not wait if AWS is unreachable or there are no credentials.
        boolean isHopeless = memory.stage instanceof Stage.Starting
                && AwsErrors.code(setback.error()).isEmpty();
        if (isHopeless || setback.isFinal(view.at(), terms.timeout())) {
            memory.stop(setback.error(), Optional.empty());
        }
        return Optional.of(new Wait("AWS", setback.error().problem(), SOON));
    }

    /** Of two rolls on the same hosts, the one that started later gives way. So does one that may have been taken for dead. */
    private Optional<Wait> otherRoll() {
        List<Cordon> others = view.cordonedHosts()
                .flatMap(host -> host.cordons().stream().filter(cordon -> isOfAnotherRoll(host, cordon)))
                .toList();
        boolean isInDoubt = turns.values().stream().anyMatch(turn -> turn.holds(view, CordonHold.DOUBTFUL));
        if (others.isEmpty()) {
            return Optional.of(new Wait("the renewal of the cordon", "", INTERVAL))
                    .filter(_ -> isInDoubt);
        }
        var _ = hasLasted(TurnProgress.OTHER_RUN, Duration.ZERO);
        Instant since = view.now().minus(view.since(Objects.requireNonNull(memory.waits.get(TurnProgress.OTHER_RUN))));
        OtherRun other = OtherRun.among(terms.fleet(), others, since).orElseThrow();
        List<Cordon> own = turns.values().stream()
                .flatMap(turn -> turn.written().values().stream())
                .toList();
        if (own.isEmpty()) {
            outline = Optional.of(outline(Optional.of(other))).filter(_ -> memory.stage instanceof Stage.Starting);
            if (other.isAlive()) {
                memory.stop(other.refusal(), Optional.empty());
            }
            return Optional.of(other.awaited());
        }
        if (isInDoubt
                || (!memory.hasDeregistered
                        && others.stream().anyMatch(cordon -> TakeoverRule.isOlder(cordon, own.getFirst())))) {
            memory.stop(other.refusal(), Optional.empty());
        }
        return Optional.empty();
    }

    private boolean isOfAnotherRoll(InstanceCordons cordoned, Cordon cordon) {
        return cordon.origin().task() instanceof Cordon.Task.Roll(String other)
                && !memory.isOwn(cordon)
                && view.run(cordon) == Run.RUNNING
                && (other.equals(terms.key())
                        || selected()
                                .filter(host -> host.standing().needsTurn())
                                .anyMatch(host -> host.id().equals(cordoned.id()) || isIn(other, host)));
    }

    private boolean isIn(String otherFleet, FleetHost host) {
        return Optional.ofNullable(fleet.memberships().get(host.host().id()))
                        .filter(group -> otherFleet.equals("asg/" + group.group()))
                        .isPresent()
                || view.rowsOf(host.host()).stream()
                        .anyMatch(row -> row.balancer().key().equals(otherFleet)
                                && row.health().member().id().equals(host.id()));
    }

    private HarmRule.Finding judge(FleetHost host) {
        HarmRule.Finding finding = HarmRule.judge(terms, view, host, finish(host), memory.failing.contains(host.id()));
        if (finding.condition() == HarmRule.Condition.FINE) {
            memory.failing.remove(host.id());
        } else if (finding.condition().compareTo(HarmRule.Condition.FAILING) >= 0) {
            memory.failing.add(host.id());
        }
        return finding;
    }

    private RollMemory.Finish finish(FleetHost host) {
        return Objects.requireNonNull(memory.finished.get(host.id()));
    }

    /** No command starts, and the roll does not end, while a finished host fails. */
    private Optional<Wait> harm(List<HarmRule.Finding> findings) {
        List<HarmRule.Finding> harm = HarmRule.harm(findings);
        for (HarmRule.Finding one : harm) {
            if (one.condition() == HarmRule.Condition.EMPTIED) {
                stop(one.host() + " fails after its command, and its load balancer has no healthy member left ("
                        + one.detail() + ")");
            } else if (one.condition() == HarmRule.Condition.REPLACED) {
                stop(one.host() + " failed after its command, and is being replaced");
            } else if (hasLasted("harm " + one.host(), HarmRule.TOLERANCE)) {
                stop(one.host() + " has failed for " + Durations.format(HarmRule.TOLERANCE) + " after its command ("
                        + one.detail() + ")");
            }
        }
        return harm.stream().findFirst().map(one -> new Wait("a finished host", one.detail(), SOON.multipliedBy(2)));
    }

    private RollOutline outline(Optional<OtherRun> otherRoll) {
        return RollOutline.of(terms, fleet, List.copyOf(hosts.values()), otherRoll);
    }

    private void start() {
        RollOutline first = outline(Optional.empty());
        outline = Optional.of(first);
        first.turns().forEach(host -> memory.batch.add(host.id()));
        memory.stage = first.refusals().isEmpty()
                ? new Stage.Rolling(first.parallel(), first.outages())
                : new Stage.Stopping(first.refusals().getFirst(), Optional.empty());
    }

    private Stream<FleetHost> selected() {
        return hosts.values().stream().filter(terms::selects);
    }

    private List<FleetHost> pending() {
        return selected()
                .filter(host ->
                        host.standing().needsTurn() && !memory.isFinished(host) && !turns.containsKey(host.id()))
                .toList();
    }

    private long active() {
        return turns.values().stream()
                        .filter(turn -> !memory.isFinished(host(turn)))
                        .count()
                + begun.size();
    }

    /** Returns what a turn is told while the roll goes on. */
    private TurnOrder order(Turn turn, Optional<Wait> hold) {
        TurnPhase phase = turn.phase();
        FleetHost host = host(turn);
        if (phase instanceof TurnPhase.Marked) {
            return hasLaterCordon(turn) ? new TurnOrder.Release() : new TurnOrder.Proceed(Set.of());
        }
        boolean isBeforeDrain = phase instanceof TurnPhase.Waiting || phase instanceof TurnPhase.Cordoned;
        boolean isBeforeCommand = phase instanceof TurnPhase.Departing || phase instanceof TurnPhase.TakingOver;
        Optional<TurnOrder.Disposal> disposal = switch (host.standing()) {
            case TERMINATING -> Optional.of(TurnOrder.Disposal.FORGET);
            case INACTIVE -> Optional.of(TurnOrder.Disposal.KEEP_OUT).filter(_ -> isBeforeCommand);
            case TAKEN_OUT -> Optional.of(TurnOrder.Disposal.RETURN).filter(_ -> isBeforeCommand);
            case DEREGISTERED -> Optional.of(TurnOrder.Disposal.RETURN).filter(_ -> isBeforeDrain);
            case LEFT_OUT, UNHEALTHY, HEALTHY, NAMED_WHILE_OUT, INITIAL, BUSY -> Optional.empty();
        };
        if (disposal.isPresent()) {
            return new TurnOrder.Skip(host.reason(), disposal.get());
        }
        // A job can start until the cordon is visible, so the command waits for the runs that are going after the
        // drain.
        Optional<String> job = Optional.of(turn)
                .filter(_ -> isBeforeCommand && !isBeforeDrain)
                .flatMap(_ -> phase instanceof TurnPhase.Draining
                        ? jobsOn(host).stream()
                                .map(RollWork.JobRun::description)
                                .findFirst()
                        : awaitJobs("jobs after the drain of ", host));
        return hold.or(() -> job.map(run -> new Wait("a job", run, INTERVAL)))
                .<TurnOrder>map(TurnOrder.Hold::new)
                .orElse(new TurnOrder.Proceed(Set.of()));
    }

    /** A roll has a cordon at every moment, so that another roll sees it. A cordon can be withdrawn until its members leave. */
    private boolean hasLaterCordon(Turn marked) {
        return turns.values().stream()
                .anyMatch(other -> !other.written().isEmpty()
                        && switch (other.phase()) {
                            case TurnPhase.Waiting _, TurnPhase.Cordoned _, TurnPhase.Deleting _ -> false;
                            case TurnPhase.Marked _ ->
                                other.since() > marked.since()
                                        || (other.since() == marked.since()
                                                && other.name().compareTo(marked.name()) > 0);
                            case TurnPhase _ -> host(other).standing() != Standing.TERMINATING;
                        });
    }

    private TurnOrder unlessOver(TurnOrder order) {
        return switch (memory.stage) {
            case Stage.Stopping _ ->
                order instanceof TurnOrder.Skip
                        ? order
                        : new TurnOrder.Stop(new RollcallException(ExitCode.TEMPORARY, "the roll has stopped"));
            case Stage.Ending _ -> new TurnOrder.Release();
            case Stage.Starting _, Stage.Rolling _ -> order;
        };
    }

    private List<RollWork.JobRun> jobsOn(FleetHost host) {
        return fleet.jobs().getOrDefault(host.host().id(), List.of());
    }

    /** Returns a run that was going when this wait began and still is. Later runs do not count, so that the wait ends. */
    private Optional<String> awaitJobs(String kind, FleetHost host) {
        String wait = kind + host.id();
        boolean isOverdue = hasLasted(wait, terms.timeout());
        Optional<String> run = memory.awaitedJobs.computeIfAbsent(wait, _ -> jobsOn(host)).stream()
                .filter(jobsOn(host)::contains)
                .map(RollWork.JobRun::description)
                .findFirst();
        run.filter(_ -> isOverdue)
                .ifPresent(description -> stop("the job " + description + ", and has not ended in "
                        + Durations.format(terms.timeout()) + ", so its host did not get the command"));
        return run;
    }

    /** The first host has its turn alone. After it, the next turn begins as soon as one ends. */
    private void beginTurns(Stage.Rolling rolling) {
        List<FleetHost> pending = pending();
        if (active() == 0
                && !pending.isEmpty()
                && pending.stream().noneMatch(host -> memory.batch.contains(host.id()))) {
            if (++memory.pass > MOST_EXTRA_PASSES) {
                stop("hosts are still joining " + terms.fleet() + " after " + MOST_EXTRA_PASSES
                        + " extra passes, such as " + pending.getFirst().id());
                return;
            }
            memory.batch.clear();
            pending.forEach(host -> memory.batch.add(host.id()));
        }
        int limit = memory.finished.isEmpty() ? 1 : rolling.parallel();
        List<FleetHost> queue = pending.stream()
                .filter(host -> memory.batch.contains(host.id()))
                .sorted(Comparator.comparing(host -> !jobsOn(host).isEmpty()))
                .toList();
        for (FleetHost host : queue) {
            if (active() >= limit) {
                return;
            }
            if (begun.size() == MOST_STARTS_PER_ROUND) {
                waiting = Optional.of(new Wait("", "", SOON));
                return;
            }
            if (isDue(host)) {
                begin(host, rolling);
            }
        }
    }

    /** Returns false while a host is awaited. Each such wait ends at the timeout. */
    private boolean isDue(FleetHost host) {
        if (host.standing() == Standing.BUSY) {
            if (hasLasted("busy " + host.id(), terms.timeout())) {
                stop(host.id() + " could not have its turn in " + Durations.format(terms.timeout()) + ", because "
                        + host.reason());
            }
            await(host.id(), host.reason());
            return false;
        }
        // A new host may still be starting. If it does not come into service, the command may be what it needs.
        boolean isStarting = host.standing() == Standing.INITIAL
                || (memory.pass > 0
                        && (host.standing() == Standing.UNHEALTHY
                                || RollOutline.unchecked(terms, host).isPresent())
                        && host.members().stream().noneMatch(member -> member.seen() == Was.HEALTHY));
        if (isStarting && !hasLasted("start " + host.id(), terms.timeout())) {
            await(host.id(), "it is new, and is not in service yet");
            return false;
        }
        Optional<String> job = awaitJobs("jobs on ", host);
        job.ifPresent(run -> await("a job", run));
        return job.isEmpty();
    }

    /** A turn begins only if its own planner writes the cordon now. The guard thus lowers the number of turns. */
    private void begin(FleetHost host, Stage.Rolling rolling) {
        Optional<RollcallException> refusal = RollOutline.unchecked(terms, host);
        if (refusal.isPresent()) {
            memory.stop(refusal.get(), Optional.empty());
            return;
        }
        String instance = host.host().id();
        int earlier = memory.turnsOn.getOrDefault(instance, 0);
        Terms ofTurn = new Terms(
                new Terms.Roll(terms.key(), rolling.outages(), terms.drain(), terms.has(RollTerms.Flag.READY)),
                host.scope(),
                origin(),
                terms.timeout());
        // The turns share an ID if they can, so that one request renews all their cordons.
        String cordonId = memory.cordonId + (earlier == 0 ? "" : "-" + earlier);
        Set<Placement> claimed = begun.stream()
                .flatMap(move -> move.turn().members().keySet().stream())
                .collect(Collectors.toSet());
        TurnMove move = TurnPlanner.plan(
                Turn.of(host.id(), cordonId, ofTurn, List.of(instance), host.members(), view.at()),
                view,
                new TurnOrder.Proceed(claimed));
        if (move.next().isPresent()) {
            begun.add(move);
            memory.turnsOn.put(instance, earlier + 1);
            return;
        }
        Optional<RollcallException> obstacle = move.waiting().refusal();
        // The roll's own turns can be the obstacle, and they have their own timeouts.
        if (active() == 0) {
            await(move.waiting().subject(), move.waiting().detail());
            if (obstacle.isPresent() && hasLasted("blocked " + host.id(), terms.timeout())) {
                memory.stop(obstacle.get(), Optional.empty());
            }
        }
    }

    private void endIfComplete(List<HarmRule.Finding> findings) {
        if (active() > 0 || !pending().isEmpty() || !(memory.stage instanceof Stage.Rolling)) {
            return;
        }
        Optional<HarmRule.Finding> unconfirmed = findings.stream()
                .filter(one -> one.condition() == HarmRule.Condition.UNCONFIRMED)
                .findFirst();
        if (unconfirmed.isEmpty()) {
            memory.stage = new Stage.Ending();
        } else if (hasLasted("the last health checks", terms.timeout())) {
            stop(unconfirmed.get().host() + " is not known to be healthy after its command ("
                    + unconfirmed.get().detail() + ")");
        } else {
            waiting = Optional.of(new Wait("a finished host", unconfirmed.get().detail(), SOON));
        }
    }

    /** A host that is out has missed the roll as soon as another host has the release. A roll of only other hosts does not count. */
    private List<RollPlan.Missed> missedRolls() {
        if (memory.finished.isEmpty() && !(memory.stage instanceof Stage.Ending)) {
            return List.of();
        }
        return hosts.values().stream()
                .filter(host -> terms.concerns(host)
                        && !(terms.selects(host) && host.standing().needsTurn()))
                .filter(host -> host.standing() != Standing.TERMINATING && !memory.isFinished(host))
                .flatMap(host -> host.host().cordons().stream()
                        .filter(cordon -> cordon.coversInstance()
                                && (cordon.kind() == Kind.LASTING || view.run(cordon) == Run.ABANDONED))
                        .filter(cordon -> memory.missedBy.add(host.host().id() + " " + cordon.id()))
                        .map(cordon -> new RollPlan.Missed(host.host(), cordon.id())))
                .toList();
    }

    private Cordon.Origin origin() {
        return new Cordon.Origin(
                memory.owner, view.now(), "a roll of " + terms.key(), new Cordon.Task.Roll(terms.key()));
    }

    /** A host that the release has withdrawn is no longer listed. A cordon that keeps nothing out lets the next roll find it. */
    private List<RollPlan.Withdrawn> withdrawn(List<HarmRule.Finding> findings) {
        return HarmRule.harm(findings).stream()
                .filter(one -> one.condition() == HarmRule.Condition.WITHDRAWN)
                .map(one -> Objects.requireNonNull(hosts.get(one.host())))
                .filter(host -> host.standing() != Standing.INACTIVE)
                .map(host -> new RollPlan.Withdrawn(
                        host.host(),
                        new Cordon(
                                memory.cordonId + "-"
                                        + memory.turnsOn.merge(host.host().id(), 1, Integer::sum),
                                Kind.TEMPORARY,
                                Cordon.State.RETURNING,
                                new Cordon.Scope.Members(),
                                origin(),
                                Optional.empty(),
                                finish(host).served().stream()
                                        .map(member -> new Cordon.Removed(member, Was.HEALTHY))
                                        .toList())))
                .toList();
    }

    private RollReport report(List<HarmRule.Finding> findings) {
        Map<String, String> unhealthy = new LinkedHashMap<>();
        findings.stream()
                .filter(one -> one.condition() != HarmRule.Condition.FINE)
                .forEach(one -> unhealthy.put(one.host(), one.detail()));
        Map<String, String> skipped = new LinkedHashMap<>();
        List<FleetHost> others = selected()
                .filter(host -> !memory.isFinished(host) && !memory.failed.containsKey(host.id()))
                .toList();
        others.stream()
                .filter(host -> !host.standing().needsTurn() && !turns.containsKey(host.id()))
                .forEach(host -> skipped.put(host.id(), host.reason()));
        return new RollReport(
                List.copyOf(memory.finished.keySet()),
                unhealthy,
                new LinkedHashMap<>(memory.failed),
                skipped,
                others.size() - skipped.size(),
                memory.stage instanceof Stage.Stopping stopping ? Optional.of(stopping.cause()) : Optional.empty());
    }
}
