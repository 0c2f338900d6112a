package io.github.rollcall.containers.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.EventsCmd;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import com.google.common.collect.Queues;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** One stream of what Docker tells of containers, on a connection of its own, as {@link DockerContainers#events} promises it. Thread-safe. */
public final class EventStream implements ResultCallback<Event> {
    private static final String[] EVENTS =
            "start kill restart die stop pause unpause rename destroy health_status connect disconnect".split(" ");

    /** @param action Docker's word @param signal the number of what {@code kill} sent, or null, as of Podman */
    public record ContainerEvent(String id, String action, String signal, Optional<Instant> time) {
        /** INT, QUIT, TERM or RTMIN+3. By others, such as HUP and USR1, servers read their configuration or logs again. */
        public boolean isStopSignal() {
            return action.equals("kill") && String.valueOf(signal).matches("2|3|15|37");
        }
    }

    private static final ContainerEvent END = new ContainerEvent("", "", null, Optional.empty());

    private final DockerClient docker;
    private final BlockingQueue<ContainerEvent> queue = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> start = new CompletableFuture<>();
    private final BiConsumer<EventStream, ContainerEvent> arrived;
    private volatile boolean hasEnded;
    private volatile Optional<Instant> suspendedAt = Optional.empty();

    /**
     * Requests the stream.
     *
     * @param after the time after which Docker repeats its past events
     * @param arrived is called on the stream's own thread, when an event has been queued
     */
    EventStream(DockerClient docker, Optional<Instant> after, BiConsumer<EventStream, ContainerEvent> arrived) {
        this.docker = docker;
        this.arrived = arrived;
        EventsCmd request = docker.eventsCmd();
        after.map(time -> time.plusNanos(1))
                .ifPresent(time -> request.withSince(
                        String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano())));
        request.withEventTypeFilter(EventType.CONTAINER, EventType.NETWORK)
                .withEventFilter(EVENTS)
                .exec(this);
    }

    /** Done by Docker's answer, from which on it tells of every event. */
    CompletableFuture<Void> start() {
        return start;
    }

    /** Waits for events; those that have come meanwhile. Once it {@link #hasEnded} it does not wait. */
    public List<ContainerEvent> poll(Duration atMost) {
        List<ContainerEvent> polled = new ArrayList<>();
        Queues.drainUninterruptibly(queue, polled, 1, hasEnded ? 0 : atMost.toNanos(), TimeUnit.NANOSECONDS);
        queue.drainTo(polled);
        polled.removeIf(END::equals);
        return polled;
    }

    /** Returns the events that have not been polled yet. */
    public List<ContainerEvent> queued() {
        return List.copyOf(queue);
    }

    /** Closes the stream, if the event has a time from which the next stream can continue. */
    public void suspendAfter(ContainerEvent event) {
        if (event.time().isPresent()) {
            suspendedAt = event.time();
            close();
        }
    }

    /** Returns the time of the last event, if the stream was suspended. */
    public Optional<Instant> suspendedAt() {
        return suspendedAt;
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public void onStart(Closeable stream) {
        start.complete(null);
    }

    @Override
    public void onNext(Event event) {
        Map<String, String> attributes = event.getActor().getAttributes();
        String signal = attributes == null ? null : attributes.get("signal");
        Optional<Instant> time = Optional.ofNullable(event.getTimeNano()).map(Instant.EPOCH::plusNanos);
        ContainerEvent next =
                new ContainerEvent(event.getActor().getId(), String.valueOf(event.getAction()), signal, time);
        if (!hasEnded) {
            queue.add(next);
            arrived.accept(this, next);
        }
    }

    @Override
    public void onError(Throwable problem) {
        start.completeExceptionally(problem);
        onComplete();
    }

    @Override
    public void onComplete() {
        hasEnded = true;
        queue.add(END);
    }

    @Override
    public void close() {
        onComplete();
        try {
            docker.close();
        } catch (IOException e) {
            // It is of no more use either way.
        }
    }
}
