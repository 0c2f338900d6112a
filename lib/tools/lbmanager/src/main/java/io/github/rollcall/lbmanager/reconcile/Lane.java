package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import org.jspecify.annotations.NullMarked;

/**
 * The load balancers that are read together and share workers: one type in one region, or one hosted zone. A slow lane does not
 * delay the others.
 *
 * @param name the common beginning of their IDs, such as {@code elb/us-east-1}
 */
@NullMarked
public record Lane(String name) {
    public static Lane of(LoadBalancerId id) {
        String region = id.kind().word() + "/" + id.region();
        return new Lane(id.kind() == LoadBalancerId.Kind.ROUTE53 ? region + "/" + id.zone() : region);
    }
}
