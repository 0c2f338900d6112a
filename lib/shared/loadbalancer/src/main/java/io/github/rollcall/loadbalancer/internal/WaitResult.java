package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** How the wait for one load balancer has ended. Only {@link Reached} is an observation. */
@NullMarked
public sealed interface WaitResult {
    /** Every member has a wanted state. The value is the state of the first member. */
    record Reached(TrafficState state) implements WaitResult {}

    /** The result could not be read, and the time that AWS needs has passed. */
    record Presumed(String reason) implements WaitResult {}

    /** The time is over. The values describe the last poll. */
    record TimedOut(TrafficState state, String reason) implements WaitResult {}

    /** Further polls cannot help, for example because the load balancer was never found. */
    record Failed(RollcallException cause) implements WaitResult {}

    /** The caller has ended the wait. */
    record Cancelled() implements WaitResult {}
}
