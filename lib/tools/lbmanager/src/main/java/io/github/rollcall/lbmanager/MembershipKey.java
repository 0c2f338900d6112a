package io.github.rollcall.lbmanager;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.internal.keys.KeyIndex;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A parsed key, which states that a member belongs in a load balancer. {@link MemberKey} defines the syntax.
 *
 * @param balancer the load balancer
 * @param memberClass the class of the key
 * @param member the member, or null in the result of {@link #parseBalancer}
 * @deprecated Use {@link MemberKey} and {@link BalancerKey}, which do not need the AWS SDK. {@link LoadBalancerId#of} returns the
 *     load balancer of such a key.
 */
@Deprecated(since = "0.4.0")
@NullMarked
public record MembershipKey(LoadBalancerId balancer, MemberClass memberClass, @Nullable Member member) {
    /** Decides how many members of a load balancer are registered. */
    public enum MemberClass {
        /** Only the member whose key was written last is registered. */
        SINGLE,
        /** Every member that has a key is registered. */
        MULTIPLE;

        /** Returns the class as it is written in keys, such as {@code single}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Parses a key that is relative to the configuration path.
     *
     * @throws IllegalArgumentException if the key is malformed. The message is one sentence that says why.
     */
    public static MembershipKey parse(String key) {
        MemberKey parsed = MemberKey.parse(key);
        return new MembershipKey(
                LoadBalancerId.of(parsed.balancer()), KeyIndex.classOf(parsed.balancer()), parsed.member());
    }

    /**
     * Parses the part of a key that precedes the member.
     *
     * @throws IllegalArgumentException if the text is malformed. The message is one sentence that says why.
     */
    public static MembershipKey parseBalancer(String key) {
        BalancerKey parsed = BalancerKey.parse(key);
        return new MembershipKey(LoadBalancerId.of(parsed), KeyIndex.classOf(parsed), null);
    }
}
