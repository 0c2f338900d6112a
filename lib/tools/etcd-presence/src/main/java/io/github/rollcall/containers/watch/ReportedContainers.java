package io.github.rollcall.containers.watch;

import io.github.rollcall.containers.docker.EventStream;
import io.github.rollcall.containers.docker.EventStream.ContainerEvent;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.RunningContainer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The containers that the watcher's listener was last given. An event withdraws a container as soon as it arrives, because Docker
 * can reuse the container's ports while the watcher waits for a response. Only a listing adds a container. This class is thread-safe.
 */
@NullMarked
final class ReportedContainers {
    private final PresenceOptions options;
    private final Consumer<Collection<RunningContainer>> listener;
    private final Map<String, RunningContainer> byId = new LinkedHashMap<>();

    ReportedContainers(PresenceOptions options, Consumer<Collection<RunningContainer>> listener) {
        this.options = options;
        this.listener = listener;
    }

    /** Reports a listing, corrected by the events that the watcher has not read yet. */
    synchronized void listed(Collection<RunningContainer> containers, EventStream stream) {
        byId.clear();
        containers.forEach(container -> byId.put(container.id(), container));
        stream.queued().forEach(this::apply);
        listener.accept(List.copyOf(byId.values()));
    }

    /**
     * Reports an event that withdraws a container. After the last container's death, the stream is suspended, because a Docker that
     * stops would wait 5 seconds for it (moby/moby#51448). A Docker that keeps running accepts the next stream immediately.
     */
    synchronized void arrived(EventStream stream, ContainerEvent event) {
        if (apply(event)) {
            listener.accept(List.copyOf(byId.values()));
            if (byId.isEmpty()) {
                stream.suspendAfter(event);
            }
        }
    }

    /** Returns true if the event withdraws a reported container. */
    private boolean apply(ContainerEvent event) {
        if (event.action().equals("die")) {
            return byId.remove(event.id()) != null;
        }
        return options.withdrawOnStopSignal
                && event.isStopSignal()
                && byId.computeIfPresent(event.id(), (id, container) -> asStopping(container)) != null;
    }

    private static RunningContainer asStopping(RunningContainer container) {
        ListedContainer listed = container.listed();
        return new RunningContainer(
                listed.with(listed.published().as("stopping", container.health())),
                container.wildcardAddress(),
                container.details());
    }
}
