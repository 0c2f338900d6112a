package io.github.rollcall.containers.replica;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.membership.ConfigPath;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds Docker's description of a running replica, and reads it as the command does. The daemon has {@code --network lan}. */
public final class InspectedReplica {
    public static final String ID = "0123456789abcdef";

    private final ObjectNode inspected = json("""
            {'Id': '%s', 'Name': '/shop-api-1', 'State': {'Status': 'running'},
             'Config': {'ExposedPorts': {'80/tcp': {}}, 'Labels': {'com.docker.compose.service': 'api'}},
             'HostConfig': {}, 'NetworkSettings': {'Networks': {'lan': {'IPAddress': '10.0.2.5'}}}}
            """.formatted(ID));

    public static ObjectNode json(String text) {
        try {
            return (ObjectNode) new ObjectMapper().readTree(text.replace('\'', '"'));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public InspectedReplica created() {
        inspected.withObjectProperty("State").put("Status", "created");
        return this;
    }

    public InspectedReplica name(String name) {
        inspected.put("Name", "/" + name);
        return this;
    }

    public InspectedReplica label(String name, String value) {
        inspected.withObject("/Config/Labels").put(name, value);
        return this;
    }

    /** Replaces the settings on the network lan with these fields of a JSON object. */
    public InspectedReplica onNetwork(String fields) {
        inspected.withObject("/NetworkSettings/Networks").set("lan", json("{" + fields + "}"));
        return this;
    }

    public InspectedReplica process(long id) {
        inspected.withObjectProperty("State").put("Pid", id);
        return this;
    }

    public InspectedReplica stopped() {
        inspected.withObjectProperty("State").put("Status", "exited");
        return this;
    }

    /** Publishes port 80 on a host port or a range. Null publishes nothing. */
    public InspectedReplica published(String hostPorts) {
        if (hostPorts != null) {
            bind(inspected.withObject("/HostConfig/PortBindings"), hostPorts);
            bind(inspected.withObject("/NetworkSettings/Ports"), hostPorts.replaceFirst("-.*", ""));
        }
        return this;
    }

    private static void bind(ObjectNode bindings, String hostPort) {
        bindings.putArray("80/tcp").addObject().put("HostIp", "0.0.0.0").put("HostPort", hostPort);
    }

    /** Takes the project's folder and its first file, with spaces between them. */
    public InspectedReplica project(String cell) {
        String[] paths = cell.split(" +", -1);
        return label("com.docker.compose.project.working_dir", paths[0])
                .label("com.docker.compose.project.config_files", paths[1]);
    }

    /** Adds a mount in the form TYPE:SOURCE:PATH, with :ro if it is read-only. Null adds nothing. */
    public InspectedReplica mount(String cell) {
        if (cell != null) {
            String[] parts = cell.split(":", -1);
            if (parts[0].equals("volume") && parts[1].contains("/")) {
                String[] source = parts[1].split("/", 2);
                parts[1] = source[0];
                inspected
                        .withObject("/HostConfig")
                        .withArrayProperty("Mounts")
                        .addObject()
                        .put("Target", parts[2])
                        .putObject("VolumeOptions")
                        .put("Subpath", source[1]);
            }
            inspected
                    .withArrayProperty("Mounts")
                    .addObject()
                    .put("Type", parts[0])
                    .put(parts[0].equals("volume") ? "Name" : "Source", parts[1].replaceAll("^#(.)$", "$1".repeat(64)))
                    .put("Destination", parts[2])
                    .put("RW", parts.length == 3);
        }
        return this;
    }

    public Replica read() {
        return read(inspected);
    }

    static Replica read(JsonNode inspected) {
        PublicationRules rules = new PublicationRules(
                new Discovery(Optional.of(ConfigPath.of(ConfigPath.DEFAULT)), Optional.empty(), List.of("lan")),
                new Host(Optional.of("i-1"), Optional.of("10.0.1.7"), Set.of("10.0.1.7")),
                false,
                List.of());
        return new ReplicaReader(container -> rules.of(container, List.of()), SampleContainer::ports).read(inspected);
    }
}
