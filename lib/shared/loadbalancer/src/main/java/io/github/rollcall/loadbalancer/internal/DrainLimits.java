package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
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
public record DrainLimits(Duration timeout, Duration linger, boolean leavesOnSpot, SoftDrain softDrain) {
    private static final Duration SPOT_NOTICE = Duration.ofMinutes(2);

    /** A shorter delay or linger applies to every stop, and can cut requests off, so the manual has the conditions. */
    private static final String SEE_TIMEOUTS = "see docs/lifecycle.md#choosing-the-timeouts";

    /** Whether a stop drains softly. */
    public enum SoftDrain {
        OFF,
        ON
    }

    /** Creates the limits of a tool that has no soft drain. */
    public DrainLimits(Duration timeout, Duration linger, boolean leavesOnSpot) {
        this(timeout, linger, leavesOnSpot, SoftDrain.OFF);
    }

    /** Compares a load balancer's deregistration delay with these limits. */
    public Finding compare(Duration delay) {
        String subject = "the deregistration delay of " + Durations.format(delay);
        boolean missesTimeout = !timeout.isZero() && delay.compareTo(timeout) >= 0;
        Duration drain = missesTimeout && softDrain == SoftDrain.ON ? timeout : delay;
        boolean missesSpot = leavesOnSpot && drain.plus(linger).compareTo(SPOT_NOTICE) >= 0;
        if (missesTimeout && softDrain != SoftDrain.ON) {
            String detail = subject + " does not fit into --drain-timeout " + Durations.format(timeout)
                    + (missesSpot ? " or into a Spot notice of 2m" : "");
            return delay.equals(timeout)
                    ? Finding.warning(detail, SEE_TIMEOUTS)
                    : Finding.failed(ExitCode.CONFIG, detail, SEE_TIMEOUTS);
        }
        if (missesSpot) {
            return Finding.warning(
                    subject + (linger.isZero() ? "" : " plus --linger") + " does not fit into a Spot notice of 2m",
                    "an On-Demand Instance needs no change; for a Spot Instance, " + SEE_TIMEOUTS);
        }
        if (missesTimeout) {
            return Finding.ok("a stop waits " + Durations.format(timeout) + " of " + subject);
        }
        if (timeout.isZero()) {
            return Finding.ok(subject + (leavesOnSpot ? " fits into a Spot notice" : " is not limited by an option"));
        }
        return Finding.ok(subject + " fits into --drain-timeout" + (leavesOnSpot ? " and a Spot notice" : ""));
    }
}
