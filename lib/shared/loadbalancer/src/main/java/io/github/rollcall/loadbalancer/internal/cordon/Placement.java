package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.IpAddress;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * A member in one load balancer or target group.
 *
 * @param balancer {@code elb/NAME} or {@code tg/NAME}, without a port
 * @param member has its port in a target group, and an address has its canonical form
 */
@NullMarked
public record Placement(String balancer, Member member) {
    /** Returns an instance in a classic load balancer. */
    public static Placement inClassic(String name, String instance) {
        return new Placement("elb/" + name, new Member(instance, null));
    }

    /** Returns an instance or an address in the target group with this name or ARN. */
    public static Placement inGroup(String nameOrArn, String id, int port) {
        return new Placement(
                groupName(nameOrArn), new Member(Objects.requireNonNullElse(IpAddress.canonical(id), id), port));
    }

    /** Returns {@code tg/NAME} for the name or the ARN of a target group. */
    public static String groupName(String nameOrArn) {
        return "tg/" + new TargetGroupClient.Ref(nameOrArn, null);
    }

    @Override
    public String toString() {
        return balancer + " " + member;
    }
}
