package io.github.rollcall.lifecycle.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * The two limits that let only a recent observation complete a termination hook. Another client can register the instance at any time.
 *
 * <p>An observation reaches the hook in two steps, and each step has a limit. The departure turns the outcomes of its routes into a
 * report, and first reads each route again whose outcome is not current. The hook's thread completes the hook on that report, and first
 * requests a new report if it is not recent. If the routes respond promptly, an observation is at most as old as both limits together.
 *
 * <p>The first limit must not exceed the second. An outcome is older than its report, so an expired report then always causes a new read.
 */
@NullMarked
public final class Recency {
    /** This saves a request if the report directly follows the last poll of a drain. */
    private static final Duration CURRENT_FOR = Duration.ofSeconds(1);

    /** This gives the hook's thread time to act on a report, but not to reuse the report after a long pause between attempts. */
    private static final Duration RECENT = Duration.ofSeconds(2);

    private Recency() {}

    /** Returns true if an outcome of this age may be reported without reading the route again. */
    static boolean isOutcomeCurrent(Duration age) {
        return age.compareTo(CURRENT_FOR) < 0;
    }

    /** Returns true if a report of this age may complete the termination hook. */
    public static boolean isReportRecent(Duration age) {
        return age.compareTo(RECENT) < 0;
    }
}
