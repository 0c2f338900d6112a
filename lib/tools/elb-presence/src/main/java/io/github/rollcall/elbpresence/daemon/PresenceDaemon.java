package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.elbpresence.registration.Activity;
import io.github.rollcall.elbpresence.registration.DepartureGuard;
import io.github.rollcall.elbpresence.registration.Readiness;
import io.github.rollcall.elbpresence.registration.TargetRegistration;
import io.github.rollcall.elbpresence.registration.TargetRoute;
import io.github.rollcall.elbpresence.registration.TargetSet;
import io.github.rollcall.elbpresence.targets.MarkFile;
import io.github.rollcall.elbpresence.targets.StopWaits;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.elbpresence.turn.OutageMark;
import io.github.rollcall.elbpresence.turn.TurnWait;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.Participant;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.lifecycle.internal.ServiceSequence;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.Tool;
import io.github.rollcall.tool.internal.SpareThreads;
import io.github.rollcall.tool.internal.SystemdStart;
import io.github.rollcall.tool.internal.SystemdStop;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Keeps the instance registered and runs the command. {@link ServiceSequence} decides when and how it leaves. For one run. */
@NullMarked
public final class PresenceDaemon implements Participant {
    /** A stop waits this long for AWS when it only repeats a deregistration, because the host may be shutting down. */
    private static final Duration REPEAT_PATIENCE = Duration.ofSeconds(5);

    private static final String NOT_IN_FOREGROUND = "the command exited with 0 before the instance was in service;"
            + " it must stay in the foreground, as nginx does with -g 'daemon off;'";

    private final Log log = Log.of("elb-presence");
    private final List<Target> targets;
    private final TargetSet targetSet;
    private final TimingOptions timing;
    private final List<String> commandLine;
    private final StopWaits waits;
    private final SystemdStop systemd;
    private final Shutdown shutdown;
    private final Lifecycle lifecycle;
    private final Monitoring monitoring;
    private final Wakeup wakeup;
    private final OutageMark outageMark;
    private final AtomicInteger internalErrorCode = new AtomicInteger(ExitCode.OK);
    private final Threads threads = new Threads(this::internalError);
    private volatile List<? extends Activity> activities;
    private volatile Optional<SupervisedCommand> command = Optional.empty();
    private volatile Optional<Readiness> latestReadiness = Optional.empty();

    /** These follow a departure that a notice has begun before the stop. */
    private volatile List<DepartureGuard> guards = List.of();

    private volatile boolean mayHaveServed;
    private volatile boolean hasLeft;

    /** This is true if the previous process has restarted during an outage of AWS. */
    private volatile boolean followsOutage;

    /** The value says what a stop waits for. It is empty if the daemon takes no turns, and after the wait. */
    private volatile Optional<String> turnWait;

    /** The value is present if the instance has waited until its restart could begin. */
    private volatile Optional<TurnWait.Turn> turn = Optional.empty();

    /** The value is present if no target can be used until an operator changes something. The daemon then exits. */
    private volatile Optional<RollcallException> refusal = Optional.empty();

    public PresenceDaemon(
            TargetSet targets,
            TimingOptions timing,
            List<String> commandLine,
            Shutdown shutdown,
            Lifecycle lifecycle,
            Monitoring monitoring,
            Timeline timeline) {
        this.targets = targets.all();
        this.targetSet = targets;
        this.timing = timing;
        this.commandLine = commandLine;
        this.waits = timing.ofDaemon(commandLine);
        this.systemd = new SystemdStop(monitoring::tellSystemd, timing.variables(), timing.fileSystemRoot);
        this.shutdown = shutdown;
        this.lifecycle = lifecycle;
        this.monitoring = monitoring;
        this.wakeup = new Wakeup(timeline);
        this.outageMark = new OutageMark(timing.variables(), timing.fileSystemRoot, timeline);
        this.activities = registrations(Period.endless(timeline));
        this.turnWait = waits.takesTurns() ? Optional.of("waiting for its turn to restart") : Optional.empty();
    }

    /** Returns the current work on each target. Any thread may call this. */
    List<? extends Activity> activities() {
        return activities;
    }

    /** Returns what the daemon waits for, if it is stopping but still in service. Any thread may call this. */
    Optional<String> turnWait() {
        return shutdown.isRequested() ? turnWait : Optional.empty();
    }

    /** Runs until a stop is requested and the instance has left, and returns the exit code. */
    public int run() {
        if (!commandLine.isEmpty() && !shutdown.isRequested()) {
            // The command can use up the limit on threads. A departure needs two for each target, and one for its
            // warning. A wait for a turn and the extension of the timeout each need one more.
            SpareThreads.OF_PROCESS.keep(2 * targets.size()
                    + 1
                    + (waits.takesTurns() ? 1 : 0)
                    + (waits.afterExtension().isPresent() ? 1 : 0));
            waits.commandDeadline().ifPresent(deadline -> start("command deadline", () -> stopCommandAfter(deadline)));
            command = Optional.of(new SupervisedCommand(commandLine, shutdown, wakeup.timeline(), wakeup::wake));
        }
        if (timing.isShippedUnit()) {
            reportTurns();
        }
        targetSet.cordons().warnOfDenial();
        followsOutage = outageMark.isValid() && (commandLine.isEmpty() || command.isPresent());
        LeavePolicy policy = waits.policy(timing.stopTimeout, timing.stopTimeout, lifecycle.hasTerminationHook());
        ServiceSequence sequence = new ServiceSequence(lifecycle, policy, shutdown, wakeup, log);
        sequence.watchNotices(this, () -> {});
        return sequence.runDaemon(this, monitoring);
    }

    /** Stops the command in time for its manager. The departure continues, so a failing deregistration is still retried. */
    private void stopCommandAfter(Duration deadline) {
        Period.until(shutdown, wakeup.timeline()).sleep(Timeline.FOREVER);
        if (!new Period(wakeup, () -> hasLeft || !isServing()).sleep(deadline)
                || shutdown.signal().isEmpty()
                || isDrainingForHook()) {
            return;
        }
        if (!activities.stream().allMatch(activity -> activity instanceof TargetRoute route && route.hadTraffic())) {
            log.warn(
                    "AWS has not confirmed the deregistration; stopping the command, so requests may fail",
                    "after",
                    deadline);
        }
        command.ifPresent(SupervisedCommand::terminate);
    }

    /** A termination hook needs the whole drain. */
    private boolean isDrainingForHook() {
        return lifecycle.hasTerminationHook() && lifecycle.presence() instanceof Presence.Absent;
    }

    /** The units' script {@code watch-turn.sh} does nothing if this file names the unit's current run. */
    private void reportTurns() {
        MarkFile mark = new MarkFile(timing.variables(), ".takes-no-turns", log);
        systemd.invocation().filter(any -> !waits.takesTurns()).ifPresentOrElse(mark::set, mark::clear);
    }

    private void start(String name, Runnable task) {
        wakeup.timeline().start(name, () -> threads.watched(task));
    }

    private List<TargetRegistration> registrations(Period period) {
        return targets.stream()
                .map(target -> new TargetRegistration(target, timing, period))
                .toList();
    }

    @Override
    public void rejoin(Period period, Consumer<Boolean> isInService) {
        List<TargetRegistration> registrations = registrations(period);
        activities = registrations;
        targetSet.cordons().readAhead();
        guards = List.of();
        Readiness readiness = new Readiness(registrations, monitoring, log);
        if (command.isPresent() && latestReadiness.isEmpty()) {
            // At the timeout, systemd would also stop the command.
            new SystemdStart(monitoring::tellSystemd, timing.variables(), wakeup.timeline())
                    .extendTimeout(readiness::isWaitingForAws, () -> period.isOver() || readiness.isAnnounced());
        }
        latestReadiness = Optional.of(readiness);
        Duration idle = monitoring.isServed() ? DepartureGuard.INTERVAL : TimingOptions.NEVER;
        for (TargetRegistration registration : registrations) {
            Runnable afterRound = () -> afterRound(period, registration, readiness, isInService);
            start(registration.target().label(), () -> registration.keepRegistered(idle, afterRound));
        }
        if (lifecycle.hasTerminationHook() || !waits.drainTimeout().isZero()) {
            targets.forEach(target -> start(target.label(), () -> readDrainTime(target, period)));
        }
    }

    private synchronized void afterRound(
            Period period, TargetRegistration registration, Readiness readiness, Consumer<Boolean> isInService) {
        if (period.isOver()) {
            return;
        }
        refusal = readiness.permanentRefusal();
        if (refusal.isPresent()) {
            shutdown.request("cannot register with any target");
            return;
        }
        readiness.announceIfReady();
        mayHaveServed = mayHaveServed || registration.mayBeInService() || readiness.isAnnounced();
        if (readiness.isAnnounced()) {
            outageMark.clear();
        }
        isInService.accept(readiness.isInServiceEverywhere());
    }

    /** Reads the deregistration delay while the instance is in service, because AWS may throttle when it is needed. */
    private static void readDrainTime(Target target, Period period) {
        PollLoop.Subject read = polling -> {
            try {
                if (target.isInService()) {
                    polling.call(target::refreshDrainTime);
                    return true;
                }
                return false;
            } catch (RollcallException e) {
                target.log().debug("cannot read the deregistration delay: " + e.getMessage());
                return !e.isTransient();
            }
        };
        new PollLoop(period::nanoTime, target::random, period::sleep).run(List.of(read), Timeline.FOREVER);
    }

    @Override
    public void noticed(Presence.Absent notice) {
        // systemd must not wait for a registration: an instance in a warm pool has to finish booting.
        monitoring.ready(notice.describe());
        if (notice.deadline() != null) {
            start("deadline", this::warnIfLate);
        }
    }

    private void warnIfLate() {
        String advice = "see docs/lifecycle.md#choosing-the-timeouts";
        boolean endsBeforeDrain = waits.softDrain().isPresent() && !lifecycle.hasTerminationHook();
        if (lifecycle.warnIfLate(waits.longestDrain().plus(waits.linger()), advice) || endsBeforeDrain) {
            return;
        }
        targets.stream()
                .flatMap(target -> target.drainTime().stream())
                .max(Comparator.naturalOrder())
                .ifPresent(drain -> lifecycle.warnIfLate(drain.plus(waits.linger()), advice));
    }

    @Override
    public void awaitTurn(Period period) {
        try {
            outageMark.clear();
            Period serving = period.orUntil(() -> !isServing());
            if (waits.takesTurns() && shutdown.signal().isPresent() && mayWait(serving)) {
                TurnWait wait = new TurnWait(
                        targets,
                        targetSet::others,
                        timing,
                        waits,
                        systemd,
                        outageMark,
                        serving,
                        this::start,
                        text -> turnWait = Optional.of(text));
                turn = wait.run();
            }
            waits.afterExtension()
                    .ifPresent(timeout -> systemd.startTimeoutAfter(
                            () -> hasLeft,
                            timing.stopTimeout.plus(waits.longestDeparture(targets)),
                            timeout,
                            wakeup.timeline()));
        } finally {
            turnWait = Optional.empty();
        }
    }

    /**
     * systemd skips {@code ExecStop=} for a unit that is still starting, so its stop would look like a restart. After a restart in an
     * outage, the shipped units run that command themselves, shortly after the signal.
     */
    private boolean mayWait(Period period) {
        boolean isReady = latestReadiness.filter(Readiness::isAnnounced).isPresent();
        return isReady || (followsOutage && systemd.awaitRestart(period::sleep));
    }

    @Override
    public boolean hasTakenTurn() {
        return turn.isPresent();
    }

    @Override
    public void routesOfRestart(Consumer<Route> found) {
        routesAfter(turn.orElseThrow(), found);
    }

    @Override
    public void routes(Consumer<Route> found) {
        routesAfter(new TurnWait.Turn(Set.of(), Set.of()), found);
    }

    private void routesAfter(TurnWait.Turn taken, Consumer<Route> found) {
        if (refusal.isPresent()) {
            found.accept(Route.misconfigured(refusal.get(), log));
            return;
        }
        TargetRoute.UsedBy usedBy =
                waits.hasDefaultLinger() ? TargetRoute.UsedBy.DAEMON_WITH_DEFAULT_LINGER : TargetRoute.UsedBy.DAEMON;
        List<TargetRoute> routes = targets.stream()
                .map(target -> new TargetRoute(target, targetSet.otherPorts(), usedBy))
                .toList();
        activities = routes;
        boolean isStopping = shutdown.isRequested();
        routes.stream()
                .filter(route -> taken.deregistered().contains(route.target()))
                .forEach(TargetRoute::noteDeregistration);
        routes.stream().filter(route -> !taken.kept().contains(route.target())).forEach(found);
        startGuards(isStopping ? List.of() : routes);
    }

    private void startGuards(List<TargetRoute> routes) {
        List<DepartureGuard> own = routes.stream()
                .map(route -> new DepartureGuard(route, lifecycle::presence))
                .toList();
        guards = own;
        for (DepartureGuard guard : own) {
            Period period = new Period(wakeup, () -> !guards.contains(guard));
            start(
                    guard.target().label(),
                    () -> guard.watch(period, monitoring.isServed(), lifecycle::isHeldByTerminationHook));
        }
    }

    @Override
    public boolean mustLeaveAgain(Period period) {
        List<DepartureGuard> last = guards;
        guards = List.of();
        wakeup.wake();
        if (!DepartureGuard.isShuttingDown(lifecycle.presence())) {
            return false;
        }
        AtomicInteger pending = new AtomicInteger(last.size());
        last.forEach(guard -> start(guard.target().label(), () -> {
            guard.deregisterAtStop(period);
            pending.decrementAndGet();
            wakeup.wake();
        }));
        if (!period.await(() -> pending.get() == 0, REPEAT_PATIENCE)) {
            log.warn("cannot repeat the deregistration: timed out waiting for AWS");
        }
        return last.stream().anyMatch(guard -> guard.wasUndoneWithin(waits.longestDeparture(targets)));
    }

    @Override
    public boolean isServing() {
        return command.map(SupervisedCommand::isRunning).orElse(true);
    }

    @Override
    public boolean hasCrashed() {
        return command.filter(SupervisedCommand::hasCrashed).isPresent();
    }

    @Override
    public int stop(int departureCode) {
        hasLeft = true;
        if (refusal.isPresent()) {
            int code = refusal.get().exit();
            command.ifPresent(running -> running.stop(code));
            return code;
        }
        if (!mayHaveServed && command.filter(SupervisedCommand::hasFinished).isPresent()) {
            log.error(NOT_IN_FOREGROUND);
            return ExitCode.CONFIG;
        }
        int code = Math.max(departureCode, internalErrorCode.get());
        return command.map(running -> running.stop(code)).orElse(code);
    }

    private void internalError(Throwable error) {
        internalErrorCode.set(Tool.internalError(log, error));
        shutdown.request("internal error");
    }
}
