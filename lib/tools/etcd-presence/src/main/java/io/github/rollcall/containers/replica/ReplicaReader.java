package io.github.rollcall.containers.replica;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.ContainerPort;
import io.github.rollcall.containers.docker.HostPortRange;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.loadbalancer.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Applies the daemon's rules to an inspected container, even if it has not started. The labels of its image therefore count too.
 *
 * @param ports reads an element of Docker's list of containers
 */
@NullMarked
public record ReplicaReader(Function<RunningContainer, Publication> rules, Function<JsonNode, PublishedPorts> ports) {
    private static final int PLACEHOLDER_PORT = 1;
    private static final String PLACEHOLDER_ADDRESS = "192.0.2.1";

    public Replica read(JsonNode inspected) {
        Replica.State state = state(inspected.path("State"));
        JsonNode element = asListed(inspected, state);
        ListedContainer listed = ListedContainer.of(element, ports.apply(element));
        Publication publication =
                rules.apply(new RunningContainer(listed, "", Optional.of(ContainerDetails.of(inspected))));
        Set<Integer> fixedPorts = listed.networkMode().equals(ListedContainer.HOST_NETWORK)
                ? listed.exposed().stream().map(ContainerPort::number).collect(Collectors.toSet())
                : HostPortRange.fixedPorts(inspected.at("/HostConfig/PortBindings"));
        Set<Integer> hostPorts = new HashSet<>(fixedPorts);
        listed.published().ports().values().forEach(address -> hostPorts.add(address.port()));
        return new Replica(
                publication.id(),
                publication.container().name(),
                state,
                inspected.path("RestartCount").asInt() > 0,
                inspected.at("/Config/Healthcheck/Test/0").asText().startsWith("CMD"),
                publication.announcements(),
                publication.problems(),
                state.isUp() ? hostPorts : Set.of(),
                fixedPorts,
                state.isUp() ? ownEndpoints(listed) : List.of(),
                hostTargets(publication, listed),
                new Replica.Addresses(
                        state.isUp()
                                ? addresses(inspected, "/IPAddress", "/GlobalIPv6Address", "/MacAddress")
                                : List.of(),
                        addresses(inspected, "/IPAMConfig/IPv4Address", "/IPAMConfig/IPv6Address")),
                mounts(inspected),
                relinkedMounts(inspected),
                origin(inspected, DrainingName.original(publication.container().name())));
    }

    /** A member without a port is the whole host, unless it is an address of the container. */
    private static Set<String> hostTargets(Publication publication, ListedContainer listed) {
        return publication.announcements().stream()
                .filter(one -> one.isShared()
                        && !ownEndpoints(listed).contains(one.member().member()))
                .map(Announcement::balancerName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Replica.Origin origin(JsonNode inspected, String name) {
        List<Replica.Source> files = Stream.concat(
                        files(inspected, "config_files", "--file"), files(inspected, "environment_file", "--env-file"))
                .toList();
        // The relative paths of Compose 1 do not show the folder of the first file.
        boolean hasSeparateFolder = label(inspected, "project.config_files").startsWith("/")
                && files.get(0).relative().contains("/");
        boolean isGenerated = name.matches(".*[-_]" + Pattern.quote(label(inspected, "service")) + "[-_]\\d+");
        return new Replica.Origin(
                files,
                label(inspected, "project.working_dir"),
                hasSeparateFolder,
                label(inspected, "container-number"),
                isGenerated ? Optional.empty() : Optional.of(name),
                label(inspected, "version"));
    }

    private static String label(JsonNode inspected, String name) {
        return inspected.at("/Config/Labels/com.docker.compose." + name).asText();
    }

    private static List<Member> ownEndpoints(ListedContainer listed) {
        List<Member> endpoints = new ArrayList<>();
        listed.networks().values().stream().flatMap(List::stream).forEach(address -> {
            endpoints.add(new Member(address, null));
            listed.exposed().forEach(port -> endpoints.add(new Member(address, port.number())));
        });
        return endpoints;
    }

    private static List<NetworkAddress> addresses(JsonNode inspected, String... fields) {
        return inspected.at("/NetworkSettings/Networks").properties().stream()
                .flatMap(network -> NetworkAddress.read(network.getKey(), network.getValue(), fields))
                .toList();
    }

    private static List<Mount> mounts(JsonNode inspected) {
        List<Mount> mounts = new ArrayList<>();
        for (JsonNode mount : inspected.path("Mounts")) {
            String path = mount.path("Destination").asText();
            String type = mount.path("Type").asText();
            boolean isWritable = mount.path("RW").asBoolean();
            if (type.equals("volume")) {
                mounts.add(new Mount(
                        path, Mount.Kind.VOLUME, mount.path("Name").asText(), subpath(inspected, path), isWritable));
            } else if (type.equals("bind")) {
                mounts.add(new Mount(path, Mount.Kind.BIND, mount.path("Source").asText(), isWritable));
            }
        }
        return mounts.stream().sorted(Comparator.comparing(Mount::path)).toList();
    }

    /** Docker shows the subpath of a volume only in the container's configuration. */
    private static String subpath(JsonNode inspected, String path) {
        for (JsonNode mount : inspected.at("/HostConfig/Mounts")) {
            if (ReplicaPreview.clean(mount.path("Target").asText()).equals(path)) {
                return ReplicaPreview.clean(
                                "/" + mount.at("/VolumeOptions/Subpath").asText() + "/")
                        .substring(1);
            }
        }
        return "";
    }

    /** A container without a process has nothing mounted, and would follow the changed links at its own next start. */
    private static List<RelinkedMount> relinkedMounts(JsonNode inspected) {
        if (inspected.at("/State/Pid").asLong() == 0) {
            return List.of();
        }
        String id = inspected.path("Id").asText();
        return mounts(inspected).stream()
                .flatMap(mount -> RelinkedMount.find(mount, () -> MountTable.ofContainer(id)).stream())
                .toList();
    }

    private static Replica.State state(JsonNode state) {
        return switch (state.path("Status").asText()) {
            case "created" -> Replica.State.CREATED;
            case "exited", "dead", "removing" -> Replica.State.STOPPED;
            case "paused" -> Replica.State.PAUSED;
            case "restarting" -> Replica.State.RESTARTING;
            case "running" ->
                switch (state.at("/Health/Status").asText()) {
                    case "", "healthy" ->
                        state.at("/Health/FailingStreak").asInt() == 0 ? Replica.State.READY : Replica.State.FAILING;
                    case "starting" -> Replica.State.STARTING;
                    default -> Replica.State.UNHEALTHY;
                };
            default -> Replica.State.UNHEALTHY;
        };
    }

    /** Compose joins absolute paths with commas. Compose 1 recorded relative paths. */
    private static Stream<Replica.Source> files(JsonNode inspected, String label, String option) {
        Path folder = Path.of("/", label(inspected, "project.working_dir"));
        String paths = label(inspected, "project." + label);
        return Stream.of(paths.split(paths.startsWith("/") ? ",(?=/)" : ","))
                .filter(path -> !path.isEmpty())
                .map(path -> folder.resolve(path).normalize())
                .map(path -> new Replica.Source(
                        option, path.toString(), folder.relativize(path).toString()));
    }

    /** Returns the element that the container has in Docker's list while it runs. */
    private static JsonNode asListed(JsonNode inspected, Replica.State state) {
        ObjectNode listed = JsonNodeFactory.instance
                .objectNode()
                .put("Id", inspected.path("Id").asText())
                .put("State", "running");
        listed.putArray("Names").add(inspected.path("Name"));
        listed.set("Labels", inspected.at("/Config/Labels"));
        listed.set("HostConfig", inspected.path("HostConfig"));
        listed.set("NetworkSettings", inspected.path("NetworkSettings").deepCopy());
        if (!state.isUp()) {
            listed.at("/NetworkSettings/Networks")
                    .forEach(network -> ((ObjectNode) network).put("IPAddress", PLACEHOLDER_ADDRESS));
        }
        JsonNode bindings = inspected.at(state.isUp() ? "/NetworkSettings/Ports" : "/HostConfig/PortBindings");
        ArrayNode all = listed.putArray("Ports");
        for (ContainerPort port : ContainerDetails.of(inspected).exposed()) {
            ObjectNode exposed =
                    all.addObject().put("PrivatePort", port.number()).put("Type", port.protocol());
            for (JsonNode binding : bindings.path(port.number() + "/" + port.protocol())) {
                all.add(exposed.deepCopy()
                        .put("IP", binding.path("HostIp").asText())
                        .put(
                                "PublicPort",
                                state.isUp() ? binding.path("HostPort").asInt() : PLACEHOLDER_PORT));
            }
        }
        return listed;
    }
}
