package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.TrafficWatch;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out at the start of a soft drain whether any member of the target can still receive requests. These reads replace the first polls
 * of the drain, so that a fleet that stops at once stays within AWS's request limit.
 *
 * @param watch the watch of the same drain, with which the probe shares what it knows about throttling
 */
@NullMarked
record EmptyTargetProbe(Target target, TrafficWatch watch) {
    /** The first time lets the deregistration take effect. The later ones find hosts whose stop AWS shows late. */
    private static final List<Duration> READ_TIMES =
            Stream.of(5, 7, 10, 15).map(Duration::ofSeconds).toList();

    private static final int JITTER_MILLIS = 500;

    /** What the reads have shown. */
    enum Verdict {
        /** This instance is draining, and every other member is draining or unused. */
        EMPTY,
        /** The same applies to the other members, but the drain of this instance is over. */
        EMPTY_AND_DRAINED,
        READ_AGAIN,
        STOP_READING
    }

    /** Returns as soon as a response shows that every member is draining or unused. Call it right after the deregistration. */
    Verdict run(Period period, Duration timeout) {
        Member own = target.member();
        // AWS ignores the registration of a draining address, so an early restart would leave the target empty.
        if (own == null || IpAddress.canonical(own.id()) != null || watch.wasThrottled()) {
            return Verdict.STOP_READING;
        }
        long start = period.nanoTime();
        for (Duration time : READ_TIMES) {
            Duration due = time.plusMillis((long) (target.random() * JITTER_MILLIS));
            Duration pause = due.minus(period.since(start));
            if (pause.isNegative()) {
                // The previous request has lasted beyond this time.
                continue;
            }
            if (due.compareTo(timeout) >= 0 || !period.sleep(pause)) {
                return Verdict.STOP_READING;
            }
            Verdict verdict = read(own);
            if (verdict != Verdict.READ_AGAIN) {
                return verdict;
            }
        }
        return Verdict.STOP_READING;
    }

    private Verdict read(Member own) {
        try {
            return judge(own, SingleAttempt.of(target::listing).members());
        } catch (RollcallException e) {
            target.log().debug("cannot read the other members: " + e.getMessage());
            if (AwsErrors.isThrottling(e)) {
                watch.noteThrottling();
                return Verdict.STOP_READING;
            }
            return e.isTransient() ? Verdict.READ_AGAIN : Verdict.STOP_READING;
        }
    }

    /** The members include this instance, so a response that does not confirm its deregistration never shows an empty target. */
    private static Verdict judge(Member own, List<MemberHealth> members) {
        List<MemberHealth> used = members.stream()
                .filter(health -> health.state() != State.UNUSED && health.state() != State.ABSENT)
                .toList();
        boolean isEmpty = used.stream().allMatch(health -> health.state() == State.DRAINING);
        if (used.stream().noneMatch(health -> health.member().id().equals(own.id()))) {
            // The drain is probably over, which the watch confirms.
            return isEmpty ? Verdict.EMPTY_AND_DRAINED : Verdict.STOP_READING;
        }
        return isEmpty ? Verdict.EMPTY : Verdict.READ_AGAIN;
    }
}
