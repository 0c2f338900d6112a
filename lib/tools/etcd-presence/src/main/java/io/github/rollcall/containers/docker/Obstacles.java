package io.github.rollcall.containers.docker;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The reasons why a running container is not published, as they appear in the log and on the status page. */
@NullMarked
public final class Obstacles {
    public static final String NO_PORT = "without a published port";
    public static final String ONE_OFF = "a one-off container without a published port";
    public static final String DRAINING = "draining for a deployment";

    private Obstacles() {}

    /** Returns the reason why the container must not receive requests, or nothing if it is running and healthy. */
    public static Optional<String> toServing(PublishedPorts container, boolean ignoreHealth) {
        String state = container.state();
        String health = container.health();
        if (!state.equals("running")) {
            return Optional.of(state.isEmpty() ? "unknown" : state);
        }
        if (!ignoreHealth && !health.isEmpty() && !health.equals("healthy")) {
            return Optional.of(health.equals("unhealthy") ? health : "not healthy yet");
        }
        return Optional.empty();
    }
}
