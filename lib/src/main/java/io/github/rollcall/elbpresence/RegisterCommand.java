package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The command {@code --register-only}. */
@NullMarked
record RegisterCommand(
        TargetSet targets, TimingOptions timing, Shutdown shutdown, Lifecycle lifecycle, Timeline timeline) {
    /** Returns the highest exit code of all targets. */
    int run() {
        Duration wait = timing.serviceTimeout;
        Period period = Period.until(shutdown, timeline).orUntil(() -> lifecycle.presence() instanceof Presence.Absent);
        lifecycle.start(shutdown, presence -> period.wakeup().wake());
        if (lifecycle.presence() instanceof Presence.Absent absent) {
            Log.of("elb-presence").info("not registering: the instance is " + absent.describe());
            lifecycle.close();
            return wait == null ? ExitCode.OK : ExitCode.TEMPORARY;
        }
        int code = targets.forEach(
                target -> wait == null ? register(target, period) : registerAndWait(target, wait, period));
        if (wait != null && code == ExitCode.OK) {
            lifecycle.report(Progress.IN_SERVICE);
        }
        return lifecycle.finish(wait == null ? Duration.ZERO : wait) ? code : Math.max(code, ExitCode.TEMPORARY);
    }

    private int register(Target target, Period period) {
        State state = target.hasAddresses() ? readState(target) : State.ABSENT;
        if (state != State.ABSENT && state != State.DRAINING) {
            // AWS may not show a drain yet that has just begun.
            target.register(period);
            period.sleep(TrafficRule.VISIBLE_WITHIN);
            state = readState(target);
            if (state != State.ABSENT && state != State.DRAINING) {
                return ExitCode.OK;
            }
        }
        if (state == State.DRAINING && !awaitDrain(target, period)) {
            return ExitCode.TEMPORARY;
        }
        if (!target.register(period)) {
            target.log().info("not registering: a notice or a stop has arrived");
        }
        return ExitCode.OK;
    }

    /** Returns {@link State#ABSENT} if the health cannot be read, so that the registration needs no further permission. */
    private static State readState(Target target) {
        try {
            return target.refreshHealth().state();
        } catch (RollcallException e) {
            String message = "cannot check that the address is not draining: " + e.getMessage();
            if (AwsErrors.isDenied(e)) {
                target.log().debug(message);
            } else {
                target.log().warn(message);
            }
            return State.ABSENT;
        }
    }

    /** AWS ignores the registration of an address until its drain is over. Returns false if the drain does not end. */
    private boolean awaitDrain(Target target, Period period) {
        target.log().info("the address is still draining; registering it afterwards", "member", target.member());
        OutageLog outage = new OutageLog(target.log());
        PollLoop.Subject drain = polling -> {
            try {
                return polling.call(target::refreshHealth).state() != State.DRAINING;
            } catch (RollcallException e) {
                if (!e.isTransient()) {
                    throw e;
                }
                outage.failed(e);
                return false;
            }
        };
        new PollLoop(period::nanoTime, timeline::random, period::sleep).run(List.of(drain), LeavePolicy.LONGEST_DRAIN);
        boolean isOver = period.isOver() || target.health().state() != State.DRAINING;
        if (!isOver) {
            target.log().error("not registered: the address is still draining", "after", LeavePolicy.LONGEST_DRAIN);
        }
        return isOver;
    }

    private int registerAndWait(Target target, Duration within, Period period) {
        TargetRegistration registration = new TargetRegistration(target, timing, period);
        registration.keepUntilInService(within);
        if (registration.isConfirmedInService()) {
            return ExitCode.OK;
        }
        if (lifecycle.presence() instanceof Presence.Absent absent) {
            target.log().error("not in service: the instance is " + absent.describe());
            return ExitCode.TEMPORARY;
        }
        Failure failure = registration.failure();
        String health = target.health().words() + (target.isInService() ? ", to be confirmed" : "");
        String outcome = registration.hasFailedPermanently()
                ? "cannot be registered"
                : "not in service in " + Durations.format(within);
        target.log().error(outcome, "last", failure == null ? health : failure.message());
        return failure == null || failure.why().isTransient()
                ? ExitCode.TEMPORARY
                : failure.why().exit();
    }
}
