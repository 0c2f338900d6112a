package io.github.rollcall.script;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member of a load balancer or target group, with its health at the time of the request.
 *
 * @param balancer the load balancer, as {@code elb/NAME} or {@code tg/NAME}
 * @param id the instance ID, or the address in a target group of type {@code ip}
 * @param port the port in a target group, or null in a classic load balancer
 * @param state the member's health
 * @param reason the state and the reason in the words of AWS
 */
@NullMarked
public record Registration(
        String balancer, String id, @Nullable Integer port, State state, String reason) {
    /**
     * Returns a member that is expected to be in service, for {@link Rollcall#putBack}. In a target group, it has the port that
     * follows the group's name, or else the group's own port.
     */
    public static Registration of(String balancer, String id) {
        return new Registration(balancer, id, null, State.IN_SERVICE, "");
    }

    /** Returns a member of a target group that is expected to be in service on this port. */
    public static Registration of(String balancer, String id, int port) {
        return new Registration(balancer, id, port, State.IN_SERVICE, "");
    }

    /** Returns true if the member is in service. A member whose health is unknown is not healthy. */
    public boolean isHealthy() {
        return state == State.IN_SERVICE;
    }

    /** Returns the ID with the port, such as {@code i-0123456789abcdef0:8080}. */
    public String member() {
        return new Member(id, port).toString();
    }

    @Override
    public String toString() {
        return balancer + " " + member() + " " + state.words() + (isHealthy() ? "" : " (" + reason + ")");
    }
}
