package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Premise;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Reading;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Follows some members of one load balancer after a change. It collects the premises for {@link TrafficRule}, and tells
 * {@link PollLoop} when to poll. Create it right after the change. One watch can serve several waits in a row. Not thread-safe.
 *
 * <p>Reads and deregistrations share a request limit. If AWS throttles, the health is therefore not read until the
 * deregistration delay is over, which leaves the requests to instances that are still registered.
 */
@NullMarked
public final class TrafficWatch {
    /** While AWS throttles, a drain that takes longer than this gets one early poll, because it may end sooner. */
    private static final Duration LONG_DRAIN = Duration.ofMinutes(4);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);
    private static final String MISSING = "the load balancer does not exist";

    /** The change that precedes the watch. */
    public enum Cause {
        /** AWS has accepted a registration from this process. */
        REGISTRATION,
        /** AWS has accepted a deregistration from this process. */
        DEREGISTRATION,
        /** A key in etcd was written or deleted, and lbmanager makes the change at an unknown time. */
        KEY
    }

    /** What a wait does if the health cannot be read. A transient failure is always retried. */
    public enum Fallback {
        /** It fails as soon as an error is not transient, or the load balancer is missing. */
        FAIL,
        /** It retries every error. */
        RETRY,
        /** If IAM denies the request, it presumes the drain 10 seconds after the deregistration delay. */
        IF_DENIED,
        /** It presumes the drain after the deregistration delay, and 2 minutes later unless IAM denies the request. */
        IF_UNREADABLE
    }

    private final HealthSource source;
    private final Cause cause;
    private final Fallback fallback;
    private final LongSupplier nanoTime;
    private final long changedAt;
    private final OutageLog outage;
    private final DrainDelay delay;
    private final Set<Member> seenPresent = new HashSet<>();
    private boolean wasFound;
    private boolean wasThrottled;
    private TrafficState lastState = TrafficState.UNKNOWN;
    private String lastReason = "the health was not read";
    private Optional<WaitResult> result = Optional.empty();

    /** Creates a watch that makes no request yet. It logs failed requests, and the caller logs the result. */
    public TrafficWatch(HealthSource source, Cause cause, Fallback fallback, Log log, LongSupplier nanoTime) {
        this.source = source;
        this.cause = cause;
        this.fallback = fallback;
        this.nanoTime = nanoTime;
        changedAt = nanoTime.getAsLong();
        outage = new OutageLog(log);
        delay = new DrainDelay(source, fallback, log);
        wasFound = cause != Cause.KEY;
        if (cause == Cause.DEREGISTRATION) {
            delay.start(Duration.ZERO);
        }
    }

    /** Records that AWS throttled the change, so that the first polls are skipped. */
    public void noteThrottling() {
        wasThrottled = true;
    }

    /** Returns true if AWS has throttled the change or a poll. */
    public boolean wasThrottled() {
        return wasThrottled;
    }

    PollLoop.Subject waitingFor(Predicate<TrafficState> isWanted) {
        result = Optional.empty();
        return new Wait(isWanted);
    }

    Optional<WaitResult> result() {
        return result;
    }

    WaitResult timedOut() {
        return new WaitResult.TimedOut(lastState, lastReason);
    }

    private Duration age() {
        return Duration.ofNanos(nanoTime.getAsLong() - changedAt);
    }

    /** Returns the premises of a request that is sent now. A response is as old as its request, however long the SDK retries. */
    private Set<Premise> premises() {
        Set<Premise> premises = EnumSet.noneOf(Premise.class);
        premises.addAll(source.premises());
        if (wasFound) {
            premises.add(Premise.FOUND_EARLIER);
        }
        if (cause == Cause.DEREGISTRATION) {
            premises.add(Premise.DEREGISTERED);
        }
        if (age().compareTo(TrafficRule.VISIBLE_WITHIN) < 0) {
            if (cause != Cause.DEREGISTRATION) {
                premises.add(Premise.RECENT_REGISTRATION);
            }
            if (cause != Cause.REGISTRATION) {
                premises.add(Premise.RECENT_DEREGISTRATION);
            }
        }
        return premises;
    }

    private TrafficState judge(MemberHealth health, Set<Premise> premises) {
        Set<Premise> ofMember = new HashSet<>(premises);
        if (cause == Cause.KEY && seenPresent.contains(health.member())) {
            ofMember.remove(Premise.RECENT_REGISTRATION);
        }
        return TrafficRule.judge(new Reading.Listed(health), ofMember);
    }

    private final class Wait implements PollLoop.Subject {
        private final Predicate<TrafficState> isWanted;

        /** This is true if the last response would have ended the wait, had it not been too early to trust. */
        private boolean isPremature;

        Wait(Predicate<TrafficState> isWanted) {
            this.isWanted = isWanted;
        }

        @Override
        public boolean poll(Polling polling) {
            Set<Premise> premises = premises();
            isPremature = false;
            try {
                result = polling.call(() ->
                        source.read().map(members -> listed(members, premises)).orElseGet(() -> missing(premises)));
                outage.recovered();
            } catch (RollcallException e) {
                wasThrottled |= polling.isThrottled();
                result = AwsErrors.isNotFound(e) ? missing(premises) : failed(e, premises);
            }
            return result.isPresent();
        }

        private Optional<WaitResult> listed(List<MemberHealth> members, Set<Premise> premises) {
            wasFound = true;
            List<TrafficState> states =
                    members.stream().map(health -> judge(health, premises)).toList();
            members.stream()
                    .filter(health -> health.state() != MemberHealth.State.ABSENT)
                    .forEach(health -> seenPresent.add(health.member()));
            if (states.stream().anyMatch(TrafficState::isRegistered)) {
                delay.cancel();
            } else if (states.contains(TrafficState.DRAINING)) {
                delay.start(age());
            }
            for (int i = 0; i < members.size(); i++) {
                if (!isWanted.test(states.get(i))) {
                    lastState = states.get(i);
                    lastReason =
                            members.get(i).member() + " is " + members.get(i).words();
                    boolean isAbsent = members.get(i).state() == MemberHealth.State.ABSENT;
                    isPremature = (cause == Cause.KEY || (cause == Cause.DEREGISTRATION && isAbsent))
                            && members.stream().allMatch(health -> isWanted.test(judge(health, Set.of())));
                    return Optional.empty();
                }
            }
            lastState = TrafficState.UNKNOWN;
            lastReason = "the change has not reached all name servers";
            return source.confirm(new WaitResult.Reached(states.get(0)));
        }

        private Optional<WaitResult> missing(Set<Premise> premises) {
            lastState = TrafficRule.judge(new Reading.Missing(), premises);
            lastReason = MISSING;
            if (isWanted.test(lastState)) {
                return Optional.of(new WaitResult.Reached(lastState));
            }
            // A load balancer that is created later can put a member in service, but cannot prove a drain.
            return fallback == Fallback.FAIL || isWanted.test(TrafficState.DRAINED)
                    ? Optional.of(new WaitResult.Failed(new RollcallException(ExitCode.CONFIG, MISSING)))
                    : Optional.empty();
        }

        private Optional<WaitResult> failed(RollcallException error, Set<Premise> premises) {
            // A member that was seen registered stays so until a response shows otherwise.
            lastState = lastState.isRegistered() ? lastState : TrafficRule.judge(new Reading.Failed(), premises);
            lastReason = String.valueOf(error.getMessage());
            if (fallback == Fallback.FAIL && !error.isTransient()) {
                return Optional.of(new WaitResult.Failed(error));
            }
            outage.failed(error, "retrying");
            return delay.hasPassed(error, age())
                    ? Optional.of(new WaitResult.Presumed(
                            "the deregistration delay has passed, but the health cannot be read: " + lastReason))
                    : Optional.empty();
        }

        @Override
        public Duration firstPause(Polling polling) {
            if (!wasThrottled) {
                return Duration.ZERO;
            }
            polling.slowDown();
            return delay.untilExpectedEnd(age())
                    .filter(left -> left.compareTo(LONG_DRAIN) <= 0)
                    .orElse(TrafficRule.VISIBLE_WITHIN);
        }

        @Override
        public Duration nextPause(Polling polling) {
            if (isPremature) {
                return TrafficRule.VISIBLE_WITHIN.minus(age());
            }
            Duration pause = polling.nextPause();
            return delay.untilExpectedEnd(age())
                    .map(left -> Collections.min(List.of(left, wasThrottled ? LONGEST_PAUSE : pause)))
                    .orElse(pause);
        }
    }
}
