package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Recognizes the target groups whose targets need a {@code QuicServerId}, which Rollcall does not send. */
@NullMarked
public final class QuicGroups {
    /** The remedy for {@link #problem}. */
    public static final String REMEDY = "see docs/before-production.md#quic-target-groups";

    private QuicGroups() {}

    /** Returns why no target can be registered, or nothing for any other load balancer. It makes no request. */
    public static Optional<String> problem(LoadBalancer balancer) {
        return Optional.ofNullable(balancer instanceof TargetGroupClient group ? group.protocol() : null)
                .filter(protocol -> protocol.equals("QUIC") || protocol.equals("TCP_QUIC"))
                .map(protocol ->
                        "a target of the protocol " + protocol + " needs a server ID, which Rollcall cannot set");
    }
}
