package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Recognizes the target groups of Network Load Balancers by their protocols. */
@NullMarked
public final class NetworkGroups {
    private static final Set<String> PROTOCOLS = Set.of("TCP", "TLS", "UDP", "TCP_UDP", "QUIC", "TCP_QUIC");

    private NetworkGroups() {}

    /** Returns true for such a target group. It makes no request. */
    public static boolean includes(LoadBalancer balancer) {
        return balancer instanceof TargetGroupClient group && PROTOCOLS.contains(String.valueOf(group.protocol()));
    }
}
