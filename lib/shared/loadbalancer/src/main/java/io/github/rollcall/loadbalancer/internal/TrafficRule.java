package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The only definition of "drained" and "in service". It is a pure function. */
@NullMarked
public final class TrafficRule {
    /** AWS can take this long to show a registration or a deregistration. */
    public static final Duration VISIBLE_WITHIN = Duration.ofSeconds(10);

    /** What one request has shown about a member. */
    public sealed interface Reading {
        /** AWS has reported the member's health. */
        record Listed(MemberHealth health) implements Reading {}

        /** AWS has reported that the load balancer does not exist. */
        record Missing() implements Reading {}

        /** The request has failed for another reason. */
        record Failed() implements Reading {}
    }

    /** What the process knew when it sent the request. */
    public enum Premise {
        /** The load balancer existed earlier, so its name, region and account are correct. */
        FOUND_EARLIER,
        /** AWS has accepted a deregistration from this process. */
        DEREGISTERED,
        /** This process will not repeat its deregistration. */
        LAST_DEREGISTRATION,
        /** A registration may be too recent for AWS to show it. */
        RECENT_REGISTRATION,
        /** A deregistration may be too recent for AWS to show it. */
        RECENT_DEREGISTRATION
    }

    private TrafficRule() {}

    /** Returns the state that a reading proves. */
    public static TrafficState judge(Reading reading, Set<Premise> premises) {
        return switch (reading) {
            case Reading.Listed(MemberHealth health) -> judge(health, premises);
            case Reading.Missing() ->
                premises.contains(Premise.FOUND_EARLIER) ? TrafficState.DRAINED : TrafficState.UNKNOWN;
            case Reading.Failed() -> TrafficState.UNKNOWN;
        };
    }

    private static TrafficState judge(MemberHealth health, Set<Premise> premises) {
        State state = health.state();
        if (state == State.ABSENT) {
            return premises.contains(Premise.RECENT_REGISTRATION) ? TrafficState.UNKNOWN : TrafficState.DRAINED;
        }
        if (state == State.DRAINING) {
            return TrafficState.DRAINING;
        }
        if (state == State.UNUSED && premises.contains(Premise.DEREGISTERED)) {
            return TrafficState.DRAINED;
        }
        if (!health.isRegistered() || premises.contains(Premise.RECENT_DEREGISTRATION)) {
            return TrafficState.UNKNOWN;
        }
        // A classic load balancer can keep reporting a stopped instance as out of service after its deregistration.
        if (state == State.OUT_OF_SERVICE && health.isDrained() && premises.contains(Premise.LAST_DEREGISTRATION)) {
            return TrafficState.DRAINED;
        }
        return switch (state) {
            case IN_SERVICE -> TrafficState.IN_SERVICE;
            case UNUSED -> TrafficState.UNUSED;
            default -> TrafficState.REGISTERED;
        };
    }
}
