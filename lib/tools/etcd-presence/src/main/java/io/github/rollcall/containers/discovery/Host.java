package io.github.rollcall.containers.discovery;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * This host as other hosts and load balancers know it.
 *
 * @param instanceId the EC2 instance id, which is present with {@code --announce}
 * @param address the address at which other hosts reach a port that is bound to every address of this host
 * @param primaryAddresses the addresses to which a load balancer sends the traffic for this instance; none if they are unknown
 */
@NullMarked
public record Host(Optional<String> instanceId, Optional<String> address, Set<String> primaryAddresses) {
    public static final String NO_ADDRESS = Host.UNKNOWN_ADDRESS + "; " + Host.SET_ADDRESS;

    static final String UNKNOWN_ADDRESS = "the address of this host is unknown";
    static final String SET_ADDRESS = "set it with --host-ip";
}
