package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code --register-only}.
 *
 * <p>{@code --register-only} without {@code --wait} registers without reading the health, unless the member is an address. AWS
 * ignores the registration of a draining address, so it waits for the end of that drain. If the address is already registered,
 * or the read fails temporarily, it sends the registration and reads the health again after 10 seconds. That read is retried
 * for 50 seconds. If it shows the address as draining or absent, the address is registered again after the drain.
 *
 * <p>{@code --register-only} needs 10 seconds for an address that is already registered, because AWS can take that long to show
 * a drain.
 */
@NullMarked
public record RegisterCommand(
        TargetSet targets, TimingOptions timing, Shutdown shutdown, Lifecycle lifecycle, Timeline timeline) {
    /** A read is retried this long. Together with the wait before that read, this is one minute. */
    private static final Duration READ_PATIENCE = Duration.ofSeconds(50);

    /** What the health shows about an address. */
    private enum Reading {
        ABSENT,
        DRAINING,
        /** This can predate a drain that has just begun. */
        REGISTERED,
        FAILED_TEMPORARILY,
        /** The read is denied, or has failed and is not repeated. */
        UNREADABLE;

        static Reading of(MemberHealth health) {
            return switch (health.state()) {
                case ABSENT -> ABSENT;
                case DRAINING -> DRAINING;
                case INITIAL, IN_SERVICE, OUT_OF_SERVICE, UNUSED, UNKNOWN -> REGISTERED;
            };
        }
    }

    /** Returns the highest exit code of all targets. */
    public int run() {
        Duration wait = timing.serviceTimeout;
        Period period = Period.until(shutdown, timeline).orUntil(() -> lifecycle.presence() instanceof Presence.Absent);
        targets.cordons().readAhead();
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
        Reading first = target.hasAddresses() ? read(target) : Reading.ABSENT;
        Reading last = first;
        if (first == Reading.REGISTERED || first == Reading.FAILED_TEMPORARILY) {
            // AWS ignores this registration during a drain, which may be unread or not visible yet.
            if (!target.register(period)) {
                return notSent(target);
            }
            last = readAgain(target, period);
            if (last == Reading.REGISTERED || (last == Reading.UNREADABLE && first == Reading.FAILED_TEMPORARILY)) {
                return ExitCode.OK;
            }
        }
        if (last == Reading.DRAINING && target.refreshCordon(period).isPresent()) {
            return notSent(target);
        }
        if (last == Reading.DRAINING && !awaitDrain(target, period)) {
            return ExitCode.TEMPORARY;
        }
        return target.register(period) ? ExitCode.OK : notSent(target);
    }

    /** Logs why no registration was sent, and returns the exit code. */
    private static int notSent(Target target) {
        Optional<Cordon> cordon = target.cordon();
        if (cordon.isPresent()) {
            target.log().error("not registered: the instance is " + cordon.get().describe());
            return ExitCode.TEMPORARY;
        }
        target.log().info("not registering: a notice or a stop has arrived");
        return ExitCode.OK;
    }

    /** Reads the health when AWS would show any earlier drain, and repeats the read while it fails temporarily. */
    private Reading readAgain(Target target, Period period) {
        period.sleep(TrafficRule.VISIBLE_WITHIN);
        Polling polling = Polling.ofReads(timeline::random);
        long start = period.nanoTime();
        Supplier<Duration> left = () -> READ_PATIENCE.minus(period.since(start));
        Retry retry = Retry.withDelays((failure, failures) -> Collections.min(List.of(polling.nextPause(), left.get())))
                .when(error -> error.isTransient() && left.get().toMillis() > 0)
                .clock(period::nanoTime, period::sleep);
        try {
            return Reading.of(retry.get(() -> polling.call(target::refreshHealth)));
        } catch (RollcallException e) {
            return giveUp(target, e);
        }
    }

    private static Reading read(Target target) {
        try {
            return Reading.of(target.refreshHealth());
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                return giveUp(target, e);
            }
            target.log().info("cannot read the health yet; checking for a drain afterwards: " + e.getMessage());
            return Reading.FAILED_TEMPORARILY;
        }
    }

    /** A denied read is normal, because the registration needs no further permission. */
    private static Reading giveUp(Target target, RollcallException cause) {
        String message = "cannot check that the address is not draining: " + cause.getMessage();
        if (AwsErrors.isDenied(cause)) {
            target.log().debug(message);
        } else {
            target.log().warn(message);
        }
        return Reading.UNREADABLE;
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
        if (registration.cordon().isPresent()) {
            return notSent(target);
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
