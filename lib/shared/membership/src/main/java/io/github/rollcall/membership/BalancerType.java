package io.github.rollcall.membership;

import org.jspecify.annotations.NullMarked;

/** The type of a load balancer, which is the first segment of a key. */
@NullMarked
public enum BalancerType {
    /** A classic load balancer. */
    ELB("elb", 4, "elb/REGION/NAME/CLASS/INSTANCE"),
    /** A target group of an application or network load balancer. */
    ALB("alb", 4, "alb/REGION/TARGET_GROUP/CLASS/(INSTANCE|IP)[:PORT]"),
    /** The A and AAAA records of a domain name in Route 53. */
    ROUTE53("route53", 5, "route53/REGION/ZONE_ID/FQDN/CLASS/IP");

    private final String word;
    private final int segments;
    private final String form;

    BalancerType(String word, int segments, String form) {
        this.word = word;
        this.segments = segments;
        this.form = form;
    }

    /** Returns the type as it is written in keys, such as {@code elb}. */
    public String word() {
        return word;
    }

    /** Returns the number of segments that precede the member in a key. */
    int segments() {
        return segments;
    }

    /** Returns the form of a whole key, for messages. */
    String form() {
        return form;
    }

    static BalancerType parse(String word) {
        for (BalancerType type : values()) {
            if (type.word.equals(word)) {
                return type;
            }
        }
        throw Segments.invalid(word, "a type: expected elb, alb or route53");
    }
}
