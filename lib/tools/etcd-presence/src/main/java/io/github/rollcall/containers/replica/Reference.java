package io.github.rollcall.containers.replica;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.docker.ListedContainer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * A setting of a running container that names a replica.
 *
 * @param container the name of the container that has the setting
 */
@NullMarked
public record Reference(String container, Kind kind) {
    private static final String CONTAINER_MODE = "container:";

    /** A shorter hexadecimal word, such as "db", is more probably a name than the start of an ID. */
    private static final int SHORT_ID = 12;

    public enum Kind {
        NETWORK_NAMESPACE,
        PID_NAMESPACE,
        IPC_NAMESPACE,
        LINK,
        /** Compose links a container of {@code docker compose run} to the replicas of its own service. */
        ONE_OFF_LINK,
        VOLUMES_FROM,
        /** Docker has not returned the container's settings. */
        UNKNOWN
    }

    /** Returns the references of an inspected container to these replicas. */
    public static List<Reference> of(ListedContainer container, JsonNode inspected, List<Replica> replicas) {
        List<Reference> found = new ArrayList<>();
        BiConsumer<Kind, String> add = (kind, target) -> {
            if (replicas.stream().anyMatch(replica -> names(target, replica))) {
                found.add(new Reference(container.published().name(), kind));
            }
        };
        JsonNode settings = inspected.path("HostConfig");
        add.accept(Kind.NETWORK_NAMESPACE, owner(container.networkMode()));
        add.accept(Kind.PID_NAMESPACE, owner(settings.path("PidMode").asText()));
        add.accept(Kind.IPC_NAMESPACE, owner(settings.path("IpcMode").asText()));
        settings.path("VolumesFrom").forEach(source -> add.accept(Kind.VOLUMES_FROM, beforeColon(source)));
        // The links on the default bridge are in HostConfig, and all others are in the settings of their networks.
        Kind link = container.isOneOff() ? Kind.ONE_OFF_LINK : Kind.LINK;
        settings.path("Links").forEach(one -> add.accept(link, beforeColon(one)));
        for (JsonNode network : inspected.at("/NetworkSettings/Networks")) {
            network.path("Links").forEach(one -> add.accept(link, beforeColon(one)));
        }
        return found.stream().distinct().toList();
    }

    /** Returns the reference of a container that cannot be inspected. */
    public static Reference unknown(ListedContainer container) {
        return new Reference(container.published().name(), Kind.UNKNOWN);
    }

    private static String owner(String mode) {
        return mode.startsWith(CONTAINER_MODE) ? mode.substring(CONTAINER_MODE.length()) : "";
    }

    private static String beforeColon(JsonNode setting) {
        return setting.asText().replaceFirst("^/", "").split(":", 2)[0];
    }

    private static boolean names(String target, Replica replica) {
        return DrainingName.original(target).equals(DrainingName.original(replica.name()))
                || (target.length() >= SHORT_ID && replica.id().startsWith(target));
    }
}
