package io.github.rollcall.containers.docker;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Everything that is known about a running or paused container.
 *
 * @param listed the entry in Docker's list, with the state and health corrected by Docker's events
 * @param wildcardAddress the address to publish for a port that is bound to every address of the host
 * @param details empty if they are not needed, or if Docker has not returned them yet
 */
@NullMarked
public record RunningContainer(ListedContainer listed, String wildcardAddress, Optional<ContainerDetails> details) {
    private static final int SHORT_ID = 12;

    public String id() {
        return listed.published().id();
    }

    /** Returns the id as {@code docker ps} shows it. */
    public String shortId() {
        return id().substring(0, Math.min(SHORT_ID, id().length()));
    }

    public String name() {
        return listed.published().name();
    }

    public String state() {
        return listed.published().state();
    }

    public String health() {
        return listed.published().health();
    }
}
