package io.github.rollcall.containers.replica;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a service that its containers do not show.
 *
 * @param skippedJobs the hooks and the one-off services that {@code docker compose up} would run
 * @param providers the dependencies that a plugin of Compose provides
 * @param fixedAddresses the addresses that each replica gets. Docker's description does not tell a fixed MAC address from a generated one.
 */
@NullMarked
public record ServiceDefinition(
        String project,
        Optional<Integer> replicas,
        boolean hasContainerName,
        List<String> skippedJobs,
        boolean hasDependencies,
        List<String> providers,
        List<NetworkAddress> fixedAddresses) {
    /** Reads the output of {@code docker compose config --format json}. */
    public static ServiceDefinition of(JsonNode configuration, String service) {
        JsonNode settings = configuration.path("services").path(service);
        Stream<String> hooks =
                Stream.of("pre_start", "pre_stop").filter(settings::has).map(hook -> "the " + hook + " hook");
        Stream<String> jobs = settings.path("depends_on").properties().stream()
                .filter(one -> one.getValue().path("condition").asText().equals("service_completed_successfully"))
                .map(one -> "the service " + one.getKey());
        return new ServiceDefinition(
                configuration.path("name").asText(),
                Stream.of("/scale", "/deploy/replicas")
                        .map(settings::at)
                        .filter(JsonNode::isInt)
                        .map(JsonNode::asInt)
                        .findFirst(),
                settings.has("container_name"),
                Stream.concat(hooks, jobs).toList(),
                !settings.path("depends_on").isEmpty(),
                settings.path("depends_on").properties().stream()
                        .map(Map.Entry::getKey)
                        .filter(name ->
                                configuration.path("services").path(name).has("provider"))
                        .toList(),
                fixedAddresses(configuration, settings));
    }

    /** Returns the service's settings for each of its networks, by Docker's name of the network. The primary network comes first. */
    static Map<String, JsonNode> networks(JsonNode configuration, JsonNode settings) {
        Map<String, JsonNode> networks = new LinkedHashMap<>();
        String mode = settings.path("network_mode").asText();
        if (!mode.isEmpty() && !mode.contains(":")) {
            networks.put(mode.equals("default") ? "bridge" : mode, MissingNode.getInstance());
        }
        // Compose prints the networks in alphabetical order, which also decides between equal priorities.
        settings.path("networks").properties().stream()
                .sorted(Comparator.comparingInt(
                        one -> -one.getValue().path("priority").asInt()))
                .forEach(one -> networks.put(
                        configuration
                                .path("networks")
                                .path(one.getKey())
                                .path("name")
                                .asText(),
                        one.getValue()));
        return networks;
    }

    private static List<NetworkAddress> fixedAddresses(JsonNode configuration, JsonNode settings) {
        Map<String, JsonNode> networks = networks(configuration, settings);
        Stream<NetworkAddress> ofNetworks = networks.entrySet().stream()
                .flatMap(one -> NetworkAddress.read(
                        one.getKey(), one.getValue(), "/ipv4_address", "/ipv6_address", "/mac_address"));
        // The service's own mac_address is the default for its primary network.
        Stream<NetworkAddress> ofService = networks.entrySet().stream()
                .limit(1)
                .filter(primary -> !primary.getValue().has("mac_address"))
                .flatMap(primary -> NetworkAddress.read(primary.getKey(), settings, "/mac_address"));
        return Stream.concat(ofNetworks, ofService).toList();
    }
}
