package io.github.rollcall.containers.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * One element of Docker's list of networks.
 *
 * @param isBridge whether the network exists only inside this host, unless an operator adds routes to it
 * @param gateways the gateway addresses. On a bridge network they are addresses of this host.
 */
@NullMarked
public record DockerNetwork(String name, boolean isBridge, Set<String> gateways) {
    private static final Pattern SUBNET = Pattern.compile("((?:\\d{1,3}\\.){3})(\\d{1,3})/\\d{1,2}");

    /**
     * Reads the fields that are needed and ignores all others.
     *
     * @throws IllegalStateException if the element does not describe a network
     */
    public static DockerNetwork of(JsonNode listed) {
        if (!listed.path("Name").isTextual()) {
            throw new IllegalStateException("a network without a name");
        }
        Set<String> gateways = new HashSet<>();
        for (JsonNode pool : listed.path("IPAM").path("Config")) {
            gateway(pool).ifPresent(gateways::add);
        }
        return new DockerNetwork(
                listed.path("Name").asText(), listed.path("Driver").asText("").equals("bridge"), gateways);
    }

    /** Returns the gateway of an address pool. If none is listed, Docker uses the first address of the subnet. */
    public static Optional<String> gateway(JsonNode pool) {
        Matcher subnet = SUBNET.matcher(pool.path("Subnet").asText(""));
        return ListedContainer.addresses(pool, "Gateway").stream()
                .findFirst()
                .or(() -> subnet.matches()
                        ? Optional.of(subnet.group(1) + (Integer.parseInt(subnet.group(2)) + 1))
                        : Optional.empty());
    }
}
