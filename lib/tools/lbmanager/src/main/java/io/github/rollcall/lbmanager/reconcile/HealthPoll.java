package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The read of one load balancer's health that no change is waiting for. It runs outside the steps, so that it holds neither a worker nor
 * the load balancer while it waits for a spare request.
 */
@NullMarked
sealed interface HealthPoll {
    /** No step needs the health. */
    record None() implements HealthPoll {}

    /** A step needs the health. */
    record Requested() implements HealthPoll {}

    /** The request is waiting or has been sent. Its result is discarded if the members change in the meantime. */
    record Running(long number, Set<Member> members, Set<Member> recentlyDeregistered) implements HealthPoll {}

    /** The next step can use this result, which arrived at this value of {@link System#nanoTime()}. */
    record Finished(Response response, long at) implements HealthPoll {}

    /** The response to a request for the health. */
    sealed interface Response {
        /**
         * AWS has listed the members.
         *
         * @param recentlyDeregistered the members that the rows may still show as they were before their deregistration
         */
        record Listed(List<MemberHealth> rows, Set<Member> recentlyDeregistered) implements Response {}

        /** The request has failed. */
        record Failed(RollcallException cause) implements Response {}
    }
}
