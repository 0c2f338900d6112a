package io.github.rollcall.membership.internal.observe;

import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.membership.MemberKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Waits until AWS shows that the members of some keys are in service or drained. A failed request never counts as a result, and
 * it is repeated. The wait logs the changes of health and the failures, and the caller logs the outcome. It is thread-safe.
 */
@NullMarked
public final class MemberWait {
    /** AWS may need this long to show a registration or a deregistration. */
    public static final Duration LISTING_DELAY = Duration.ofSeconds(10);

    /** How a wait has ended. */
    public sealed interface Outcome {
        /** AWS has shown that every member has reached the goal. */
        record Observed() implements Outcome {}

        /** IAM or a missing record prevented an observation, and the time that AWS needs has passed instead. */
        record Presumed(String reason) implements Outcome {}

        /** The time is over. The reason names a load balancer and its last known state. */
        record TimedOut(String reason) implements Outcome {}

        /** The caller has ended the wait. */
        record Cancelled() implements Outcome {}
    }

    private final MemberSource source;
    private final DnsChangeLog dnsChanges;
    private final LongSupplier nanoTime;
    private final DoubleSupplier jitter;

    /** Creates an object for any number of waits. It makes no request yet. */
    public MemberWait(MemberSource source, DnsChangeLog dnsChanges, LongSupplier nanoTime) {
        this(source, dnsChanges, nanoTime, () -> ThreadLocalRandom.current().nextDouble());
    }

    /** Creates an object whose pauses vary by the given numbers from 0 to below 1. */
    public MemberWait(MemberSource source, DnsChangeLog dnsChanges, LongSupplier nanoTime, DoubleSupplier jitter) {
        this.jitter = jitter;
        this.source = source;
        this.dnsChanges = dnsChanges;
        this.nanoTime = nanoTime;
    }

    /**
     * Polls on this thread. Call it after the keys have been written or deleted.
     *
     * @param pause waits for the given time, and returns false to cancel the wait
     */
    public Outcome until(Goal goal, Collection<MemberKey> keys, Duration timeout, Predicate<Duration> pause) {
        long start = nanoTime.getAsLong();
        List<Poller> pending = keys.stream()
                .collect(Collectors.groupingBy(MemberKey::balancer, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(some -> new Poller(
                        new BalancerWatch(goal, some, source, dnsChanges, nanoTime, Polling.ofReads(jitter))))
                .collect(Collectors.toCollection(ArrayList::new));
        Outcome outcome = new Outcome.Observed();
        while (!pending.isEmpty()) {
            Poller next = Collections.min(pending, Comparator.comparing(poller -> poller.due));
            Duration wakeAt = Collections.min(List.of(next.due, timeout));
            Duration delay = wakeAt.minusNanos(nanoTime.getAsLong() - start);
            if (!pause.test(delay.isNegative() ? Duration.ZERO : delay)) {
                return new Outcome.Cancelled();
            }
            Finding finding = next.watch.poll();
            Duration now = Duration.ofNanos(nanoTime.getAsLong() - start);
            if (finding instanceof Finding.Reached) {
                pending.remove(next);
            } else if (finding instanceof Finding.Presumed presumed) {
                pending.remove(next);
                outcome = new Outcome.Presumed(next.watch.key() + ": " + presumed.reason());
            } else if (now.compareTo(timeout) >= 0) {
                return new Outcome.TimedOut(next.watch.key() + ": " + reason(finding));
            } else {
                next.due = now.plus(next.watch.pauseAfter(finding));
            }
        }
        return outcome;
    }

    private static String reason(Finding finding) {
        if (finding instanceof Finding.Failed failed) {
            return String.valueOf(failed.cause().getMessage());
        }
        return finding instanceof Finding.NotBefore early ? early.reason() : ((Finding.NotYet) finding).reason();
    }

    /** Each load balancer has its own schedule, so a failing one does not delay the others. */
    private static final class Poller {
        final BalancerWatch watch;

        /** The time of the next poll, counted from the start of the wait. */
        Duration due = Duration.ZERO;

        Poller(BalancerWatch watch) {
            this.watch = watch;
        }
    }
}
