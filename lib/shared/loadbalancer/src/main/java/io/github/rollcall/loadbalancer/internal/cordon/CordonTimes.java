package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.loadbalancer.internal.TrafficRule;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The times on which the safety of a cordon depends. Tags have no transactions, so a command and the daemons agree only through time.
 *
 * <p>Assume that a command writes a cordon at second 0.
 *
 * <ol>
 *   <li>Every read that begins at second 10 or later shows the cordon ({@link #READ_LAG}).
 *   <li>The command deregisters the members at second 10 or later ({@link #BEFORE_DEREGISTRATION}). A daemon that notices the
 *       deregistration reads the cordons afterwards, so it does not undo the deregistration.
 *   <li>A read that misses the cordon began before second 10. It allows registrations for 2 more seconds in elb-presence ({@link
 *       #HOST_READ_VALIDITY}), and until the next list, 5 seconds later, in lbmanager ({@link #REGION_READ_INTERVAL}).
 *   <li>No daemon therefore registers a covered member after second 15 ({@link #SEEN_BY_ALL}). The command then searches for the last time,
 *       and removes the members that were registered in the meantime.
 *   <li>A later read can show an earlier state. A daemon that has seen the cordon trusts that read for 12 seconds ({@link
 *       #COVER_VALIDITY}), which exceeds the lag, so its next read cannot predate the cordon.
 * </ol>
 *
 * <p>Hosts with different releases run at the same time. A release must not shorten a command's waits, or lengthen a daemon's.
 */
@NullMarked
public final class CordonTimes {
    /** A read of tags can be this old. EC2 documents no limit, so this is the limit that is assumed for load balancers. */
    public static final Duration READ_LAG = TrafficRule.VISIBLE_WITHIN;

    /** A read of one instance allows a registration for this long. */
    public static final Duration HOST_READ_VALIDITY = Duration.ofSeconds(2);

    /** lbmanager lists the cordons of a region at this interval. */
    public static final Duration REGION_READ_INTERVAL = Duration.ofSeconds(5);

    /** A command waits this long between writing a cordon and deregistering its members. */
    public static final Duration BEFORE_DEREGISTRATION = READ_LAG;

    /** A read that shows a cordon keeps a member out for this long. */
    public static final Duration COVER_VALIDITY = READ_LAG.plus(HOST_READ_VALIDITY);

    /** This long after a cordon was written, each daemon has either seen it or has sent its last registration. */
    public static final Duration SEEN_BY_ALL =
            READ_LAG.plus(Collections.max(List.of(HOST_READ_VALIDITY, REGION_READ_INTERVAL)));

    private CordonTimes() {}
}
