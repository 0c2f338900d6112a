package io.github.rollcall.containers.replica;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.docker.LabelNames;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Predicts Docker's description of a new replica, as far as {@link ReplicaReader} reads it. It is a pure function. A check must not
 * create the replica, because Compose would treat that container, and its networks and volumes, as the service's own.
 */
@NullMarked
public final class ReplicaPreview {
    private static final Pattern PORT_RANGE = Pattern.compile("(\\d{1,5})-(\\d{1,5})(.*)");

    private ReplicaPreview() {}

    /**
     * Returns the description of a replica that has not started.
     *
     * @param model the output of {@code docker compose config}
     * @param image Docker's description of the service's image
     * @param origin the labels for Compose's version and files, without their prefix
     */
    public static JsonNode of(JsonNode model, String service, JsonNode image, Map<String, String> origin) {
        JsonNode settings = model.path("services").path(service);
        JsonNode defaults = image.path("Config");
        ObjectNode replica = JsonNodeFactory.instance
                .objectNode()
                .put("Id", "preview")
                .put("Name", "/" + model.path("name").asText() + "-" + service + "-0");
        replica.putObject("State").put("Status", "created");

        ObjectNode labels = replica.withObject("/Config/Labels");
        defaults.path("Labels").properties().forEach(label -> labels.set(label.getKey(), label.getValue()));
        settings.path("labels").properties().forEach(label -> labels.set(label.getKey(), label.getValue()));
        origin.forEach((name, value) -> labels.put("com.docker.compose." + name, value));
        labels.put(LabelNames.COMPOSE_PROJECT, model.path("name").asText())
                .put(LabelNames.COMPOSE_SERVICE, service)
                .put(LabelNames.COMPOSE_ONE_OFF, "False");

        if (!settings.at("/healthcheck/disable").asBoolean()) {
            JsonNode test = settings.at("/healthcheck/test");
            replica.withObject("/Config/Healthcheck")
                    .set("Test", test.isEmpty() ? defaults.at("/Healthcheck/Test") : test);
        }
        addPorts(replica, settings, defaults, origin.getOrDefault("version", ""));
        replica.withObject("/HostConfig")
                .put("NetworkMode", settings.path("network_mode").asText().replaceFirst("^service:", "container:"));
        ServiceDefinition.networks(model, settings)
                .keySet()
                .forEach(replica.withObject("/NetworkSettings/Networks")::putObject);
        replica.putArray("Mounts").addAll(mounts(model, settings, defaults).values());
        for (JsonNode one : settings.path("volumes")) {
            replica.withObject("/HostConfig")
                    .withArrayProperty("Mounts")
                    .addObject()
                    .put("Target", one.path("target").asText())
                    .putObject("VolumeOptions")
                    .put("Subpath", one.at("/volume/subpath").asText());
        }
        return replica;
    }

    private static void addPorts(ObjectNode replica, JsonNode settings, JsonNode defaults, String version) {
        ObjectNode exposed = replica.withObject("/Config/ExposedPorts");
        defaults.path("ExposedPorts").fieldNames().forEachRemaining(exposed::putObject);
        for (JsonNode port : settings.path("expose")) {
            Matcher range = PORT_RANGE.matcher(port.asText());
            // Compose 2 passes a range on as one name, which exposes no port.
            if (range.matches() && !version.startsWith("2.")) {
                IntStream.rangeClosed(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)))
                        .forEach(number -> exposed.putObject(number + range.group(3)));
            } else {
                exposed.putObject(port.asText());
            }
        }
        for (JsonNode port : settings.path("ports")) {
            String name =
                    port.path("target").asText() + "/" + port.path("protocol").asText("tcp");
            exposed.putObject(name);
            replica.withObject("/HostConfig/PortBindings")
                    .withArrayProperty(name)
                    .addObject()
                    .put("HostIp", port.path("host_ip").asText())
                    .put("HostPort", port.path("published").asText());
        }
    }

    /** Returns the mounts by their paths in the container. A mount of the service replaces a volume of the image. */
    private static Map<String, JsonNode> mounts(JsonNode model, JsonNode settings, JsonNode defaults) {
        Map<String, JsonNode> mounts = new TreeMap<>();
        // The model does not show the mounts of another container, which can replace any volume of the image.
        if (!settings.has("volumes_from")) {
            defaults.path("Volumes")
                    .fieldNames()
                    .forEachRemaining(path -> mount(mounts, "volume", Mount.NEW_VOLUME, path));
        }
        settings.path("tmpfs")
                .forEach(one -> mount(mounts, "tmpfs", "", one.asText().split(":", 2)[0]));
        for (JsonNode one : settings.path("volumes")) {
            String type = one.path("type").asText();
            String source = one.path("source").asText();
            String volume = model.path("volumes").path(source).path("name").asText(Mount.NEW_VOLUME);
            mount(
                            mounts,
                            type,
                            type.equals("volume") ? volume : source,
                            one.path("target").asText())
                    .put("RW", !one.path("read_only").asBoolean());
        }
        // Compose mounts a secret or a config only if it comes from a file.
        Map.of("secrets", "/run/secrets", "configs", "/").forEach((kind, folder) -> {
            for (JsonNode one : settings.path(kind)) {
                String source = one.path("source").asText();
                JsonNode file = model.path(kind).path(source).path("file");
                if (file.isTextual()) {
                    String target = one.path("target").asText(source);
                    mount(mounts, "bind", file.asText(), target.startsWith("/") ? target : folder + "/" + target)
                            .put("RW", false);
                }
            }
        });
        return mounts;
    }

    private static ObjectNode mount(Map<String, JsonNode> mounts, String type, String source, String target) {
        String path = clean(target);
        ObjectNode mount = JsonNodeFactory.instance
                .objectNode()
                .put("Type", type)
                .put("Name", source)
                .put("Source", clean(source))
                .put("Destination", path)
                .put("RW", true);
        mounts.put(path, mount);
        return mount;
    }

    /** Removes redundant slashes and dots, as Docker does. Java's paths would reject characters that the locale lacks. */
    static String clean(String path) {
        return path.replaceAll("(/\\.?)+(?=/)", "").replaceFirst("(?<=.)/\\.?$", "");
    }
}
