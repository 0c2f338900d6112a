package io.github.rollcall.containers.watch;

import static java.util.Collections.min;

import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.EventStream;
import io.github.rollcall.containers.docker.EventStream.ContainerEvent;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Follows the selected containers: lists all that run when it has connected, after each event of Docker's and after each interval,
 * and connects again whatever happens to Docker. One thread runs it; what it shows of itself is thread-safe.
 */
public final class ContainerWatcher {
    /** Docker tells of an event before its list has it, which unmounting may delay: it is listed again, ever more rarely. */
    private static final Duration LISTED_AGAIN_AFTER = Duration.ofMillis(20);

    /** So that events which end at once are not asked for without a pause. */
    private static final Duration MOST_OFTEN = Duration.ofSeconds(1);

    /** A container that still runs so long after a stop signal goes on, as Java does after QUIT. */
    private static final Duration LONGEST_STOP = Duration.ofMinutes(5);

    /** How long Docker may list a container that has died. If it still does so then, its start was missed. */
    private static final Duration LISTED_DEAD = Duration.ofSeconds(10);

    /** Containers run again as soon as Docker has restarted, and Docker has only this host's clients. */
    private static final RetryPolicies AFTER_DISCONNECT =
            new RetryPolicies(Duration.ofSeconds(1), Duration.ofSeconds(2));

    private final DockerContainers docker;
    private final PresenceOptions options;
    private final Predicate<ListedContainer> needsDetails;
    private final Consumer<Collection<RunningContainer>> afterListing;
    private final Inspector inspector;
    private final Shutdown shutdown;
    private final OutageLog outage = new OutageLog(Log.of("docker"));

    // Of the watcher's thread only.

    /** What Docker has listed last, by the containers' ids, without those that have ended or were started since. */
    private Map<String, RunningContainer> seen = new HashMap<>();

    /** Containers that were sent a stop signal and not started since, and when. */
    private final Map<String, Long> stopping = new HashMap<>();

    /** Containers that have died and were not started since, and when. */
    private final Map<String, Long> died = new HashMap<>();

    /** Containers that were healthy and are listed as unhealthy, which Docker could not be asked to confirm yet. */
    private final Set<String> unconfirmed = new HashSet<>();

    private volatile EventStream stream;
    private volatile Instant lastSeen;

    /**
     * Creates a watcher that inspects the containers for which {@code needsDetails} is true.
     *
     * @param listed is called when Docker has just returned a list, before the listener; it may send further requests to Docker
     */
    public ContainerWatcher(
            DockerContainers docker,
            PresenceOptions options,
            Predicate<ListedContainer> needsDetails,
            Consumer<Collection<RunningContainer>> listed,
            Shutdown shutdown) {
        this.docker = docker;
        this.options = options;
        this.needsDetails = needsDetails;
        this.afterListing = listed;
        this.inspector = new Inspector(docker::inspect, shutdown::nanoTime);
        this.shutdown = shutdown;
        // Lets the thread see at once that the end was asked for.
        shutdown.onRequest(this::closeStream);
    }

    /**
     * Watches until a stop is requested.
     *
     * @param listener receives the selected containers that are running, on one thread at a time
     * @throws RollcallException if Docker refuses the first request, or is misconfigured
     */
    public void run(Consumer<Collection<RunningContainer>> listener) {
        ReportedContainers reported = new ReportedContainers(options, listener);
        while (!shutdown.isRequested()) {
            try {
                watch(reported);
            } catch (RollcallException f) {
                if (lastSeen == null && !f.isTransient()) {
                    throw f;
                }
                if (!shutdown.isRequested()) {
                    outage.failed(f, "retrying");
                    RetryPolicies retries =
                            stream != null && stream.hasEnded() ? AFTER_DISCONNECT : RetryPolicies.SERVICE;
                    shutdown.sleepUnlessStopped(retries.delay(outage.failures()));
                }
            }
        }
        closeStream();
    }

    /** Returns when the events have ended. */
    private void watch(ReportedContainers reported) {
        long next = shutdown.nanoTime() + MOST_OFTEN.toNanos();
        // The events first: what happens while the list is read is not missed.
        Optional<Instant> resumeAfter = stream == null ? Optional.empty() : stream.suspendedAt();
        EventStream opened = docker.events(options.interval, resumeAfter, reported::arrived);
        if (stream != null) {
            // How containers have ended while Docker did not answer.
            hear(Duration.ZERO);
            if (stream.hasEnded() && resumeAfter.isEmpty()) {
                // A start may have been missed since.
                stopping.clear();
                died.clear();
                inspector.missedEvents();
            }
            closeStream();
        }
        stream = opened;
        String hostIp = options.hostIp() != null ? options.hostIp() : docker.bridgeAddress();
        list(hostIp, reported);
        Duration wait = died.isEmpty() ? options.interval : LISTED_AGAIN_AFTER;
        boolean isOpen = true;
        while (isOpen && !shutdown.isRequested()) {
            isOpen = !stream.hasEnded();
            wait = hear(wait) ? LISTED_AGAIN_AFTER : min(List.of(wait.multipliedBy(5), options.interval));
            if (stream.suspendedAt().isPresent()) {
                return;
            }
            list(hostIp, reported);
        }
        shutdown.sleepUnlessStopped(Duration.ofNanos(next - shutdown.nanoTime()));
    }

    private void closeStream() {
        EventStream last = stream;
        if (last != null) {
            last.close();
        }
    }

    /** Waits for events. What has ended is not seen any more, in case Docker does not answer. @return whether there were any */
    private boolean hear(Duration atMost) {
        List<ContainerEvent> happened = stream.poll(atMost);
        for (ContainerEvent event : happened) {
            if (event.action().equals("start")) {
                seen.remove(event.id());
                stopping.remove(event.id());
                died.remove(event.id());
                unconfirmed.remove(event.id());
                inspector.started(event.id());
            } else if (event.action().equals("die")) {
                seen.remove(event.id());
                died.put(event.id(), shutdown.nanoTime());
            } else if (options.withdrawOnStopSignal && event.isStopSignal()) {
                stopping.put(event.id(), shutdown.nanoTime());
            }
        }
        return !happened.isEmpty();
    }

    private void list(String hostIp, ReportedContainers reported) {
        Instant asked = Instant.now();
        stopping.values().removeIf(at -> shutdown.nanoTime() - at > LONGEST_STOP.toNanos());
        died.values().removeIf(at -> shutdown.nanoTime() - at > LISTED_DEAD.toNanos());
        Map<String, RunningContainer> now = new HashMap<>();
        for (ListedContainer listed : docker.containers(options.labels, options.names)) {
            PublishedPorts container = listed.published();
            if (options.includes(container) && !died.containsKey(container.id())) {
                Optional<ContainerDetails> details =
                        needsDetails.test(listed) ? inspector.cached(container) : Optional.empty();
                now.put(container.id(), new RunningContainer(listed.with(known(container)), hostIp, details));
            }
        }
        stopping.keySet().retainAll(now.keySet());
        unconfirmed.retainAll(now.keySet());
        inspector.retainAll(now.keySet());
        seen = now;
        outage.recovered();
        lastSeen = asked;
        afterListing.accept(seen.values());
        reported.listed(seen.values(), stream);
    }

    /**
     * With what the list does not have. What was healthy is so until a check fails or it is started again, though Docker lists another
     * health until the next check: "starting" where it was restarted itself ({@code live-restore}), and "unhealthy" where it has paused
     * the container, as {@code docker commit} does.
     */
    private PublishedPorts known(PublishedPorts now) {
        RunningContainer before = seen.get(now.id());
        boolean wasHealthy = before != null && before.health().equals("healthy");
        boolean wasUnconfirmed = unconfirmed.remove(now.id());
        boolean isHealthy = now.health().equals("unhealthy") && !options.ignoreHealth
                ? (wasHealthy || wasUnconfirmed) && hasNoFailedCheck(now)
                : wasHealthy && !now.health().equals("started");
        return now.as(stopping.containsKey(now.id()) ? "stopping" : now.state(), isHealthy ? "healthy" : now.health());
    }

    /** Asks whether the last health check succeeded. If Docker does not say, its list counts until it is asked again. */
    private boolean hasNoFailedCheck(PublishedPorts container) {
        Optional<ContainerDetails> details = inspector.fresh(container);
        if (details.isEmpty()) {
            unconfirmed.add(container.id());
        }
        return details.isPresent() && details.get().failedChecks() == 0;
    }

    // --- what is seen of it

    /** Why it cannot be relied on at the moment that all is seen, or null. */
    public String whyNotReady() {
        RollcallException problem = outage.current();
        if (problem != null) {
            return problem.getMessage();
        }
        return lastSeen == null ? "Docker has not listed its containers yet" : null;
    }

    /** When Docker was last asked for all containers and answered; null before. */
    public Instant lastSeen() {
        return lastSeen;
    }
}
