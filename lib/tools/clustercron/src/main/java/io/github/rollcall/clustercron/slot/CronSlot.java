package io.github.rollcall.clustercron.slot;

import io.github.rollcall.tool.internal.DurationMath;
import java.time.Duration;
import java.time.Instant;

/**
 * One job's turn: a stretch of time in which it is to run once in the whole fleet. A node finds its slot by its own
 * clock, which is also the clock that its cron fires by: so all nodes name the same slot, however far apart their clocks
 * are. Immutable.
 *
 * @param begin when it begins, by this node's clock; without a time zone, a multiple of the length since 1970
 */
public record CronSlot(String job, Duration length, Instant begin) {
    /** Timers may fire early: a start so shortly before a slot belongs to it. */
    private static final Duration EARLY = Duration.ofSeconds(1);

    /** The slot that a start belongs to. */
    public static CronSlot at(Instant start, String job, Duration length) {
        long millis = length.toMillis();
        long number = Math.floorDiv(start.plus(EARLY).toEpochMilli(), millis);
        return new CronSlot(job, length, Instant.ofEpochMilli(number * millis));
    }

    /** From when on a run that was delayed must not begin; {@link #retention} counts on it. */
    public Instant latestStart() {
        return begin.plus(DurationMath.times(length, 2));
    }

    /**
     * How long the slot has to be remembered as taken. With clocks up to one length apart, the first may take it a
     * second before its begin, and the last try to, three lengths after that, at its {@link #latestStart}.
     */
    public Duration retention() {
        return DurationMath.times(length, 4).plusSeconds(30);
    }

    /** Where it is remembered in etcd; the keys of a job sort by time. */
    public String key() {
        return "/clustercron/" + job + "/" + begin;
    }
}
