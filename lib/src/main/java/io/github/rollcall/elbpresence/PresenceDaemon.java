package io.github.rollcall.elbpresence;

import io.github.rollcall.elbpresence.DesiredPresence.Goal;
import io.github.rollcall.elbpresence.DesiredPresence.Phase;
import io.github.rollcall.elbpresence.TargetDeparture.Limits;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.internal.Timeline;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Follows the desired presence until a stop is requested: it registers, leaves on a notice, and returns. For one run. */
@NullMarked
final class PresenceDaemon {
    /** With {@code --http}, the health is refreshed at least this often. */
    private static final Duration STATUS_REFRESH = Duration.ofMinutes(5);

    /** After the command has crashed, a deregistration is retried only this long, so that its restart is not delayed. */
    private static final Duration AFTER_CRASH = Duration.ofSeconds(5);

    private final Log log = Log.of("elb-presence");
    private final List<Target> targets;
    private final OtherPorts otherPorts;
    private final TimingOptions timing;
    private final Shutdown shutdown;
    private final Lifecycle lifecycle;
    private final Monitoring monitoring;
    private final Timeline timeline;
    private final DesiredPresence desired;
    private final AtomicInteger internalErrorCode = new AtomicInteger(ExitCode.OK);
    private final Threads threads = new Threads(this::internalError);

    private volatile List<? extends Activity> activities;
    private volatile Optional<SupervisedCommand> command = Optional.empty();

    /** This is the departure since the instance was last present, or null while it is present. */
    private @Nullable Departure departure;

    PresenceDaemon(
            List<Target> targets,
            OtherPorts otherPorts,
            TimingOptions timing,
            Shutdown shutdown,
            Lifecycle lifecycle,
            Monitoring monitoring,
            Timeline timeline) {
        this.targets = targets;
        this.otherPorts = otherPorts;
        this.timing = timing;
        this.shutdown = shutdown;
        this.lifecycle = lifecycle;
        this.monitoring = monitoring;
        this.timeline = timeline;
        this.desired = new DesiredPresence(timeline);
        this.activities = registrations(desired.current());
    }

    /** Returns the current work on each target. Any thread may call this. */
    List<? extends Activity> activities() {
        return activities;
    }

    /** Runs until a stop is requested and the instance has left, and returns the exit code. */
    int run(List<String> commandLine) {
        if (!commandLine.isEmpty() && !shutdown.isRequested()) {
            command = Optional.of(new SupervisedCommand(commandLine, shutdown));
        }
        shutdown.onRequest(() -> desired.set(Goal.STOPPED));
        lifecycle.start(shutdown, presence -> followLifecycle());
        followLifecycle();
        while (true) {
            Phase phase = desired.current();
            switch (phase.goal()) {
                case PRESENT -> bePresent(phase);
                case ABSENT -> beAbsent(phase);
                case STOPPED -> {
                    return stop(phase);
                }
            }
            phase.awaitEnd();
        }
    }

    private synchronized void followLifecycle() {
        if (shutdown.isRequested()) {
            return;
        }
        if (lifecycle.presence() instanceof Presence.Absent absent) {
            desired.set(Goal.ABSENT);
            // systemd must not wait for a registration: an instance in a warm pool has to finish booting.
            monitoring.ready(absent.describe());
            if (absent.deadline() != null) {
                start("deadline", this::warnIfLate);
            }
        } else {
            desired.set(Goal.PRESENT);
        }
    }

    private void start(String name, Runnable task) {
        timeline.start(name, () -> threads.watched(task));
    }

    private List<TargetRegistration> registrations(Period period) {
        return targets.stream()
                .map(target -> new TargetRegistration(target, timing, period))
                .toList();
    }

    private void bePresent(Phase phase) {
        departure = null;
        report(Progress.IN_TRANSITION);
        List<TargetRegistration> registrations = registrations(phase);
        activities = registrations;
        Readiness readiness = new Readiness(registrations, monitoring, log);
        Duration idle = monitoring.isServed() ? STATUS_REFRESH : TimingOptions.NEVER;
        for (TargetRegistration registration : registrations) {
            start(
                    registration.target().label(),
                    () -> registration.keepRegistered(idle, () -> afterRound(phase, readiness)));
        }
        if (lifecycle.hasTerminationHook() || !timing.drainTimeout.isZero()) {
            targets.forEach(target -> start(target.label(), () -> Drain.prepare(target, phase)));
        }
    }

    private synchronized void afterRound(Phase phase, Readiness readiness) {
        if (phase.isOver()) {
            return;
        }
        if (haveFailedPermanently()) {
            shutdown.request("cannot register with any target");
            return;
        }
        readiness.announceIfReady();
        report(readiness.isInServiceEverywhere() ? Progress.IN_SERVICE : Progress.IN_TRANSITION);
    }

    /** This is synchronized so that a late report from an earlier phase cannot follow a report from this one. */
    private synchronized void report(Progress progress) {
        lifecycle.report(progress);
    }

    private void beAbsent(Phase phase) {
        Departure leaving = departure();
        leaving.leaveUntilOut(phase, limits(timing.stopTimeout, lifecycle::isHeldByTerminationHook), target -> {
            if (monitoring.isServed()) {
                start(target.target().label(), () -> target.followDrain(phase));
            }
        });
        if (!phase.isOver()) {
            phase.sleep(leaving.remainingLinger(timing.linger, phase, log));
        }
        if (!phase.isOver() && leaving.isOut(lifecycle)) {
            log.info("out of service until the notice ends");
            report(Progress.OUT);
        }
    }

    /** Returns the current departure, or starts a new one. */
    private Departure departure() {
        if (departure == null) {
            report(Progress.IN_TRANSITION);
            departure = new Departure(targets, otherPorts, timeline);
            activities = departure.targets();
        }
        return departure;
    }

    private Limits limits(Duration retryFor, BooleanSupplier isHeld) {
        return new Limits(
                timeline.nanoTime() + retryFor.toNanos(),
                timing.drainLimit(lifecycle),
                command.map(running -> running::isRunning),
                isHeld);
    }

    private void warnIfLate() {
        if (lifecycle.warnIfLate(timing.drainTimeout.plus(timing.linger), "reduce --drain-timeout or --linger")) {
            return;
        }
        targets.stream()
                .flatMap(target -> target.drainTime().stream())
                .max(Comparator.naturalOrder())
                .ifPresent(drain -> lifecycle.warnIfLate(
                        drain.plus(timing.linger), "reduce the load balancer's deregistration delay or --linger"));
    }

    private int stop(Phase phase) {
        monitoring.awaitStop(shutdown, log);
        int code;
        if (haveFailedPermanently()) {
            int refusal = activities.stream()
                    .mapToInt(activity ->
                            Objects.requireNonNull(activity.failure()).why().exit())
                    .max()
                    .orElse(ExitCode.OK);
            command.ifPresent(running -> running.stop(refusal));
            code = refusal;
        } else {
            int departureCode = leaveForGood(phase);
            code = command.map(running -> running.stop(departureCode)).orElse(departureCode);
        }
        boolean areHooksDone = lifecycle.finish(hasCrashed() ? Duration.ZERO : timing.stopTimeout);
        shutdown.throwFailure();
        return code == ExitCode.OK && !areHooksDone ? ExitCode.TEMPORARY : code;
    }

    private int leaveForGood(Phase phase) {
        boolean hasCrashed = hasCrashed();
        Duration retryFor =
                hasCrashed && timing.stopTimeout.compareTo(AFTER_CRASH) > 0 ? AFTER_CRASH : timing.stopTimeout;
        Departure leaving = departure();
        BooleanSupplier isHeld = () -> !hasCrashed && lifecycle.isHeldByTerminationHook();
        int code = leaving.leave(phase, limits(retryFor, isHeld));
        if (leaving.hasSkippedDrain() && isHeld.getAsBoolean()) {
            // The scale-in began after the stop.
            code = leaving.leave(phase, limits(retryFor, isHeld));
        }
        if (isServing()) {
            Duration linger = leaving.remainingLinger(timing.linger, phase, log);
            command.ifPresentOrElse(running -> running.awaitExit(linger), () -> shutdown.sleep(linger));
        }
        if (leaving.isOut(lifecycle)) {
            report(Progress.OUT);
        }
        return Math.max(code, internalErrorCode.get());
    }

    private boolean hasCrashed() {
        return command.filter(SupervisedCommand::hasCrashed).isPresent();
    }

    /** Returns true if requests may still be in progress. */
    private boolean isServing() {
        return command.map(SupervisedCommand::isRunning).orElse(true);
    }

    /** Returns true if no target can be used until an operator changes something. The daemon then exits. */
    private boolean haveFailedPermanently() {
        return activities.stream()
                .allMatch(activity ->
                        activity instanceof TargetRegistration registration && registration.hasFailedPermanently());
    }

    private void internalError(Throwable error) {
        internalErrorCode.set(Tool.internalError(log, error));
        shutdown.request("internal error");
    }
}
