package io.github.rollcall.lbmanager.api;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What was read from AWS of one load balancer.
 *
 * @param members without those being drained; of a target group with ports; addresses as {@link IpAddress} has them
 * @param port the port that a member without one has, or null where members have no ports
 * @param problem why it could not be read, or must not be changed, and {@code members} mean nothing; or null
 */
public record MemberSnapshot(Set<Member> members, Integer port, RollcallException problem) {
    /** The same members as they read here: one without a port has the load balancer's. */
    public Set<Member> complete(Set<Member> others) {
        return others.stream().map(this::complete).collect(Collectors.toSet());
    }

    /** The same member as it reads here. */
    public Member complete(Member other) {
        return other.port() == null && port != null ? new Member(other.id(), port) : other;
    }

    /** It was read. */
    public static MemberSnapshot of(Set<Member> members, Integer port) {
        return new MemberSnapshot(members, port, null);
    }

    /** It could not be read. */
    public static MemberSnapshot failed(RollcallException problem) {
        return new MemberSnapshot(Set.of(), null, problem);
    }
}
