package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The only way out of service. It keeps a daemon in service, runs a {@link LeaveSteps departure} for each notice and for the
 * stop, finishes the hooks, and chooses the exit code. An object serves one run.
 */
@NullMarked
public final class ServiceSequence {
    private final Lifecycle lifecycle;
    private final LeavePolicy policy;
    private final Shutdown shutdown;
    private final Log log;
    private final Timeline timeline;
    private final TriggerTracker triggers;

    /**
     * Creates the sequence without making a call.
     *
     * @param wakeup must also be woken when a condition changes that the tool's ports wait for
     */
    public ServiceSequence(Lifecycle lifecycle, LeavePolicy policy, Shutdown shutdown, Wakeup wakeup, Log log) {
        this.lifecycle = lifecycle;
        this.policy = policy;
        this.shutdown = shutdown;
        this.log = log;
        this.timeline = wakeup.timeline();
        this.triggers = new TriggerTracker(lifecycle, wakeup);
    }

    /**
     * Reads the notices, and keeps following them in the background. Until then, no notice applies. Any thread may call this.
     *
     * @param changed runs after the first read and after each change of the presence, also during a stop
     */
    public void watchNotices(Participant tool, Runnable changed) {
        watchNotices(presence -> {
            changed.run();
            if (presence instanceof Presence.Absent notice && !shutdown.isRequested()) {
                tool.noticed(notice);
            }
        });
    }

    private void watchNotices(Consumer<Presence> changed) {
        lifecycle.requireRecentReport(triggers::requestConfirmation);
        lifecycle.start(shutdown, _ -> changed.accept(triggers.follow()));
        changed.accept(triggers.follow());
    }

    /** Runs a daemon until a stop is requested and the instance has left, and returns the exit code. */
    public int runDaemon(Participant tool, Monitoring monitoring) {
        timeline.start("stop", () -> {
            Period.until(shutdown, timeline).sleep(Timeline.FOREVER);
            new Threads(shutdown::fail).watched(() -> {
                monitoring.awaitStop(shutdown, log);
                TriggerTracker.Phase phase = triggers.phase();
                tool.awaitTurn(phase.period().orUntil(phase::isDeparture));
            });
            triggers.stop();
        });
        LeaveLimits limits =
                new LeaveLimits(policy, LeavePolicy.Mode.DAEMON, triggers, tool::isServing, tool::hasCrashed);
        while (true) {
            TriggerTracker.Phase phase = triggers.phase();
            Period period = phase.period();
            if (!phase.isDeparture()) {
                rejoin(tool, period.orUntil(shutdown::isRequested));
                period.sleep(Timeline.FOREVER);
                continue;
            }
            boolean isRestart = tool.hasTakenTurn() && triggers.isPlainStop();
            if (isRestart) {
                // A notice ends this departure before it can complete a hook, and the next one leaves every route.
                period = period.orUntil(() -> !triggers.isPlainStop());
            }
            LeaveSteps steps = new LeaveSteps(limits, period, log);
            steps.run(isRestart ? tool::routesOfRestart : tool::routes);
            steps.awaitStop();
            if (!period.isOver() && !tool.mustLeaveAgain(period)) {
                steps.reviewAtStop();
                return finish(tool.stop(steps.exitCode()), steps, limits);
            }
        }
    }

    private void rejoin(Participant tool, Period period) {
        if (!period.isOver()) {
            tool.rejoin(
                    period,
                    isInService -> triggers.report(period, isInService ? Progress.IN_SERVICE : Progress.IN_TRANSITION));
        }
    }

    /** Leaves the routes once, completes a waiting termination hook, and returns the exit code. */
    public int leaveOnce(Consumer<Consumer<Route>> routes) {
        if (lifecycle.hasTerminationHook()) {
            watchNotices(presence -> {});
        }
        triggers.stop();
        LeaveLimits limits = new LeaveLimits(policy, LeavePolicy.Mode.COMMAND, triggers, () -> true, () -> false);
        LeaveSteps steps = new LeaveSteps(limits, triggers.phase().period(), log);
        steps.run(routes);
        if (!lifecycle.hasTerminationHook()) {
            return steps.exitCode();
        }
        int code = Math.max(finish(steps.exitCode(), steps, limits), steps.exitCode());
        Optional<RollcallException> wrongHook = lifecycle.wrongTerminationHook();
        wrongHook.ifPresent(error -> log.error("no termination hook was completed: " + error.getMessage()));
        return wrongHook.map(RollcallException::exit).orElse(code);
    }

    private int finish(int code, LeaveSteps steps, LeaveLimits limits) {
        boolean areHooksDone = lifecycle.finish(limits.hookPatience(), steps::confirm);
        shutdown.throwFailure();
        return code == ExitCode.OK && !areHooksDone ? ExitCode.TEMPORARY : code;
    }
}
