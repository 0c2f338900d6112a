package io.github.rollcall.loadbalancer;

import io.github.rollcall.ec2.InstanceIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A load balancer and its members. Everything asks AWS, once, and may be repeated. Thread-safe. */
public interface LoadBalancer {
    /** The form in which an instance is a member here. @throws RollcallException when it has no such form */
    Member member(InstanceIdentity instance);

    /** What is known about one member, which need not be registered. */
    MemberHealth health(Member member);

    /** What is known about every member. */
    List<MemberHealth> health();

    /** Returns a member's health and the other ports on which its instance or address is registered. */
    default PortHealth healthOnAllPorts(Member member) {
        return new PortHealth(health(member), List.of());
    }

    /** Returns how long a deregistered member is drained at most, or nothing if that is not known. */
    default Optional<Duration> drainTime() {
        return Optional.empty();
    }

    /** Asks for members to be added; returns when that is accepted, which is before they are in service. */
    void register(List<Member> members);

    /** Asks for members to be removed; returns when that is accepted, which is before they are drained. */
    void deregister(List<Member> members);
}
