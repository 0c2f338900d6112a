package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.Bindings;
import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts.Address;
import io.github.rollcall.tool.IpAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Decides whether other hosts can reach the address to which a container's port is bound. */
@NullMarked
final class Reachability {
    private final Host host;
    private final Set<String> bridgeAddresses;
    private final Set<String> bridgeNetworks;

    Reachability(Host host, ListedContainer container, List<DockerNetwork> networks) {
        this.host = host;
        // The container's own gateways are known even if a proxy denies the list of networks.
        bridgeAddresses = new HashSet<>(container.gateways());
        bridgeNetworks = new HashSet<>();
        for (DockerNetwork network : networks) {
            if (network.isBridge()) {
                bridgeAddresses.addAll(network.gateways());
                bridgeNetworks.add(network.name());
            }
        }
    }

    /** Returns true if the binding is on an address that exists only inside this host. */
    boolean isLocalOnly(Address binding) {
        String address = canonical(binding);
        if (Bindings.isLoopback(address)) {
            return true;
        }
        // A Docker network can use a bridge that also carries the host's own address.
        return !isHostAddress(address) && (bridgeAddresses.contains(address) || Bindings.isLinkLocal(address));
    }

    /** Returns true if traffic for the instance is known not to arrive at this binding. */
    boolean missesInstance(Address binding) {
        return !binding.isWildcard()
                && !host.primaryAddresses().isEmpty()
                && !host.primaryAddresses().contains(canonical(binding));
    }

    /** Returns true if the binding is on one address, and nothing confirms that this is the instance's address. */
    boolean mayMissInstance(Address binding) {
        return !binding.isWildcard() && !isHostAddress(canonical(binding));
    }

    /** Returns true if the binding accepts only IPv6, but the host is known by an IPv4 address. */
    boolean hasOtherIpVersion(Address binding) {
        return binding.host().equals("::")
                && host.address().filter(address -> !Bindings.isIpv6(address)).isPresent();
    }

    boolean isBridge(String network) {
        return bridgeNetworks.contains(network);
    }

    /** Selects the binding for other hosts. The preferred binding is kept unless another one is easier to reach. */
    Address select(Address preferred, List<Address> all) {
        return all.stream()
                .filter(other -> rank(other) < rank(preferred))
                .min(Comparator.comparingInt(this::rank).thenComparing(Address::toString))
                .orElse(preferred);
    }

    private int rank(Address binding) {
        if (isLocalOnly(binding)) {
            return 2;
        }
        return missesInstance(binding) || hasOtherIpVersion(binding) ? 1 : 0;
    }

    private boolean isHostAddress(String address) {
        return host.primaryAddresses().contains(address) || host.address().equals(Optional.of(address));
    }

    private static String canonical(Address binding) {
        return Objects.requireNonNullElse(IpAddress.canonical(binding.host()), binding.host());
    }
}
