package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.elbpresence.Failure.Contact;
import io.github.rollcall.loadbalancer.HealthWaiter;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes the instance out of one target: it deregisters and then waits for the drain. A departure that a notice has
 * started is resumed when the daemon stops, so finished steps are not repeated. Thread-safe.
 */
@NullMarked
final class TargetDeparture implements Activity {
    /** A deregistration is not retried if less time than this remains. */
    private static final Duration LAST_CHANCE = Duration.ofMillis(500);

    private static final RetryPolicies URGENT = new RetryPolicies(Duration.ofMillis(500), Duration.ofSeconds(5));

    /** How an attempt to leave ended. */
    sealed interface Result {
        /** The instance is deregistered, and is drained if that was requested. */
        record Left() implements Result {}

        /** The target is missing, or the instance cannot have been registered with it. */
        record NothingToLeave(RollcallException why) implements Result {}

        /** The instance may still be registered. */
        record NotDeregistered(RollcallException why) implements Result {}

        /** The instance is deregistered, but the drain did not finish in time. */
        record NotDrained() implements Result {}

        /** The goal changed before the departure was finished. */
        record Interrupted() implements Result {}
    }

    /**
     * The limits of one attempt to leave.
     *
     * @param retryUntil when a failing deregistration is given up, as {@link Period#nanoTime()}
     * @param drainTimeout how long after the deregistration the drain is awaited
     * @param isServing returns false once there can be no requests left to drain
     */
    record Limits(long retryUntil, Duration drainTimeout, BooleanSupplier isServing) {}

    private enum Stage {
        REGISTERED,
        DRAINING,
        DRAINED
    }

    private final Target target;
    private final OtherPorts otherPorts;
    private final OutageLog outage;
    private volatile Stage stage = Stage.REGISTERED;
    private volatile long deregisteredAt;
    private volatile @Nullable Failure failure;

    TargetDeparture(Target target, OtherPorts otherPorts) {
        this.target = target;
        this.otherPorts = otherPorts;
        this.outage = new OutageLog(target.log());
    }

    /** Deregisters until AWS accepts that, and then waits for the drain. */
    Result leave(Period period, Limits limits) {
        try {
            URGENT.retry(
                    e -> !hasNothingToLeave(e),
                    pause -> {
                        // Attempts become more frequent towards the deadline, so that a late recovery is noticed.
                        Duration left = period.since(limits.retryUntil).negated();
                        Duration half = left.dividedBy(2);
                        period.sleep(pause.compareTo(half) < 0 ? pause : half);
                        return left.compareTo(LAST_CHANCE) >= 0 && !period.isOver();
                    },
                    outage,
                    () -> deregister(period));
        } catch (RollcallException e) {
            return period.isOver() ? new Result.Interrupted() : notDeregistered(e);
        }
        if (period.isOver()) {
            return new Result.Interrupted();
        }
        boolean awaitsDrain = stage == Stage.DRAINING && !limits.drainTimeout.isZero();
        return awaitsDrain && limits.isServing.getAsBoolean() ? drain(period, limits) : new Result.Left();
    }

    /** Keeps retrying a deregistration that has timed out, at a slower rate, until the period is over. */
    void keepTrying(Period period) {
        for (int failures = 1; stage == Stage.REGISTERED && !period.isOver(); failures++) {
            period.sleep(RetryPolicies.SERVICE.delay(failures));
            try {
                if (deregister(period)) {
                    outage.recovered();
                }
            } catch (RollcallException e) {
                if (hasNothingToLeave(e)) {
                    return;
                }
                outage.failed(e, "retrying");
            }
        }
    }

    /** Follows a drain that nothing waits for, so that the status page and the metrics show its end. */
    void followDrain(Period period) {
        if (stage == Stage.DRAINING) {
            new HealthWaiter(target::refreshHealth, pause -> sleep(period, pause), period::nanoTime)
                    .until(MemberHealth::isDrained, TimingOptions.LONGEST_DRAIN);
        }
    }

    /** Does not read the health first: AWS throttles a fleet that stops, and may not show a new registration yet. */
    private boolean deregister(Period period) {
        try {
            if (stage == Stage.REGISTERED && target.deregister(period)) {
                deregisteredAt = period.nanoTime();
                stage = Stage.DRAINING;
            }
            failure = null;
            return stage != Stage.REGISTERED;
        } catch (RollcallException e) {
            failure = Failure.of(e);
            throw e;
        }
    }

    private Result notDeregistered(RollcallException error) {
        if (hasNothingToLeave(error)) {
            return new Result.NothingToLeave(error);
        }
        target.log().error("deregistration failed; the instance may still be registered: " + error.getMessage());
        target.addToHistory("deregister", String.valueOf(error.getMessage()));
        return new Result.NotDeregistered(error);
    }

    private boolean hasNothingToLeave(RollcallException error) {
        if (AwsErrors.isNotFound(error)) {
            return true;
        }
        if (error.isTransient() || target.contact() == Contact.MAY_BE_REGISTERED) {
            return false;
        }
        return error.exit() == ExitCode.CONFIG || target.health().state() == State.ABSENT;
    }

    private Result drain(Period period, Limits limits) {
        HealthWaiter.Result waited = new HealthWaiter(
                        () -> otherPorts.refreshHealth(target),
                        pause -> sleep(period, pause) && limits.isServing.getAsBoolean(),
                        period::nanoTime)
                .until(MemberHealth::isDrained, limits.drainTimeout.minus(period.since(deregisteredAt)));
        if (period.isOver()) {
            return new Result.Interrupted();
        }
        if (waited.isReached() || !target.exists()) {
            stage = Stage.DRAINED;
            if (!otherPorts.warnIfRegistered(target)) {
                target.log().info("drained", "member", target.member(), "after", period.since(deregisteredAt));
                target.addToHistory("drained", "done");
            }
        } else if (limits.isServing.getAsBoolean()) {
            target.log().error("not drained in " + Durations.format(limits.drainTimeout), "last", waited.lastWords());
            return new Result.NotDrained();
        } else {
            target.log().info("stopped waiting for the drain because the command has exited");
        }
        return new Result.Left();
    }

    /** Sleeps between two polls, and returns whether to poll again. A deleted load balancer has nothing to drain. */
    private boolean sleep(Period period, Duration pause) {
        period.sleep(pause);
        return !period.isOver() && target.exists();
    }

    /** Returns true if AWS has accepted the deregistration. */
    boolean isDeregistered() {
        return stage != Stage.REGISTERED;
    }

    boolean isDrained() {
        return stage == Stage.DRAINED;
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public @Nullable Failure failure() {
        return failure;
    }
}
