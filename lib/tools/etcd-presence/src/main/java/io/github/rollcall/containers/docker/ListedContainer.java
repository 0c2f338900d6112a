package io.github.rollcall.containers.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.rollcall.tool.IpAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One element of Docker's list of containers.
 *
 * @param published the container's state and published ports
 * @param labels the labels that etcd-presence reads, sorted by name
 * @param exposed the ports that the container exposes. Docker lists none for a container on the host's network.
 * @param networks the container's addresses by network name, with the IPv4 address first
 * @param bindings every binding of each published port, in Docker's order
 * @param gateways the gateway addresses of the container's networks
 * @param networkMode the value of {@code docker run --network}, such as {@code host} or {@code container:ID}
 * @param created when the container was created
 */
@NullMarked
public record ListedContainer(
        PublishedPorts published,
        Map<String, String> labels,
        Set<ContainerPort> exposed,
        Map<String, List<String>> networks,
        Map<ContainerPort, List<PublishedPorts.Address>> bindings,
        Set<String> gateways,
        String networkMode,
        Instant created) {
    public static final String HOST_NETWORK = "host";

    private static final int LONGEST_ADDRESS = 45;

    /**
     * Reads the fields that are needed and ignores all others.
     *
     * @param published the state and the ports, which were read from the same element
     */
    public static ListedContainer of(JsonNode listed, PublishedPorts published) {
        Map<String, String> labels = new TreeMap<>();
        for (Map.Entry<String, JsonNode> label : listed.path("Labels").properties()) {
            if (LabelNames.isRead(label.getKey())) {
                labels.put(label.getKey(), label.getValue().asText(""));
            }
        }
        Set<ContainerPort> exposed = new HashSet<>();
        Map<ContainerPort, List<PublishedPorts.Address>> bindings = new HashMap<>();
        for (JsonNode port : listed.path("Ports")) {
            exposed.add(ContainerPort.of(port));
            int hostPort = port.path("PublicPort").asInt();
            if (hostPort != 0) {
                bindings.computeIfAbsent(ContainerPort.of(port), _ -> new ArrayList<>())
                        .add(new PublishedPorts.Address(port.path("IP").asText(""), hostPort));
            }
        }
        Map<String, List<String>> networks = new HashMap<>();
        Set<String> gateways = new HashSet<>();
        for (Map.Entry<String, JsonNode> network :
                listed.path("NetworkSettings").path("Networks").properties()) {
            networks.put(network.getKey(), addresses(network.getValue(), "IPAddress", "GlobalIPv6Address"));
            gateways.addAll(addresses(network.getValue(), "Gateway", "IPv6Gateway"));
        }
        String mode = listed.path("HostConfig").path("NetworkMode").asText("");
        if (mode.equals(HOST_NETWORK)) {
            networks.put(HOST_NETWORK, List.of());
        }
        Instant created = Instant.EPOCH.plusSeconds(
                Math.max(0, Math.min(listed.path("Created").asLong(), Instant.MAX.getEpochSecond())));
        return new ListedContainer(published, labels, exposed, networks, bindings, gateways, mode, created);
    }

    /** Returns true if {@code docker compose run} started the container, which then has the labels of its service. */
    public boolean isOneOff() {
        return "true".equalsIgnoreCase(labels.get(LabelNames.COMPOSE_ONE_OFF));
    }

    /** Returns true if a port is published on one address of the host that is not a loopback address. */
    boolean isBoundToOneAddress() {
        return bindings.values().stream()
                .flatMap(List::stream)
                .anyMatch(binding -> !binding.isWildcard() && !Bindings.isLoopback(binding.host()));
    }

    static List<String> addresses(JsonNode network, String... fields) {
        return Stream.of(fields)
                .map(field -> network.path(field).asText(""))
                .filter(text -> !text.isEmpty() && text.length() <= LONGEST_ADDRESS)
                .map(IpAddress::canonical)
                .filter(Objects::nonNull)
                .toList();
    }

    public ListedContainer with(PublishedPorts corrected) {
        return new ListedContainer(corrected, labels, exposed, networks, bindings, gateways, networkMode, created);
    }
}
