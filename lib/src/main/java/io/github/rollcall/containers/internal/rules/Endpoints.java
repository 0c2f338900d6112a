package io.github.rollcall.containers.internal.rules;

import io.github.rollcall.containers.PublishedPorts.Address;
import io.github.rollcall.containers.internal.docker.ContainerPort;
import io.github.rollcall.containers.internal.docker.ListedContainer;
import io.github.rollcall.containers.internal.docker.RunningContainer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The places at which a container can be reached.
 *
 * @param published the ports that Docker publishes on the host
 * @param network the container's presence on the first network of {@code --network} that it is attached to
 */
@NullMarked
record Endpoints(Map<ContainerPort, Endpoint> published, Optional<Attachment> network) {
    /**
     * A container's presence on a network.
     *
     * @param addresses the addresses for clients on other hosts, which matter if the container exposes no port
     * @param exposed the ports that the container exposes
     */
    record Attachment(List<String> addresses, Map<ContainerPort, Endpoint> exposed) {}

    static Endpoints of(RunningContainer container, List<String> networks, Host host) {
        Map<ContainerPort, Endpoint> published = new HashMap<>();
        container.listed().published().ports().forEach((name, binding) -> ContainerPort.parse(name)
                .ifPresent(port -> published.put(port, new Endpoint.OnHost(binding))));
        return new Endpoints(
                published,
                networks.stream()
                        .flatMap(network -> attachment(container, network, host).stream())
                        .findFirst());
    }

    private static Optional<Attachment> attachment(RunningContainer container, String network, Host host) {
        List<String> own = container.listed().networks().get(network);
        if (own != null && network.equals(ListedContainer.HOST_NETWORK)) {
            return container
                    .details()
                    .map(details -> new Attachment(
                            host.address().stream().toList(),
                            endpoints(details.exposed(), port -> new Endpoint.OnHost(new Address("", port)))));
        }
        if (own == null || own.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Attachment(
                own, endpoints(container.listed().exposed(), port -> new Endpoint.OnNetwork(own, port))));
    }

    private static Map<ContainerPort, Endpoint> endpoints(Set<ContainerPort> ports, IntFunction<Endpoint> endpoint) {
        Map<ContainerPort, Endpoint> endpoints = new HashMap<>();
        ports.forEach(port -> endpoints.put(port, endpoint.apply(port.number())));
        return endpoints;
    }

    /** Returns the endpoints for keys and DNS records. The selected network takes precedence over published ports. */
    Map<ContainerPort, Endpoint> forClients() {
        return network.map(Attachment::exposed).orElse(published);
    }

    /** Returns the endpoints for load balancers. Published ports take precedence, because a load balancer can reach the host. */
    Map<ContainerPort, Endpoint> forLoadBalancers() {
        return published.isEmpty() ? forClients() : published;
    }
}
