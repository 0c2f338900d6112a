package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.PublishedPorts.Address;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The place at which one port of a container can be reached. */
@NullMarked
public sealed interface Endpoint {
    /** Returns the port that clients connect to. */
    int port();

    /** Returns the addresses for clients on other hosts. The list is empty if the host's address is needed but unknown. */
    List<String> addresses(Host host);

    /** Returns the address for the keys below {@code --root}. */
    Address published(String wildcardAddress);

    /** A port of the host. Either Docker publishes it, or the container uses the host's network. */
    record OnHost(Address binding) implements Endpoint {
        @Override
        public int port() {
            return binding.port();
        }

        @Override
        public List<String> addresses(Host host) {
            return (binding.isWildcard() ? host.address() : Optional.of(binding.host()))
                    .stream().toList();
        }

        @Override
        public Address published(String wildcardAddress) {
            return binding.isWildcard() ? new Address(wildcardAddress, port()) : binding;
        }
    }

    /**
     * A port on the container's own addresses.
     *
     * @param own at least one address, with the IPv4 address first
     */
    record OnNetwork(List<String> own, int port) implements Endpoint {
        @Override
        public List<String> addresses(Host host) {
            return own;
        }

        @Override
        public Address published(String wildcardAddress) {
            return new Address(own.get(0), port);
        }
    }
}
