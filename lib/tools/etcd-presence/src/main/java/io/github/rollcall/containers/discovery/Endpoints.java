package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.Bindings;
import io.github.rollcall.containers.docker.ContainerPort;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts.Address;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.tool.Printable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The places at which a container can be reached.
 *
 * @param published the ports that Docker publishes on the host, with the bindings for the keys below {@code --root}
 * @param remote the same ports, with the bindings for other hosts
 * @param network the container's presence on the first network of {@code --network} that it is attached to
 */
@NullMarked
record Endpoints(
        ListedContainer container,
        Reachability reachability,
        Map<ContainerPort, Endpoint> published,
        Map<ContainerPort, Endpoint> remote,
        Optional<Attachment> network) {
    static final String SEE_ANNOUNCED_PORTS = "see docs/etcd-presence-reference.md#announced-ports";

    private static final int MOST_PORTS_SHOWN = 10;

    /**
     * A container's presence on a network.
     *
     * @param addresses the addresses for clients on other hosts, which matter if the container exposes no port
     * @param exposed the ports that the container exposes
     */
    record Attachment(String name, List<String> addresses, Map<ContainerPort, Endpoint> exposed) {}

    static Endpoints of(RunningContainer container, List<String> networks, Host host, Reachability reachability) {
        ListedContainer listed = container.listed();
        Map<ContainerPort, Endpoint> published = new HashMap<>();
        Map<ContainerPort, Endpoint> remote = new HashMap<>();
        listed.published()
                .ports()
                .forEach((name, binding) -> ContainerPort.parse(name).ifPresent(port -> {
                    published.put(port, new Endpoint.OnHost(binding));
                    remote.put(
                            port,
                            new Endpoint.OnHost(reachability.select(
                                    binding, listed.bindings().getOrDefault(port, List.of()))));
                }));
        return new Endpoints(
                listed,
                reachability,
                published,
                remote,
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
                            network,
                            host.address().stream().toList(),
                            endpoints(details.exposed(), port -> new Endpoint.OnHost(new Address("", port)))));
        }
        if (own == null || own.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Attachment(
                network, own, endpoints(container.listed().exposed(), port -> new Endpoint.OnNetwork(own, port))));
    }

    private static Map<ContainerPort, Endpoint> endpoints(Set<ContainerPort> ports, IntFunction<Endpoint> endpoint) {
        Map<ContainerPort, Endpoint> endpoints = new HashMap<>();
        ports.forEach(port -> endpoints.put(port, endpoint.apply(port.number())));
        return endpoints;
    }

    /** Returns the endpoints for the keys below {@code --root}. The selected network takes precedence over published ports. */
    Map<ContainerPort, Endpoint> forKeys() {
        return network.map(Attachment::exposed).orElse(published);
    }

    /** Returns the endpoints for DNS records. They are those of the keys, unless a binding has the wrong IP version. */
    Map<ContainerPort, Endpoint> forDns() {
        Map<ContainerPort, Endpoint> endpoints = new HashMap<>(forKeys());
        endpoints.replaceAll((port, endpoint) ->
                ipVersionWarning(port, endpoint).isPresent() ? remote.getOrDefault(port, endpoint) : endpoint);
        return endpoints;
    }

    /** Returns the endpoints for load balancers. Published ports take precedence, because a load balancer can reach the host. */
    Map<ContainerPort, Endpoint> forLoadBalancers() {
        return remote.isEmpty() ? forDns() : remote;
    }

    /** Returns the reason why other hosts cannot reach the endpoint of a port, or nothing if they can. */
    Optional<String> whyUnreachable(ContainerPort port, Endpoint endpoint) {
        return endpoint instanceof Endpoint.OnHost onHost && reachability.isLocalOnly(onHost.binding())
                ? Optional.of("port " + port + " is published only on "
                        + onHost.binding().host()
                        + ", which other hosts cannot reach")
                : Optional.empty();
    }

    /** Returns the reason why a port gets no DNS record. A loopback address would send each client to itself. */
    Optional<String> whyNoRecord(ContainerPort port, Endpoint endpoint) {
        return endpoint instanceof Endpoint.OnHost onHost
                        && Bindings.isLoopback(onHost.binding().host())
                ? whyUnreachable(port, endpoint)
                : Optional.empty();
    }

    /** Returns a warning if only clients on this host can use the DNS record of a port. */
    Optional<String> localRecordWarning(ContainerPort port, Endpoint endpoint) {
        return endpoint instanceof Endpoint.OnHost onHost && reachability.isLocalOnly(onHost.binding())
                ? Optional.of("the DNS record of port " + port + " has the address "
                        + onHost.binding().host()
                        + ", which other hosts cannot reach; " + SEE_ANNOUNCED_PORTS)
                : Optional.empty();
    }

    /** Returns a warning if the endpoint accepts only IPv6 connections, although clients are given an IPv4 address. */
    Optional<String> ipVersionWarning(ContainerPort port, Endpoint endpoint) {
        return endpoint instanceof Endpoint.OnHost onHost && reachability.hasOtherIpVersion(onHost.binding())
                ? Optional.of("port " + port + " is published only for IPv6, but the host's address is an IPv4 address")
                : Optional.empty();
    }

    /** Explains why the container has no endpoint, with the remedy that its network mode allows. */
    String whyNone() {
        String mode = container.networkMode();
        if (mode.startsWith("container:")) {
            return "the container shares the network of container "
                    + Printable.quote("%.12s".formatted(mode.substring(mode.indexOf(':') + 1)))
                    + " and has no ports of its own; publish the port and set the label on that container";
        }
        if (mode.equals("none")) {
            return "the container has no network";
        }
        if (network.isPresent()) {
            return "the container exposes no port; add one with --expose";
        }
        return mode.equals(ListedContainer.HOST_NETWORK)
                ? "the container uses the host's network; see docs/etcd-presence-reference.md#containers-without-published-ports"
                : "the container has no published port; publish one with -p, or see --network";
    }

    /** Explains why a port that a label names is not among these endpoints. */
    String whyMissing(ContainerPort port, Map<ContainerPort, Endpoint> endpoints) {
        if (endpoints.isEmpty()) {
            return whyNone();
        }
        return endpoints.entrySet().stream()
                .filter(other -> other.getValue().port() == port.number())
                .findFirst()
                .map(other -> port + " is the port on the host; use the container's port, " + other.getKey())
                .orElseGet(() -> "port " + port + " is not published; the container's ports are " + names(endpoints));
    }

    static String names(Map<ContainerPort, Endpoint> endpoints) {
        return endpoints.keySet().stream()
                        .map(ContainerPort::toString)
                        .sorted()
                        .limit(MOST_PORTS_SHOWN)
                        .collect(Collectors.joining(", "))
                + (endpoints.size() > MOST_PORTS_SHOWN ? ", ..." : "");
    }
}
