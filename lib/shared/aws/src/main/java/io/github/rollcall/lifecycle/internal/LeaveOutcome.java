package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** How far the instance has left one {@link Route}. {@link LeavePolicy} decides what that means for hooks and exit codes. */
@NullMarked
public sealed interface LeaveOutcome {
    /** No request is in progress, and none can arrive. This includes a load balancer that was found and then deleted. */
    record Drained() implements LeaveOutcome {}

    /** There was nothing to leave. For a daemon, this includes a load balancer that does not exist. */
    record NeverRegistered() implements LeaveOutcome {}

    /** The withdrawal is accepted, and nothing has waited for the end of the drain. */
    record Withdrawn() implements LeaveOutcome {}

    /** Another client has registered the instance during the drain. */
    record RegisteredAgain() implements LeaveOutcome {}

    /** The drain cannot be observed, and the time that it needs has passed. */
    record Presumed(String reason) implements LeaveOutcome {}

    /** The withdrawal is accepted, and the drain timeout is over. */
    record TimedOut(String reason) implements LeaveOutcome {}

    /** A soft drain has ended its wait. The load balancer has shown the instance as deregistered and still draining. */
    enum StillDraining implements LeaveOutcome {
        /** The timeout is over. */
        AT_TIMEOUT,
        /** No other member can receive requests, so a longer wait would prolong an outage. */
        TARGET_EMPTY
    }

    /** The instance may still be registered. */
    record Unknown(RollcallException cause) implements LeaveOutcome {}

    /** The instance may still be registered, and only a change of the configuration can reveal where. A daemon retries. */
    record Misconfigured(RollcallException cause) implements LeaveOutcome {}
}
