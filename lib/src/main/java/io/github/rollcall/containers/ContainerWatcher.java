package io.github.rollcall.containers;

import static java.util.Collections.min;

import io.github.rollcall.containers.EventStream.ContainerEvent;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Follows the selected containers: lists all that run when it has connected, after each event of Docker's and after each interval,
 * and connects again whatever happens to Docker. One thread runs it; what it shows of itself is thread-safe.
 */
final class ContainerWatcher {
    /** Docker tells of an event before its list has it, which unmounting may delay: it is listed again, ever more rarely. */
    private static final Duration LISTED_AGAIN_AFTER = Duration.ofMillis(20);

    /** So that events which end at once are not asked for without a pause. */
    private static final Duration MOST_OFTEN = Duration.ofSeconds(1);

    /** A container that still runs so long after a stop signal goes on, as Java does after QUIT. */
    private static final Duration LONGEST_STOP = Duration.ofMinutes(5);

    /** How long Docker may list a container that has died. If it still does so then, its start was missed. */
    private static final Duration LISTED_DEAD = Duration.ofSeconds(10);

    private final DockerContainers docker;
    private final PresenceOptions options;
    private final Shutdown shutdown;
    private final Consumer<Collection<PublishedPorts>> listener;
    private final OutageLog outage = new OutageLog(Log.of("docker"));

    // Of the watcher's thread only.

    /** What Docker has listed last, by the containers' ids, without those that have ended or were started since. */
    private Map<String, PublishedPorts> seen = new HashMap<>();

    /** Containers that were sent a stop signal and not started since, and when. */
    private final Map<String, Long> stopping = new HashMap<>();

    /** Containers that have died and were not started since, and when. */
    private final Map<String, Long> died = new HashMap<>();

    private volatile EventStream stream;
    private volatile Instant lastSeen;

    /** @param listener learns on the watcher's thread which of the selected containers run, and how */
    ContainerWatcher(
            DockerContainers docker,
            PresenceOptions options,
            Shutdown shutdown,
            Consumer<Collection<PublishedPorts>> listener) {
        this.docker = docker;
        this.options = options;
        this.shutdown = shutdown;
        this.listener = listener;
        // Lets the thread see at once that the end was asked for.
        shutdown.onRequest(this::closeStream);
    }

    /** Watches until the end is asked for. @throws RollcallException what Docker cannot be used for, at the start */
    void run() {
        while (!shutdown.isRequested()) {
            try {
                watch();
            } catch (RollcallException f) {
                if (lastSeen == null && !f.isTransient()) {
                    throw f;
                }
                if (!shutdown.isRequested()) {
                    outage.failed(f, "retrying");
                    pause(RetryPolicies.SERVICE.delay(outage.failures()));
                }
            }
        }
        closeStream();
    }

    /** Returns when the events have ended. */
    private void watch() {
        long next = shutdown.nanoTime() + MOST_OFTEN.toNanos();
        // The events first: what happens while the list is read is not missed.
        EventStream opened = docker.events(options.interval);
        if (stream != null) {
            // How containers have ended while Docker did not answer.
            hear(Duration.ZERO);
            if (stream.hasEnded()) {
                // A start may have been missed since.
                stopping.clear();
                died.clear();
            }
            closeStream();
        }
        stream = opened;
        String hostIp = options.hostIp() != null ? options.hostIp() : docker.bridgeAddress();
        list(hostIp);
        Duration wait = options.interval;
        boolean isOpen = true;
        while (isOpen && !shutdown.isRequested()) {
            isOpen = !stream.hasEnded();
            wait = hear(wait) ? LISTED_AGAIN_AFTER : min(List.of(wait.multipliedBy(5), options.interval));
            list(hostIp);
        }
        shutdown.sleepUnlessStopped(Duration.ofNanos(next - shutdown.nanoTime()));
    }

    private void closeStream() {
        EventStream last = stream;
        if (last != null) {
            last.close();
        }
    }

    /** A Docker that is being stopped answers nothing, but tells how containers end: they are withdrawn by that. */
    private void pause(Duration delay) {
        long end = shutdown.nanoTime() + delay.toNanos();
        if (lastSeen != null) {
            do {
                hear(Duration.ofNanos(end - shutdown.nanoTime()));
                listener.accept(seen.values());
            } while (!stream.hasEnded() && end - shutdown.nanoTime() > 0);
        }
        shutdown.sleepUnlessStopped(Duration.ofNanos(end - shutdown.nanoTime()));
    }

    /** Waits for events. What has ended is not seen any more, in case Docker does not answer. @return whether there were any */
    private boolean hear(Duration atMost) {
        List<ContainerEvent> happened = stream.poll(atMost);
        for (ContainerEvent event : happened) {
            if (event.action().equals("start")) {
                seen.remove(event.id());
                stopping.remove(event.id());
                died.remove(event.id());
            } else if (event.action().equals("die")) {
                seen.remove(event.id());
                died.put(event.id(), shutdown.nanoTime());
            } else if (options.withdrawOnStopSignal && event.isStopSignal()) {
                stopping.put(event.id(), shutdown.nanoTime());
            }
        }
        return !happened.isEmpty();
    }

    private void list(String hostIp) {
        Instant asked = Instant.now();
        stopping.values().removeIf(at -> shutdown.nanoTime() - at > LONGEST_STOP.toNanos());
        died.values().removeIf(at -> shutdown.nanoTime() - at > LISTED_DEAD.toNanos());
        Map<String, PublishedPorts> now = new HashMap<>();
        docker.list(options.labels, options.names).stream()
                .filter(container -> options.includes(container) && !died.containsKey(container.id()))
                .forEach(container -> now.put(container.id(), known(container.at(hostIp))));
        stopping.keySet().retainAll(now.keySet());
        seen = now;
        outage.recovered();
        lastSeen = asked;
        listener.accept(seen.values());
    }

    /**
     * With what the list does not have. What was healthy is so until a check fails or it is started again, though Docker lists another
     * health until the next check: "starting" where it was restarted itself ({@code live-restore}), and "unhealthy" where it has paused
     * the container, as {@code docker commit} does.
     */
    private PublishedPorts known(PublishedPorts now) {
        PublishedPorts before = seen.get(now.id());
        boolean isHealthy = before != null
                && before.health().equals("healthy")
                && !now.health().equals("started")
                && !(now.health().equals("unhealthy") && !options.ignoreHealth && docker.isFailing(now.id()));
        return now.as(stopping.containsKey(now.id()) ? "stopping" : now.state(), isHealthy ? "healthy" : now.health());
    }

    // --- what is seen of it

    /** Why it cannot be relied on at the moment that all is seen, or null. */
    String whyNotReady() {
        RollcallException problem = outage.current();
        if (problem != null) {
            return problem.getMessage();
        }
        return lastSeen == null ? "containers not listed yet" : null;
    }

    /** When Docker was last asked for all containers and answered; null before. */
    Instant lastSeen() {
        return lastSeen;
    }
}
