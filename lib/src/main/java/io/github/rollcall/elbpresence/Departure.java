package io.github.rollcall.elbpresence;

import io.github.rollcall.elbpresence.DesiredPresence.Phase;
import io.github.rollcall.elbpresence.TargetDeparture.Limits;
import io.github.rollcall.elbpresence.TargetDeparture.Result;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The daemon's departure from all targets. A notice can start it and a stop can resume it. Not thread-safe. */
@NullMarked
final class Departure {
    /** A task that gives up at its deadline has this long to log the reason. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final List<TargetDeparture> targets;
    private OptionalLong lingerStart = OptionalLong.empty();

    Departure(List<Target> targets, OtherPorts otherPorts) {
        this.targets = targets.stream()
                .map(target -> new TargetDeparture(target, otherPorts))
                .toList();
    }

    List<TargetDeparture> targets() {
        return targets;
    }

    /** Deregisters and drains, at most until the phase is over, and returns the daemon's exit code for that. */
    int leave(Phase phase, Limits limits) {
        TargetTasks tasks = new TargetTasks();
        for (TargetDeparture departure : targets) {
            tasks.start(departure.target(), () -> exitCode(departure.target(), departure.leave(phase, limits)));
        }
        CompletableFuture<Void> all = tasks.all();
        // This is evaluated once: if the command exits during the drain, each target still has time to notice that.
        Duration drain = limits.isServing().getAsBoolean() ? limits.drainTimeout() : Duration.ZERO;
        phase.await(all, phase.since(limits.retryUntil()).negated().plus(drain).plus(GRACE));
        for (TargetDeparture departure : targets) {
            if (tasks.abandon(departure.target()) && !phase.isOver()) {
                String state = departure.isDeregistered() ? "draining" : "registered";
                departure.target().log().error("timed out waiting for AWS; the instance may still be " + state);
            }
        }
        return tasks.worstExitCode();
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
