package io.github.rollcall.containers.internal.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.rollcall.containers.PublishedPorts;
import io.github.rollcall.tool.IpAddress;
import java.time.Instant;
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
 * @param created when the container was created
 */
@NullMarked
public record ListedContainer(
        PublishedPorts published,
        Map<String, String> labels,
        Set<ContainerPort> exposed,
        Map<String, List<String>> networks,
        Instant created) {
    public static final String OWN_PREFIX = "rollcall.";
    public static final String REGISTRATOR_PREFIX = "SERVICE_";
    public static final String COMPOSE_SERVICE = "com.docker.compose.service";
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
            String name = label.getKey();
            if (name.startsWith(OWN_PREFIX) || name.startsWith(REGISTRATOR_PREFIX) || name.equals(COMPOSE_SERVICE)) {
                labels.put(name, label.getValue().asText(""));
            }
        }
        Set<ContainerPort> exposed = new HashSet<>();
        listed.path("Ports").forEach(port -> exposed.add(ContainerPort.of(port)));
        Map<String, List<String>> networks = new HashMap<>();
        for (Map.Entry<String, JsonNode> network :
                listed.path("NetworkSettings").path("Networks").properties()) {
            networks.put(network.getKey(), addresses(network.getValue()));
        }
        if (listed.path("HostConfig").path("NetworkMode").asText("").equals(HOST_NETWORK)) {
            networks.put(HOST_NETWORK, List.of());
        }
        Instant created = Instant.EPOCH.plusSeconds(
                Math.max(0, Math.min(listed.path("Created").asLong(), Instant.MAX.getEpochSecond())));
        return new ListedContainer(published, labels, exposed, networks, created);
    }

    private static List<String> addresses(JsonNode network) {
        return Stream.of("IPAddress", "GlobalIPv6Address")
                .map(field -> network.path(field).asText(""))
                .filter(text -> !text.isEmpty() && text.length() <= LONGEST_ADDRESS)
                .map(IpAddress::canonical)
                .filter(Objects::nonNull)
                .toList();
    }

    public ListedContainer with(PublishedPorts corrected) {
        return new ListedContainer(corrected, labels, exposed, networks, created);
    }
}
