package io.github.rollcall.containers.discovery;

import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberClass;
import io.github.rollcall.membership.MemberKey;
import org.jspecify.annotations.NullMarked;

/** A key of lbmanager that a container's label asks for. */
@NullMarked
public record Announcement(ConfigPath path, MemberKey member) {
    /** Returns the whole key in etcd. */
    public String key() {
        return path.key(member.toString());
    }

    public boolean isSingle() {
        return member.balancer().memberClass().isExclusive();
    }

    /** Returns true if the key has no port. It then names the whole host, and several containers may ask for it. */
    public boolean isShared() {
        return member.member().port() == null;
    }

    /** Returns the load balancer's part of the key, such as {@code alb/us-east-1/api}. */
    public String balancerName() {
        String balancer = member.balancer().toString();
        return balancer.substring(0, balancer.lastIndexOf('/'));
    }

    /** Returns the prefix of the keys of both classes in the same load balancer. */
    public String balancerPrefix() {
        return path.key(balancerName() + "/");
    }

    /** Returns the prefix of the keys of class {@code single} in the same load balancer. */
    public String singlePrefix() {
        return balancerPrefix() + MemberClass.SINGLE.word() + "/";
    }
}
