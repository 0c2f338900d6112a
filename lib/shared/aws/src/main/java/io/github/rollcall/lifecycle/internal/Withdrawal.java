package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/** Repeats the withdrawal from one route until it is accepted or its time is over. One thread at a time may use it. */
@NullMarked
final class Withdrawal {
    /** A withdrawal is not repeated if less time than this remains. */
    private static final Duration LAST_CHANCE = Duration.ofMillis(500);

    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

    private final Route route;
    private final LeaveLimits limits;
    private final TriggerTracker triggers;
    private final OutageLog outage;

    Withdrawal(Route route, LeaveLimits limits) {
        this.route = route;
        this.limits = limits;
        this.triggers = limits.triggers();
        this.outage = new OutageLog(route.log());
    }

    /** Retries until the time is over. Under a notice it then reports the failure, and continues until the stop. */
    LeaveOutcome run(Period period) {
        long start = period.nanoTime();
        for (Duration beforeStop = limits.retryFor(); ; beforeStop = Timeline.FOREVER) {
            try {
                return retry(period, start, beforeStop);
            } catch (RollcallException e) {
                LeaveOutcome unknown = new LeaveOutcome.Unknown(e);
                if (period.isOver() || triggers.isStopping()) {
                    return unknown;
                }
                route.ended(unknown, period, triggers);
            }
        }
    }

    private LeaveOutcome retry(Period period, long start, Duration beforeStop) {
        Polling polling = Polling.ofChanges(period.timeline()::random);
        AtomicReference<Duration> left = new AtomicReference<>(Duration.ZERO);
        return Retry.withDelays((failure, failures) -> pause(polling, Objects.requireNonNull(left.get())))
                .when(error -> {
                    Duration time = (triggers.isStopping() ? limits.retryFor() : beforeStop)
                            .minus(period.since(triggers.orStop(start)))
                            .plus(error.isTransient() ? limits.extension() : Duration.ZERO);
                    left.set(time);
                    return time.compareTo(LAST_CHANCE) >= 0;
                })
                .clock(period::nanoTime, time -> sleep(period, time))
                .logging(outage)
                .get(() -> polling.call(() -> route.withdraw(period, triggers)));
    }

    /** Pauses shrink towards the deadline. Otherwise a fleet would leave part of AWS's request limit unused and miss it. */
    private static Duration pause(Polling polling, Duration left) {
        long share = Math.max(left.toMillis() / 5, Math.min(left.toMillis() / 2, SHORTEST_PAUSE.toMillis()));
        return Duration.ofMillis(Math.min(polling.nextPause().toMillis(), share));
    }

    /** A stop ends the pause, because it sets a new deadline. */
    private boolean sleep(Period period, Duration time) {
        boolean wasStopping = triggers.isStopping();
        period.await(() -> triggers.isStopping() != wasStopping, time);
        return !period.isOver();
    }
}
