package io.github.rollcall.loadbalancer.internal.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.Durations;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * The times into which a deregistration delay must fit.
 *
 * @param timeout the value of {@code --drain-timeout}, or zero if the wait has no such limit
 * @param linger how long the tool waits after the drain
 * @param leavesOnSpot whether the instance must be out before a Spot interruption
 */
@NullMarked
public record DrainLimits(Duration timeout, Duration linger, boolean leavesOnSpot) {
    private static final Duration SPOT_NOTICE = Duration.ofMinutes(2);

    /** Compares a load balancer's deregistration delay with these limits. */
    public Finding compare(Duration delay) {
        String subject = "the deregistration delay of " + Durations.format(delay);
        if (leavesOnSpot && delay.plus(linger).compareTo(SPOT_NOTICE) >= 0) {
            return Finding.warning(
                    subject + (linger.isZero() ? "" : " plus --linger") + " does not fit into a Spot notice of 2m"
                            + (exceedsTimeout(delay) ? ", or into --drain-timeout" : ""),
                    "reduce the deregistration delay" + (linger.isZero() ? "" : " or --linger"));
        }
        if (exceedsTimeout(delay)) {
            return Finding.warning(
                    subject + " does not fit into --drain-timeout " + Durations.format(timeout)
                            + ", so the wait for the drain can time out",
                    "reduce the deregistration delay, or increase --drain-timeout");
        }
        if (timeout.isZero()) {
            return Finding.ok(subject + (leavesOnSpot ? " fits into a Spot notice" : " is not limited by an option"));
        }
        return Finding.ok(subject + " fits into --drain-timeout" + (leavesOnSpot ? " and a Spot notice" : ""));
    }

    private boolean exceedsTimeout(Duration delay) {
        return !timeout.isZero() && delay.compareTo(timeout) >= 0;
    }
}
