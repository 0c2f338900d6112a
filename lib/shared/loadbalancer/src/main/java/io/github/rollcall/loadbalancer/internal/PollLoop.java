package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.internal.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The loop that polls load balancers. Each load balancer has its own schedule, so a failing one does not delay the others.
 *
 * @param nanoTime returns the time, as {@link System#nanoTime()} does
 * @param random returns numbers from 0 to below 1, for jitter
 * @param pause waits for the given time, and returns false to cancel the wait
 */
@NullMarked
public record PollLoop(LongSupplier nanoTime, DoubleSupplier random, Predicate<Duration> pause) {
    /** What the loop polls. */
    @FunctionalInterface
    public interface Subject {
        /** Makes its requests through {@code polling}, and returns true if no further poll is needed. */
        boolean poll(Polling polling);

        /** Returns the time before the first poll. */
        default Duration firstPause(Polling polling) {
            return Duration.ZERO;
        }

        /** Returns the time before the next poll. */
        default Duration nextPause(Polling polling) {
            return polling.nextPause();
        }
    }

    private record NextPoll(Subject subject, Polling polling, Duration due) {}

    /** Polls until every member of one load balancer has a wanted state. */
    public WaitResult until(Predicate<TrafficState> isWanted, TrafficWatch watch, Duration timeout) {
        return until(isWanted, List.of(watch), timeout).get(0);
    }

    /** Polls until every member has a wanted state, and returns one result per watch, in the same order. */
    public List<WaitResult> until(Predicate<TrafficState> isWanted, List<TrafficWatch> watches, Duration timeout) {
        List<Subject> subjects =
                watches.stream().map(watch -> watch.waitingFor(isWanted)).toList();
        boolean isFinished = run(subjects, timeout);
        return watches.stream()
                .map(watch ->
                        watch.result().orElseGet(() -> isFinished ? watch.timedOut() : new WaitResult.Cancelled()))
                .toList();
    }

    /**
     * Polls on this thread until each subject is done or the time is over. The last poll is made when the time is over.
     *
     * @return false if the wait was cancelled
     */
    public boolean run(List<Subject> subjects, Duration timeout) {
        long start = nanoTime.getAsLong();
        List<NextPoll> pending = new ArrayList<>();
        for (Subject subject : subjects) {
            Polling polling = Polling.ofReads(random);
            pending.add(new NextPoll(subject, polling, subject.firstPause(polling)));
        }
        for (boolean isFirst = true; !pending.isEmpty(); isFirst = false) {
            NextPoll next = Collections.min(pending, Comparator.comparing(NextPoll::due));
            pending.remove(next);
            Duration delay = Collections.min(List.of(next.due, timeout)).minus(since(start));
            boolean isDue = delay.isNegative() || delay.isZero();
            if (!(isFirst && isDue) && !pause.test(isDue ? Duration.ZERO : delay)) {
                return false;
            }
            if (!next.subject.poll(next.polling) && since(start).compareTo(timeout) < 0) {
                pending.add(new NextPoll(
                        next.subject, next.polling, since(start).plus(next.subject.nextPause(next.polling))));
            }
        }
        return true;
    }

    private Duration since(long start) {
        return Duration.ofNanos(nanoTime.getAsLong() - start);
    }
}
