package io.github.rollcall.loadbalancer;

import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls a member's health until it is as wanted: often at first, then four times a minute, and less if AWS throttles. Immutable.
 *
 * @param source may throw a {@link RollcallException} @param nanoTime as {@link System#nanoTime()}
 * @param pause waits that long, and returns whether to go on, as {@link Shutdown#sleepUnlessStopped}
 */
public record HealthWaiter(Supplier<MemberHealth> source, Predicate<Duration> pause, LongSupplier nanoTime) {
    private static final Duration MOST = Duration.ofSeconds(5);

    /** How a wait ended, and after how long. @param lastWords what the last poll brought, for a message */
    public record Result(boolean isReached, String lastWords, Duration after) {}

    /** Waits until the health is as wanted. @param timeout the longest wait, or null for none */
    public Result until(Predicate<MemberHealth> isWanted, Duration timeout) {
        long start = nanoTime.getAsLong();
        AtomicReference<Result> last = new AtomicReference<>();
        PollLoop.Subject subject = polling -> {
            boolean isReached = false;
            String words;
            try {
                MemberHealth now = polling.call(source);
                words = now.words();
                isReached = isWanted.test(now);
            } catch (RollcallException f) {
                words = f.getMessage();
            }
            last.set(new Result(isReached, words, Duration.ofNanos(nanoTime.getAsLong() - start)));
            return isReached;
        };
        new PollLoop(nanoTime, pause)
                .run(List.of(subject), timeout == null ? ChronoUnit.FOREVER.getDuration() : timeout);
        return last.get();
    }

    /** The wait after this one, where health is polled. */
    public static Duration longer(Duration poll) {
        Duration next = poll.multipliedBy(3).dividedBy(2);
        return next.compareTo(MOST) < 0 ? next : MOST;
    }
}
