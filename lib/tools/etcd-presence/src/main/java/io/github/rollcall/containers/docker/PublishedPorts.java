package io.github.rollcall.containers.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A container and its published ports, as Docker's list of containers has them ({@code GET /containers/json}). Immutable.
 *
 * @param name without the slash; empty for one that is just being removed
 * @param state Docker's word: running, paused, restarting and so on
 * @param health Docker's word: healthy, unhealthy or starting; "started" in place of that in a container's first minute; empty
 *     without a health check
 * @param ports where each published port is found, by its name: the container's port, with {@code -udp} or {@code -sctp}
 *     after it where it is not TCP
 */
public record PublishedPorts(String id, String name, String state, String health, SortedMap<String, Address> ports) {
    /** Docker has a container's health nowhere else in the list than here: "Up 5 minutes (healthy)". */
    private static final Pattern HEALTH = Pattern.compile("\\((?:health: )?(healthy|unhealthy|starting)\\)$");

    /**
     * A port may be published several times; the first of these is taken, because one that everybody reaches is more use than one
     * for some, and a tool that starts again has to find the same.
     */
    private static final Comparator<Address> BEST = Comparator.comparing((Address a) -> !a.isWildcard())
            .thenComparing(a -> Bindings.isLoopback(a.host()))
            .thenComparing(Address::isIpv6)
            .thenComparing(Address::host)
            .thenComparing(Address::port);

    /** An address of the host and a port on it. */
    public record Address(String host, int port) {
        /** Whether it is every address of the host. */
        public boolean isWildcard() {
            return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
        }

        private boolean isIpv6() {
            return host.contains(":");
        }

        /** With brackets around an IPv6 address. */
        @Override
        public String toString() {
            return (isIpv6() ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /**
     * Reads one element of Docker's list of containers. A missing field and an empty field mean the same.
     *
     * @throws IllegalStateException if the element does not describe a container
     */
    public static PublishedPorts of(JsonNode listed) {
        if (listed.path("Id").asText("").isEmpty() || !listed.path("State").isTextual()) {
            throw new IllegalStateException("a list without containers");
        }
        SortedMap<String, Address> ports = new TreeMap<>();
        for (JsonNode port : listed.path("Ports")) {
            // A port that is exposed and not published has no public one, or 0.
            if (port.path("PublicPort").asInt() != 0) {
                ports.merge(
                        ContainerPort.of(port).toString(),
                        new Address(
                                port.path("IP").asText(""),
                                port.path("PublicPort").asInt()),
                        BinaryOperator.minBy(BEST));
            }
        }
        String status = listed.path("Status").asText("");
        Matcher found = HEALTH.matcher(status);
        String health = found.find() ? found.group(1) : "";
        // "Up 3 seconds (health: starting)"
        boolean isNew = health.equals("starting") && status.contains("second");
        return new PublishedPorts(
                listed.path("Id").asText(),
                name(listed),
                listed.path("State").asText(),
                isNew ? "started" : health,
                ports);
    }

    /** It has one name more for each container that links to it, with a second slash. */
    private static String name(JsonNode listed) {
        for (JsonNode element : listed.path("Names")) {
            String name = element.asText("");
            if (name.lastIndexOf('/') <= 0) {
                return name.substring(name.lastIndexOf('/') + 1);
            }
        }
        return "";
    }

    public PublishedPorts as(String state, String health) {
        return new PublishedPorts(id, name, state, health, ports);
    }

    /** Its keys and values below {@code root}. */
    public Map<String, String> keys(String root) {
        Map<String, String> keys = new TreeMap<>();
        ports.forEach((port, address) -> {
            String key = root + "/" + name + "/" + port;
            keys.put(key + "/host", address.host());
            keys.put(key + "/port", String.valueOf(address.port()));
        });
        return keys;
    }
}
