package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.elbpresence.Failure.Contact;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.internal.Timeline;
import io.github.rollcall.loadbalancer.HealthWaiter;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes the instance out of one target: it deregisters and then waits for the drain. A departure that a notice has
 * started is resumed when the daemon stops, so finished steps are not repeated. Thread-safe.
 */
@NullMarked
final class TargetDeparture implements Activity {
    /** How an attempt to leave ended. */
    sealed interface Result {
        /** The instance is deregistered, and is drained if that was requested. */
        record Left() implements Result {}

        /** The target is missing, or the instance cannot have been registered with it. */
        record NothingToLeave(RollcallException why) implements Result {}

        /** The instance may still be registered. */
        record NotDeregistered(RollcallException why) implements Result {}

        /** The instance is deregistered, but the drain did not finish in time or could not be confirmed. */
        record NotDrained() implements Result {}

        /** The goal changed before the departure was finished. */
        record Interrupted() implements Result {}
    }

    /**
     * The limits of one attempt to leave.
     *
     * @param retryUntil when a failing deregistration is given up, as {@link Period#nanoTime()}
     * @param drainTimeout how long after the deregistration the drain is awaited
     * @param command returns true while the command runs, if there is one; afterwards no requests are left to drain
     * @param isHeld returns true while a termination hook waits, which leaves time to retry beyond {@code retryUntil}
     */
    record Limits(long retryUntil, Duration drainTimeout, Optional<BooleanSupplier> command, BooleanSupplier isHeld) {
        boolean isServing() {
            return command.map(BooleanSupplier::getAsBoolean).orElse(true);
        }
    }

    private enum Stage {
        /** The instance may be registered. */
        REGISTERED,
        /** AWS has accepted the deregistration. */
        DRAINING,
        /** The wait for the drain has ended without a confirmation: its time is over, or nothing is served any more. */
        WAITED,
        DRAINED,
        NOTHING_TO_LEAVE
    }

    private final Target target;
    private final OtherPorts otherPorts;
    private final OutageLog outage;
    private volatile Stage stage = Stage.REGISTERED;
    private volatile @Nullable Drain drain;
    private volatile @Nullable Failure failure;

    TargetDeparture(Target target, OtherPorts otherPorts) {
        this.target = target;
        this.otherPorts = otherPorts;
        this.outage = new OutageLog(target.log());
    }

    /** Deregisters until AWS accepts that, and then waits for the drain. It starts over if another client interferes. */
    Result leave(Period period, Limits limits) {
        long retryUntil = limits.retryUntil;
        while (true) {
            try {
                persistence(period)
                        .retry(e -> !hasNothingToLeave(e), retryUntil, limits.isHeld, () -> deregister(period));
            } catch (RollcallException e) {
                return period.isOver() ? new Result.Interrupted() : notDeregistered(e);
            }
            if (period.isOver()) {
                return new Result.Interrupted();
            }
            if (stage == Stage.DRAINED) {
                return new Result.Left();
            }
            if (!limits.isServing()) {
                stage = Stage.WAITED;
                return new Result.Left();
            }
            if (limits.drainTimeout.isZero()) {
                return new Result.Left();
            }
            Drain current = Objects.requireNonNull(drain);
            Optional<Result> result = awaitDrain(current, period, limits);
            if (result.isPresent()) {
                return result.get();
            }
            retryUntil = current.deadline(limits.drainTimeout);
        }
    }

    /** Leaves as {@link #leave} does, but keeps retrying a deregistration that has timed out until the period is over. */
    Result leaveUntilOut(Period period, Limits limits) {
        Result result = leave(period, limits);
        while (result instanceof Result.NotDeregistered) {
            result = leave(
                    period,
                    new Limits(
                            period.nanoTime() + Timeline.FOREVER.toNanos(),
                            limits.drainTimeout,
                            limits.command,
                            limits.isHeld));
        }
        return result;
    }

    private Persistence persistence(Period period) {
        return new Persistence(period, Polling.ofChanges(target::random), outage);
    }

    /** Follows a drain that nothing waits for, so that the status page and the metrics show its end. */
    void followDrain(Period period) {
        if ((stage == Stage.DRAINING || stage == Stage.WAITED) && !period.isOver()) {
            Predicate<Duration> pause = time -> {
                period.sleep(time);
                return !period.isOver() && target.exists();
            };
            new HealthWaiter(target::refreshHealth, pause, period::nanoTime)
                    .until(MemberHealth::isDrained, TimingOptions.LONGEST_DRAIN);
        }
    }

    /** Does not read the health first: AWS throttles a fleet that stops, and may not show a new registration yet. */
    private boolean deregister(Period period) {
        try {
            if (!isDeregistered() && target.deregister(period)) {
                Failure before = failure;
                Drain current = drain;
                if (current == null) {
                    current = new Drain(target, otherPorts, period);
                } else {
                    current.deregisteredAgain(period);
                }
                if (before != null && AwsErrors.isThrottling(before.why())) {
                    current.noteThrottling();
                }
                drain = current;
                stage = Stage.DRAINING;
            }
            failure = null;
            return isDeregistered();
        } catch (RollcallException e) {
            failure = Failure.of(e);
            throw e;
        }
    }

    private Result notDeregistered(RollcallException error) {
        if (hasNothingToLeave(error)) {
            stage = Stage.NOTHING_TO_LEAVE;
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

    /** Returns the result of the departure, or nothing if the instance must be deregistered again. */
    private Optional<Result> awaitDrain(Drain current, Period period, Limits limits) {
        Drain.End end = current.await(period, limits);
        if (period.isOver()) {
            return Optional.of(new Result.Interrupted());
        }
        Log log = target.log();
        stage = switch (end) {
            case DRAINED -> Stage.DRAINED;
            case REGISTERED -> Stage.REGISTERED;
            case DELAY_PASSED, TIMED_OUT, CANCELLED -> Stage.WAITED;
        };
        return switch (end) {
            case DRAINED -> {
                if (!otherPorts.warnIfRegistered(target)) {
                    log.info("drained", "member", target.member(), "after", current.elapsed(period));
                    target.addToHistory("drained", "done");
                }
                yield Optional.of(new Result.Left());
            }
            case REGISTERED -> {
                log.warn(
                        "the instance is registered again, probably by another client; deregistering again",
                        "state",
                        target.health().word());
                yield Optional.empty();
            }
            case DELAY_PASSED -> {
                log.warn(
                        "the deregistration delay has passed, but the drain could not be confirmed",
                        "last",
                        current.lastWords());
                yield Optional.of(new Result.NotDrained());
            }
            case TIMED_OUT -> {
                log.error("not drained in " + Durations.format(limits.drainTimeout), "last", current.lastWords());
                yield Optional.of(new Result.NotDrained());
            }
            case CANCELLED -> {
                log.info("stopped waiting for the drain because the command has exited");
                yield Optional.of(new Result.Left());
            }
        };
    }

    /** Returns true if AWS has accepted the deregistration. */
    boolean isDeregistered() {
        return stage != Stage.REGISTERED && stage != Stage.NOTHING_TO_LEAVE;
    }

    /** Returns true if the instance is deregistered and nothing has waited for the drain. */
    boolean hasSkippedDrain() {
        return stage == Stage.DRAINING;
    }

    /** Returns true if this target allows a hook to be completed. A termination hook must also cover the drain. */
    boolean isOut(Lifecycle lifecycle) {
        return stage != Stage.REGISTERED && !(hasSkippedDrain() && lifecycle.hasTerminationHook());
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
