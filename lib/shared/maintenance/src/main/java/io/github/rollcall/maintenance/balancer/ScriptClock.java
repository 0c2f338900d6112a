package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The time of a script. Every wait ends when its thread is interrupted, which is what Ctrl-C does.
 *
 * @param pause waits for the given time, and returns false if the thread is interrupted
 * @param progress receives the subject of each wait
 */
@NullMarked
public record ScriptClock(Timeline time, Predicate<Duration> pause, Consumer<String> progress) {
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(20), 0.5);

    /** Creates a clock that shows no progress. */
    public ScriptClock(Timeline time, Predicate<Duration> pause) {
        this(time, pause, _ -> {});
    }

    /** Names what the following pauses wait for, such as {@code the drain}. */
    public void waitFor(String subject) {
        progress.accept(subject);
    }

    /** Pauses, and fails if the thread is interrupted. */
    public void pauseOrFail(Duration length) {
        if (length.isPositive() && !pause.test(length)) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
        }
    }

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
