package io.github.rollcall.containers.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The facts about a container that are missing from Docker's list and need an inspect request.
 *
 * @param variables registrator's environment variables. Other variables may hold secrets and are not kept.
 * @param exposed the ports that the container exposes
 * @param startedAt the time of the last start, or the epoch if it is unknown
 * @param failedChecks the number of health checks that have failed since the last successful one
 */
@NullMarked
public record ContainerDetails(
        Map<String, String> variables, Set<ContainerPort> exposed, Instant startedAt, int failedChecks) {
    /**
     * Reads the fields that are needed and ignores all others.
     *
     * @throws IllegalStateException if the response does not describe a container
     */
    public static ContainerDetails of(JsonNode inspected) {
        JsonNode state = inspected.path("State");
        if (!state.isObject()) {
            throw new IllegalStateException("a container without a state");
        }
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : inspected.path("Config").path("Env")) {
            String[] parts = variable.asText("").split("=", 2);
            if (parts.length == 2
                    && parts[0].startsWith(LabelNames.REGISTRATOR_PREFIX)
                    && (parts[0].endsWith("_NAME") || parts[0].endsWith("_IGNORE"))) {
                variables.put(parts[0], parts[1]);
            }
        }
        Set<ContainerPort> exposed = new HashSet<>();
        inspected
                .path("Config")
                .path("ExposedPorts")
                .fieldNames()
                .forEachRemaining(name -> ContainerPort.parse(name).ifPresent(exposed::add));
        return new ContainerDetails(
                variables,
                exposed,
                time(state.path("StartedAt").asText("")),
                state.path("Health").path("FailingStreak").asInt());
    }

    private static Instant time(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            return Instant.EPOCH;
        }
    }
}
