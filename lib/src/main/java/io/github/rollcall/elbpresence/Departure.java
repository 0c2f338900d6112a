package io.github.rollcall.elbpresence;

import io.github.rollcall.elbpresence.DesiredPresence.Phase;
import io.github.rollcall.elbpresence.TargetDeparture.Limits;
import io.github.rollcall.elbpresence.TargetDeparture.Result;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.internal.Timeline;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The daemon's departure from all targets. A notice can start it and a stop can resume it. Not thread-safe. */
@NullMarked
final class Departure {
    /** A task that gives up at its deadline has this long to log the reason. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final List<TargetDeparture> targets;
    private final Timeline timeline;
    private OptionalLong lingerStart = OptionalLong.empty();

    Departure(List<Target> targets, OtherPorts otherPorts, Timeline timeline) {
        this.timeline = timeline;
        this.targets = targets.stream()
                .map(target -> new TargetDeparture(target, otherPorts))
                .toList();
    }

    List<TargetDeparture> targets() {
        return targets;
    }

    /** Deregisters and drains, at most until the phase is over, and returns the daemon's exit code for that. */
    int leave(Phase phase, Limits limits) {
        TargetTasks tasks = new TargetTasks(timeline);
        for (TargetDeparture departure : targets) {
            tasks.start(departure.target(), () -> exitCode(departure.target(), departure.leave(phase, limits)));
        }
        CompletableFuture<Void> all = tasks.all();
        // This is evaluated once: if the command exits during the drain, each target still has time to notice that.
        Duration drain = limits.isServing() ? limits.drainTimeout() : Duration.ZERO;
        phase.await(all, phase.since(limits.retryUntil()).negated().plus(drain).plus(GRACE));
        if (limits.isHeld().getAsBoolean()) {
            phase.await(all, TimingOptions.LONGEST_DRAIN.plus(drain));
        }
        for (TargetDeparture departure : targets) {
            if (tasks.abandon(departure.target()) && !phase.isOver()) {
                String state = departure.isDeregistered() ? "draining" : "registered";
                departure.target().log().error("timed out waiting for AWS; the instance may still be " + state);
            }
        }
        return tasks.worstExitCode();
    }

    /**
     * Deregisters and drains, and retries a failing deregistration until the phase is over.
     *
     * @param afterwards receives each target on its own thread as soon as the instance has left it
     */
    void leaveUntilOut(Phase phase, Limits limits, Consumer<TargetDeparture> afterwards) {
        TargetTasks tasks = new TargetTasks(timeline);
        for (TargetDeparture departure : targets) {
            tasks.start(departure.target(), () -> {
                int code = exitCode(departure.target(), departure.leaveUntilOut(phase, limits));
                afterwards.accept(departure);
                return code;
            });
        }
        phase.await(tasks.all(), Timeline.FOREVER);
    }

    /** Returns true if the departure has got far enough for a hook to be completed. */
    boolean isOut(Lifecycle lifecycle) {
        return targets.stream().allMatch(target -> target.isOut(lifecycle));
    }

    /** Returns true if a drain is in progress that nothing has waited for. */
    boolean hasSkippedDrain() {
        return targets.stream().anyMatch(TargetDeparture::hasSkippedDrain);
    }

    /** The daemon exits with 75 after any failed departure, whatever the cause. */
    private static int exitCode(Target target, Result result) {
        if (result instanceof Result.NothingToLeave nothing) {
            target.log().info("nothing to deregister: " + nothing.why().getMessage());
            return ExitCode.OK;
        }
        return result instanceof Result.Left ? ExitCode.OK : ExitCode.TEMPORARY;
    }

    /** Starts the linger if it has not started yet, and returns how much of it remains. */
    Duration remainingLinger(Duration linger, Period period, Log log) {
        if (linger.isZero() || targets.stream().noneMatch(TargetDeparture::isDeregistered)) {
            return Duration.ZERO;
        }
        if (lingerStart.isEmpty()) {
            lingerStart = OptionalLong.of(period.nanoTime());
            log.info("lingering", "for", linger);
        }
        Duration left = linger.minus(period.since(lingerStart.getAsLong()));
        return left.isNegative() ? Duration.ZERO : left;
    }
}
