package io.github.rollcall.elbpresence;

import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The command {@code --register-only}. */
@NullMarked
record RegisterCommand(
        TargetSet targets, TimingOptions timing, Shutdown shutdown, Lifecycle lifecycle, Timeline timeline) {
    /** Returns the highest exit code of all targets. */
    int run() {
        Duration wait = timing.serviceTimeout;
        lifecycle.start(shutdown, presence -> {});
        if (lifecycle.presence() instanceof Presence.Absent absent) {
            Log.of("elb-presence").info("not registering: the instance is " + absent.describe());
            lifecycle.close();
            return wait == null ? ExitCode.OK : ExitCode.TEMPORARY;
        }
        int code = targets.forEach(target -> wait == null ? register(target) : registerAndWait(target, wait));
        if (wait != null && code == ExitCode.OK) {
            lifecycle.report(Progress.IN_SERVICE);
        }
        return lifecycle.finish(wait == null ? Duration.ZERO : wait) ? code : Math.max(code, ExitCode.TEMPORARY);
    }

    private int register(Target target) {
        target.register(Period.endless(timeline));
        return ExitCode.OK;
    }

    private int registerAndWait(Target target, Duration within) {
        TargetRegistration registration = new TargetRegistration(target, timing, Period.until(shutdown, timeline));
        registration.keepUntilInService(within);
        if (registration.isConfirmedInService()) {
            return ExitCode.OK;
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
