package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.IpAddress;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer or target group that has been looked up.
 *
 * @param name the name for messages and for another lookup
 * @param key the ARN of a target group, or the name of a classic load balancer; it does not depend on the name that was typed
 * @param balancer a client that reads the members on all ports
 * @param selectedPort the port that the name selects, if any
 */
@NullMarked
record Place(
        String name,
        String key,
        LoadBalancer balancer,
        @Nullable Integer selectedPort) {
    /** Returns a member in the form in which AWS lists it. */
    Member member(String id, @Nullable Integer port) {
        String canonical = Objects.requireNonNullElse(IpAddress.canonical(id), id);
        if (!(balancer instanceof TargetGroupClient group)) {
            return new Member(canonical, null);
        }
        Integer given = port == null ? selectedPort : port;
        return new Member(canonical, given == null ? group.port() : given);
    }

    boolean selects(Member member) {
        return selectedPort == null || selectedPort.equals(member.port());
    }
}
