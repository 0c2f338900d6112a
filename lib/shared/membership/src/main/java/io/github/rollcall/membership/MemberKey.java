package io.github.rollcall.membership;

import io.github.rollcall.loadbalancer.Member;
import org.jspecify.annotations.NullMarked;

/**
 * A whole key below the {@link ConfigPath}, such as {@code alb/us-east-1/api/multiple/i-0abc:8080}. The key states that the
 * member belongs in the load balancer. It is immutable.
 *
 * @param balancer the load balancer and the class
 * @param member the instance or address, with its port if the key has one
 */
@NullMarked
public record MemberKey(BalancerKey balancer, Member member) {
    /** The greatest length of a key, in characters and without the path. No valid key is longer than half of this. */
    public static final int MAX_LENGTH = 1_024;

    /**
     * Parses {@code TYPE/REGION/NAME/CLASS/MEMBER} in linear time.
     *
     * @throws IllegalArgumentException if the key is malformed. The message is one sentence that says why.
     */
    public static MemberKey parse(String key) {
        Segments.checkLength(key);
        int last = key.lastIndexOf('/');
        if (last < 0) {
            throw new IllegalArgumentException("it has no TYPE/REGION/NAME/CLASS before the member");
        }
        BalancerKey balancer = BalancerKey.parse(key.substring(0, last));
        return new MemberKey(balancer, balancer.parseMember(key.substring(last + 1)));
    }

    /** Returns true if the text has as many segments as a whole key of its type. The segments are not validated. */
    public static boolean hasMember(String text) {
        BalancerType type = text.startsWith("route53/") ? BalancerType.ROUTE53 : BalancerType.ELB;
        return text.chars().filter(c -> c == '/').count() == type.segments();
    }

    /** Returns the canonical text, which {@link #parse} accepts. */
    @Override
    public String toString() {
        return balancer + "/" + member;
    }
}
