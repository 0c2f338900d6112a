package io.github.rollcall.lifecycle.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The kinds of target, by how long they send new requests to a member that has left. docs/lifecycle.md has the evidence. */
@NullMarked
public enum TargetKind {
    /** An Application or Classic Load Balancer, CoreDNS, or a load balancer whose type is unknown. */
    ORDINARY(Duration.ofSeconds(30)),
    ROUTE53(Duration.ofMinutes(2)),
    NETWORK_LOAD_BALANCER(Duration.ofSeconds(150));

    private final Duration linger;

    TargetKind(Duration linger) {
        this.linger = linger;
    }

    /** Returns the default linger for such a target. */
    public Duration linger() {
        return linger;
    }
}
