package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.aws.internal.polling.SingleAttempt;
import io.github.rollcall.elbpresence.TargetDeparture.Limits;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Waits for the drain of one target. Reads and deregistrations share a request limit. If AWS throttles, the health is
 * therefore not read until the deregistration delay is over, which leaves the requests to instances that are still
 * registered. Thread-safe, because a stop resumes the wait while an earlier call may still be in progress.
 */
@NullMarked
final class Drain {
    /** AWS's default. It is assumed only if the policy allows reading neither the health nor the delay. */
    private static final Duration DEFAULT_DELAY = Duration.ofMinutes(5);

    /** If the health may become readable again, it is awaited this long beyond the deregistration delay. */
    private static final Duration OUTAGE_GRACE = Duration.ofMinutes(2);

    /** The poll at the end of the delay comes this much later, because AWS shows the end late. */
    private static final Duration USUAL_LAG = Duration.ofSeconds(5);

    /** While AWS throttles, a drain that takes longer than this gets one early poll, because it may end sooner. */
    private static final Duration LONG_DRAIN = Duration.ofMinutes(4);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    private static final Duration DELAY_RETRY = Duration.ofMinutes(1);
    private static final Duration COMMAND_POLL = Duration.ofSeconds(5);

    /** Why a wait has ended. */
    enum End {
        DRAINED,
        /** AWS shows the instance as registered, although it has had time to show the deregistration. */
        REGISTERED,
        /** The health cannot be read, and the deregistration delay is over. */
        DELAY_PASSED,
        TIMED_OUT,
        /** The period is over, or nothing is served any more. */
        CANCELLED
    }

    private final Target target;
    private final OtherPorts otherPorts;
    private final OutageLog outage;
    private final long startedAt;
    private volatile long deregisteredAt;
    private volatile long nextDelayReadAt;
    private volatile boolean isRepeated;
    private volatile boolean wasThrottled;
    private volatile Optional<Duration> fallbackDelay = Optional.empty();
    private volatile String lastWords = "the health was not read";

    /** Creates the drain for a deregistration that AWS has just accepted. */
    Drain(Target target, OtherPorts otherPorts, Period period) {
        this.target = target;
        this.otherPorts = otherPorts;
        this.outage = new OutageLog(target.log());
        this.startedAt = period.nanoTime();
        this.deregisteredAt = startedAt;
        this.nextDelayReadAt = startedAt;
    }

    /** Reads the deregistration delay while the instance is in service, because AWS may throttle when it is needed. */
    static void prepare(Target target, Period period) {
        Polling polling = Polling.ofReads(target::random);
        do {
            period.sleep(polling.nextPause());
            try {
                if (!period.isOver() && target.isInService()) {
                    polling.call(target::refreshDrainTime);
                    return;
                }
            } catch (RollcallException e) {
                if (!e.isTransient()) {
                    target.log().debug("cannot read the deregistration delay: " + e.getMessage());
                    return;
                }
            }
        } while (!period.isOver());
    }

    /** Records a further deregistration, which starts the delay again but not the timeout. */
    void deregisteredAgain(Period period) {
        deregisteredAt = period.nanoTime();
        isRepeated = true;
    }

    /** Records that AWS has throttled a call of this departure. */
    void noteThrottling() {
        wasThrottled = true;
    }

    /** Polls the health until the wait ends. The timeout counts from the first deregistration. */
    End await(Period period, Limits limits) {
        Duration timeout = limits.drainTimeout();
        Polling polling = Polling.ofReads(target::random);
        Duration pause = Duration.ZERO;
        if (wasThrottled) {
            polling.slowDown();
            pause = untilExpectedEnd(period)
                    .filter(left -> left.compareTo(LONG_DRAIN) <= 0)
                    .orElse(Target.VISIBLE_WITHIN);
        }
        while (sleep(period, min(pause, timeout.minus(elapsed(period))), limits)) {
            Optional<End> end = poll(period, polling);
            if (end.isPresent()) {
                return end.get();
            }
            if (!limits.isServing()) {
                break;
            }
            if (elapsed(period).compareTo(timeout) >= 0) {
                return End.TIMED_OUT;
            }
            pause = nextPause(period, polling);
        }
        return End.CANCELLED;
    }

    private Optional<End> poll(Period period, Polling polling) {
        // A response is as old as its request, however long the SDK has retried.
        boolean mayBeStale = period.since(deregisteredAt).compareTo(Target.VISIBLE_WITHIN) < 0;
        boolean mayPredateRegistration = target.mayHideRegistration(period);
        try {
            MemberHealth health = polling.call(() -> otherPorts.refreshHealth(target));
            outage.recovered();
            lastWords = health.words();
            if (health.state() == State.ABSENT) {
                return mayPredateRegistration ? Optional.empty() : Optional.of(End.DRAINED);
            }
            if (health.state() == State.UNUSED) {
                return Optional.of(End.DRAINED);
            }
            return mayBeStale ? Optional.empty() : judge(health);
        } catch (RollcallException e) {
            lastWords = String.valueOf(e.getMessage());
            wasThrottled = wasThrottled || polling.isThrottled();
            // A deleted load balancer has nothing to drain.
            return target.exists() ? fallBack(period, e) : Optional.of(End.DRAINED);
        }
    }

    /** Judges a health that was read after the deregistration had time to show. */
    private Optional<End> judge(MemberHealth health) {
        if (!health.isRegistered()) {
            return Optional.empty();
        }
        // AWS can keep reporting a stopped instance as out of service. It gets no traffic in that state.
        boolean isIdle = health.isDrained() && health.state() != State.INITIAL;
        return Optional.of(isIdle && isRepeated ? End.DRAINED : End.REGISTERED);
    }

    private Optional<End> fallBack(Period period, RollcallException error) {
        boolean isDenied = AwsErrors.isDenied(error);
        outage.failed(error, "the drain cannot be observed; retrying");
        Duration grace = isDenied ? Duration.ZERO : OUTAGE_GRACE;
        Duration waited = period.since(deregisteredAt).minus(grace);
        boolean isDelayNeeded =
                isDenied || waited.compareTo(target.knownDrainTime().orElse(DEFAULT_DELAY)) >= 0;
        if (fallbackDelay.isEmpty()
                && isDelayNeeded
                && !period.since(nextDelayReadAt).isNegative()) {
            nextDelayReadAt = period.nanoTime() + (isDenied ? DELAY_RETRY : LONGEST_PAUSE).toNanos();
            fallbackDelay = readDelay(isDenied);
        }
        return fallbackDelay.filter(delay -> waited.compareTo(delay) >= 0).map(delay -> End.DELAY_PASSED);
    }

    /** Reads the delay again, because an outdated value could end the wait too early. */
    private Optional<Duration> readDelay(boolean isHealthDenied) {
        try {
            Optional<Duration> delay = SingleAttempt.of(target::refreshDrainTime);
            delay.ifPresent(time -> target.log()
                    .warn("the health cannot be read; waiting for the deregistration delay instead", "delay", time));
            return delay;
        } catch (RollcallException e) {
            if (!isHealthDenied || !AwsErrors.isDenied(e)) {
                return Optional.empty();
            }
            target.log()
                    .warn("neither the health nor the deregistration delay may be read; waiting for AWS's default delay"
                            + " of " + Durations.format(DEFAULT_DELAY));
            return Optional.of(DEFAULT_DELAY);
        }
    }

    private Duration nextPause(Period period, Polling polling) {
        Duration pause = polling.nextPause();
        return untilExpectedEnd(period)
                .map(left -> min(left, wasThrottled ? LONGEST_PAUSE : pause))
                .orElse(pause);
    }

    /** Returns the time until AWS should show the end of the drain, or nothing if that is unknown or has passed. */
    private Optional<Duration> untilExpectedEnd(Period period) {
        return fallbackDelay
                .or(target::knownDrainTime)
                .map(delay -> delay.plus(USUAL_LAG).minus(period.since(deregisteredAt)))
                .filter(left -> left.toMillis() > 0);
    }

    /** Sleeps, and returns whether to poll again. */
    private static boolean sleep(Period period, Duration time, Limits limits) {
        long start = period.nanoTime();
        for (Duration left = time; left.compareTo(Duration.ZERO) > 0; left = time.minus(period.since(start))) {
            period.sleep(limits.command().isPresent() ? min(left, COMMAND_POLL) : left);
            if (period.isOver() || !limits.isServing()) {
                return false;
            }
        }
        return !period.isOver();
    }

    /** Returns the time since the first deregistration. */
    Duration elapsed(Period period) {
        return period.since(startedAt);
    }

    /** Returns when the timeout is over, as {@link Period#nanoTime()}. */
    long deadline(Duration timeout) {
        return startedAt + timeout.toNanos();
    }

    /** Returns the last health or error, for a message. */
    String lastWords() {
        return lastWords;
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
