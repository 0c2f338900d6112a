package io.github.rollcall.membership;

import io.github.rollcall.loadbalancer.Member;
import org.jspecify.annotations.NullMarked;

/**
 * The part of a key that precedes the member, such as {@code alb/us-east-1/api/multiple}. It is immutable.
 *
 * @param type the type of the load balancer
 * @param region the region as it is written in the key
 * @param name the name of the load balancer or target group. For Route 53 it is {@code ZONE_ID/FQDN}, with the domain name in
 *     lower case and without a final dot.
 * @param memberClass the class of the key
 */
@NullMarked
public record BalancerKey(BalancerType type, String region, String name, MemberClass memberClass) {
    /**
     * Parses {@code TYPE/REGION/NAME/CLASS}.
     *
     * @throws IllegalArgumentException if the text is malformed. The message is one sentence that says why.
     */
    public static BalancerKey parse(String text) {
        Segments.checkLength(text);
        String[] parts = text.split("/", -1);
        BalancerType type = BalancerType.parse(parts[0]);
        if (type == BalancerType.ROUTE53 && parts.length > type.segments() && text.contains("/hostedzone/")) {
            throw new IllegalArgumentException(
                    "expected " + type.form() + ", with ZONE_ID written without /hostedzone/");
        }
        if (parts.length != type.segments()) {
            throw new IllegalArgumentException("expected " + type.form());
        }
        String region = Segments.region(parts[1]);
        String name = type == BalancerType.ROUTE53
                ? Segments.zone(parts[2]) + "/" + Segments.domain(parts[3])
                : Segments.name(parts[2]);
        return new BalancerKey(type, region, name, MemberClass.parse(parts[parts.length - 1]));
    }

    /**
     * Parses the last segment of a key of this load balancer. An address is returned in its canonical form.
     *
     * @throws IllegalArgumentException if this type of load balancer cannot have such a member
     */
    public Member parseMember(String text) {
        return switch (type) {
            case ELB -> new Member(Segments.instance(text), null);
            case ALB -> parseTarget(text);
            case ROUTE53 -> new Member(Segments.address(text), null);
        };
    }

    private static Member parseTarget(String text) {
        int bracket = text.startsWith("[") ? text.indexOf("]:") : -1;
        if (bracket > 0) {
            return new Member(
                    Segments.instanceOrAddress(text.substring(1, bracket)), Segments.port(text.substring(bracket + 2)));
        }
        int colon = text.indexOf(':');
        // More than one colon means an IPv6 address without a port.
        if (colon < 0 || colon != text.lastIndexOf(':')) {
            return new Member(Segments.instanceOrAddress(text), null);
        }
        return new Member(
                Segments.instanceOrAddress(text.substring(0, colon)), Segments.port(text.substring(colon + 1)));
    }

    /** Returns the canonical text, which {@link #parse} accepts. */
    @Override
    public String toString() {
        return type.word() + "/" + region + "/" + name + "/" + memberClass.word();
    }
}
