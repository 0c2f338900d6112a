package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Fallback;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks the deregistration delay of one drain. The delay predicts the end of the drain, and replaces the health if that
 * cannot be read. All times count from the creation of the watch. Not thread-safe.
 */
@NullMarked
final class DrainDelay {
    /** This is AWS's default. It is assumed only if the policy allows reading neither the health nor the delay. */
    private static final Duration DEFAULT = Duration.ofMinutes(5);

    /** If the health may become readable again, it is awaited this long beyond the delay. */
    private static final Duration OUTAGE_GRACE = Duration.ofMinutes(2);

    /** The poll at the end of the delay comes this much later, because AWS shows the end late. */
    private static final Duration USUAL_LAG = Duration.ofSeconds(5);

    private static final Duration RETRY_IF_DENIED = Duration.ofMinutes(1);
    private static final Duration RETRY_IN_OUTAGE = Duration.ofMinutes(5);

    private final HealthSource source;
    private final Fallback fallback;
    private final Log log;

    /** The value is empty while no drain is known to be in progress. */
    private Optional<Duration> start = Optional.empty();

    /** The value is empty until the health is unreadable and the delay has been read for that reason. */
    private Optional<Duration> length = Optional.empty();

    private Duration nextRead = Duration.ZERO;

    DrainDelay(HealthSource source, Fallback fallback, Log log) {
        this.source = source;
        this.fallback = fallback;
        this.log = log;
    }

    /** Starts the delay unless it is already running. */
    void start(Duration now) {
        start = start.or(() -> Optional.of(now));
    }

    /** Records that a member is registered, so that no drain is in progress. */
    void cancel() {
        start = Optional.empty();
    }

    /** Returns the time until AWS should show the end of the drain, or nothing if that is unknown or has passed. */
    Optional<Duration> untilExpectedEnd(Duration now) {
        Duration lag = fallback == Fallback.IF_DENIED ? TrafficRule.VISIBLE_WITHIN : USUAL_LAG;
        return start.flatMap(since -> length.or(source::knownDrainTime).map(since::plus))
                .map(end -> end.plus(lag).minus(now))
                .filter(left -> left.toMillis() > 0);
    }

    /** Returns true if the drain may be presumed to be over, although the health request has failed with this error. */
    boolean hasPassed(RollcallException error, Duration now) {
        boolean isDenied = AwsErrors.isDenied(error);
        Duration margin;
        if (fallback == Fallback.IF_UNREADABLE) {
            margin = isDenied ? Duration.ZERO : OUTAGE_GRACE;
        } else if (fallback == Fallback.IF_DENIED && isDenied) {
            start(now);
            margin = TrafficRule.VISIBLE_WITHIN;
        } else {
            return false;
        }
        if (start.isEmpty()) {
            return false;
        }
        Duration waited = now.minus(start.get()).minus(margin);
        boolean isNeeded = isDenied || waited.compareTo(source.knownDrainTime().orElse(DEFAULT)) >= 0;
        if (length.isEmpty() && isNeeded && now.compareTo(nextRead) >= 0) {
            nextRead = now.plus(isDenied ? RETRY_IF_DENIED : RETRY_IN_OUTAGE);
            length = read(isDenied);
        }
        return length.filter(delay -> waited.compareTo(delay) >= 0).isPresent();
    }

    /** Reads the delay again, because an outdated value could end the wait too early. */
    private Optional<Duration> read(boolean isHealthDenied) {
        try {
            Optional<Duration> delay = SingleAttempt.of(source::readDrainTime);
            delay.ifPresent(time ->
                    log.warn("the health cannot be read; waiting for the deregistration delay instead", "delay", time));
            return delay;
        } catch (RollcallException e) {
            if (fallback != Fallback.IF_UNREADABLE || !isHealthDenied || !AwsErrors.isDenied(e)) {
                log.debug("cannot read the deregistration delay: " + e.getMessage());
                return Optional.empty();
            }
            log.warn("neither the health nor the deregistration delay may be read; waiting for AWS's default delay of "
                    + Durations.format(DEFAULT));
            return Optional.of(DEFAULT);
        }
    }
}
