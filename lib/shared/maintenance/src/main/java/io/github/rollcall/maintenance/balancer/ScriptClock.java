package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The time of a script. Every wait ends when its thread is interrupted, which is what Ctrl-C does.
 *
 * @param pause waits for the given time, and returns false if the thread is interrupted
 */
@NullMarked
public record ScriptClock(Timeline time, Predicate<Duration> pause) {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(20), 0.5);

    /** Returns the clock of the operating system. */
    public static ScriptClock system() {
        return new ScriptClock(Timeline.system(), ScriptClock::sleep);
    }

    /** Returns the retries of transient failures on this clock, without a limit. */
    public Retry retry() {
        return Retry.withDelays((_, failures) -> BACKOFF.delay(failures, time.random()))
                .clock(time::nanoTime, pause);
    }

    public PollLoop polls() {
        return new PollLoop(time::nanoTime, time::random, pause);
    }

    private static boolean sleep(Duration length) {
        try {
            Thread.sleep(length.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
