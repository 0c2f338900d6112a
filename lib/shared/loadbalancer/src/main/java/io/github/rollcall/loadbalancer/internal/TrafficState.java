package io.github.rollcall.loadbalancer.internal;

import org.jspecify.annotations.NullMarked;

/** Whether a load balancer can send traffic to a member, as {@link TrafficRule} decides it. */
@NullMarked
public enum TrafficState {
    /** The member has passed its health checks and receives traffic. */
    IN_SERVICE,
    /** The member is registered where no traffic can arrive, for example in a target group without a listener. */
    UNUSED,
    /** The member is registered but is not healthy. It can receive traffic at any moment. */
    REGISTERED,
    /** The member is deregistered, and its last requests are still being served. */
    DRAINING,
    /** The member receives no traffic, and will receive none unless it is registered again. */
    DRAINED,
    /** The request failed, the response may be out of date, or the load balancer was never found. */
    UNKNOWN;

    /** Returns true if the member is known to be registered. */
    public boolean isRegistered() {
        return this == IN_SERVICE || this == UNUSED || this == REGISTERED;
    }
}
