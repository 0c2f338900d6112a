package io.github.rollcall.containers.publish;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.membership.internal.KeyLinger;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The validated options for lifecycle notices, hooks and the linger.
 *
 * @param aws the clients, which are present if a hook is named
 * @param timeout the longest wait for the load balancers
 * @param ttl the time after which keys expire that could not be deleted
 */
@NullMarked
public record Draining(
        Lifecycle lifecycle,
        Optional<AwsClients> aws,
        boolean hasLaunchHook,
        KeyLinger linger,
        Duration timeout,
        Duration ttl) {}
