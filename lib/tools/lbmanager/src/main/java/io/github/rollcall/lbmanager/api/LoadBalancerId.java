package io.github.rollcall.lbmanager.api;

import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.internal.DnsChangeLog;
import java.util.Locale;
import java.util.Objects;

/**
 * What a load balancer is known by: the part of its keys that all its members share. @param name of Route 53
 * {@code ZONE_ID/FQDN}, the domain name in lower case and without its final dot
 */
public record LoadBalancerId(Kind kind, String region, String name) implements Comparable<LoadBalancerId> {
    /** The kinds, by their words in keys. */
    public enum Kind {
        /** A classic load balancer. */
        ELB,
        /** A target group of an application or network load balancer. */
        ALB,
        /** The A and AAAA records of a domain name. */
        ROUTE53;

        /** As in keys: {@code elb}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Of Route 53 the region is where its partition is at home: keys of several regions are of one record set. */
    public LoadBalancerId {
        if (kind == Kind.ROUTE53) {
            region = DnsChangeLog.homeRegion(region);
        }
    }

    /** Returns the load balancer that a key names. */
    public static LoadBalancerId of(BalancerKey key) {
        Kind kind = switch (key.type()) {
            case ELB -> Kind.ELB;
            case ALB -> Kind.ALB;
            case ROUTE53 -> Kind.ROUTE53;
        };
        return new LoadBalancerId(kind, key.region(), key.name());
    }

    /** Of Route 53 only: the hosted zone's id. */
    public String zone() {
        return name.substring(0, name.indexOf('/'));
    }

    /** Of Route 53 only: the domain name, in lower case and without a final dot. */
    public String domain() {
        return name.substring(name.indexOf('/') + 1);
    }

    /** Returns the same value in every JVM, unlike the hash code of an enum, so load balancers are always visited in one order. */
    @Override
    public int hashCode() {
        return 31 * (31 * kind.ordinal() + Objects.hashCode(region)) + Objects.hashCode(name);
    }

    @Override
    public int compareTo(LoadBalancerId other) {
        return toString().compareTo(other.toString());
    }

    /** {@code elb/us-east-1/web}, as in keys. */
    @Override
    public String toString() {
        return kind.word() + "/" + region + "/" + name;
    }
}
