package io.github.rollcall.containers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.tool.Durations;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/** Builds Docker's responses for one container, and applies the rules to them. */
public final class SampleContainer {
    private static final Host HOST = new Host(Optional.of("i-1"), Optional.of("10.0.1.7"), Set.of("10.0.1.7"));
    private static final List<DockerNetwork> NETWORKS = List.of(
            new DockerNetwork("bridge", true, Set.of("172.17.0.1")),
            new DockerNetwork("shop_default", true, Set.of("172.18.0.1")));

    private final ObjectNode listed = json("{'Names':['/Shop_web.1'],'State':'running','Ports':[]}");
    private final ObjectNode inspected = json("{'State':{}}");
    private boolean isInspected = true;

    public SampleContainer(String id) {
        listed.put("Id", id.repeat(64));
    }

    public SampleContainer port(int inside, String ip, int outside) {
        listed.withArrayProperty("Ports")
                .addObject()
                .put("PrivatePort", inside)
                .put("IP", ip)
                .put("PublicPort", outside)
                .put("Type", "");
        inspected.withObject("/Config/ExposedPorts").putObject(inside + "/tcp");
        return this;
    }

    public SampleContainer name(String name) {
        listed.putArray("Names").add("/" + name);
        return this;
    }

    public SampleContainer state(String state) {
        listed.put("State", state);
        return this;
    }

    public SampleContainer label(String name, String value) {
        listed.withObjectProperty("Labels").put(name, value);
        return this;
    }

    public SampleContainer variable(String name, String value) {
        inspected.withArray("/Config/Env").add(name + "=" + value);
        return this;
    }

    public SampleContainer network(String name, String v4, String v6) {
        listed.withObject("/NetworkSettings/Networks")
                .putObject(name)
                .put("IPAddress", v4)
                .put("GlobalIPv6Address", v6);
        return this;
    }

    public SampleContainer startedAt(int second) {
        inspected
                .withObjectProperty("State")
                .put("StartedAt", Instant.ofEpochSecond(second).toString());
        return this;
    }

    public SampleContainer createdAt(int second) {
        listed.put("Created", second);
        return this;
    }

    public SampleContainer networkMode(String mode) {
        listed.withObjectProperty("HostConfig").put("NetworkMode", mode);
        return this;
    }

    public SampleContainer compose(String project, String service) {
        listed.putArray("Names").add("/" + project + "-" + service + "-1");
        return label("com.docker.compose.project", project).label("com.docker.compose.service", service);
    }

    public SampleContainer uninspected() {
        isInspected = false;
        return this;
    }

    public Publication with(String... args) {
        return on(HOST, args);
    }

    public Publication on(Host host, String... args) {
        RunningContainer container = new RunningContainer(
                ListedContainer.of(listed, PublishedPorts.of(listed)),
                "172.17.0.1",
                isInspected ? Optional.of(ContainerDetails.of(inspected)) : Optional.empty());
        return new PublicationRules(discovery(args), host, false, List.of("rollcall.enable=true"))
                .of(container, NETWORKS);
    }

    /** Gives the tests of other packages the library's reader. */
    public static PublishedPorts ports(JsonNode listed) {
        return PublishedPorts.of(listed);
    }

    private static ObjectNode json(String text) {
        try {
            return (ObjectNode) new ObjectMapper().readTree(text.replace('\'', '"'));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Discovery discovery(String... args) {
        DiscoveryOptions options = new DiscoveryOptions();
        new CommandLine(options)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(args);
        return options.discovery();
    }
}
