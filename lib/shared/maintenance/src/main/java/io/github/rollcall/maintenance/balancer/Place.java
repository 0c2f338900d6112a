package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.IpAddress;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer or target group that has been looked up.
 *
 * @param name the name for messages and for another lookup
 * @param balancer a client that reads the members on all ports
 * @param selectedPort the port that the name selects, if any
 */
@NullMarked
public record Place(
        String name, LoadBalancer balancer, @Nullable Integer selectedPort) {
    /** Returns a member in the form in which AWS lists it. */
    public Member member(String id, @Nullable Integer port) {
        String canonical = Objects.requireNonNullElse(IpAddress.canonical(id), id);
        if (!(balancer instanceof TargetGroupClient group)) {
            return new Member(canonical, null);
        }
        Integer given = port == null ? selectedPort : port;
        return new Member(canonical, given == null ? group.port() : given);
    }

    public boolean selects(Member member) {
        return selectedPort == null || selectedPort.equals(member.port());
    }

    /** Returns the name that a cordon records, which does not depend on the name that was typed. */
    public String key() {
        return balancer instanceof TargetGroupClient group ? Placement.groupName(group.arn()) : name;
    }

    public Placement placement(Member member) {
        return new Placement(key(), member);
    }

    /** Returns the VPC in which the addresses of a target group are valid. */
    public Optional<String> vpc() {
        return balancer instanceof TargetGroupClient group ? group.vpc() : Optional.empty();
    }
}
