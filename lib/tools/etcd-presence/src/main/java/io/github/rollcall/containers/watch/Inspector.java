package io.github.rollcall.containers.watch;

import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Inspects containers. A failure is logged once and affects only that container. This class is not thread-safe.
 *
 * <p>A failed inspection is retried. Meanwhile the container has no DNS records, and after {@code docker unpause} it waits for
 * its next health check.
 */
@NullMarked
final class Inspector {
    /** A failed request is not repeated for this many times its duration, so a stuck container rarely delays the others. */
    private static final int PAUSE_FACTOR = 10;

    private record Failure(OutageLog log, long retryAt) {}

    private final Function<String, Optional<ContainerDetails>> inspect;
    private final LongSupplier nanoTime;
    private final Map<String, ContainerDetails> cache = new HashMap<>();
    /** The containers that may have been started again since they were inspected. */
    private final Set<String> outdated = new HashSet<>();

    private final Map<String, Failure> failures = new HashMap<>();

    /** Takes a function that inspects a container by id, and returns nothing if the container no longer exists. */
    public Inspector(Function<String, Optional<ContainerDetails>> inspect, LongSupplier nanoTime) {
        this.inspect = inspect;
        this.nanoTime = nanoTime;
    }

    /** Returns the details from an earlier request if there was one. Only the time of its start can change. */
    public Optional<ContainerDetails> cached(PublishedPorts container) {
        Optional<ContainerDetails> known = Optional.ofNullable(cache.get(container.id()));
        return known.isPresent() && !outdated.contains(container.id())
                ? known
                : fresh(container).or(() -> known);
    }

    /** The container has been started, so the time of its start is requested again. */
    void started(String id) {
        outdated.add(id);
    }

    /** Any container may have been started. */
    void missedEvents() {
        outdated.addAll(cache.keySet());
    }

    /** Returns the current details, or nothing if Docker does not return them. */
    public Optional<ContainerDetails> fresh(PublishedPorts container) {
        long start = nanoTime.getAsLong();
        Failure last = failures.get(container.id());
        if (last != null && start - last.retryAt() < 0) {
            return Optional.empty();
        }
        OutageLog log = last == null ? new OutageLog(Log.of(container.name())) : last.log();
        try {
            Optional<ContainerDetails> details = inspect.apply(container.id());
            details.ifPresent(found -> cache.put(container.id(), found));
            outdated.remove(container.id());
            failures.remove(container.id());
            log.recovered();
            return details;
        } catch (RollcallException e) {
            log.failed(
                    new RollcallException(e.exit(), "cannot inspect the container: " + e.getMessage(), e), "retrying");
            long end = nanoTime.getAsLong();
            failures.put(container.id(), new Failure(log, end + (end - start) * PAUSE_FACTOR));
            return Optional.empty();
        }
    }

    /** Forgets all containers except those with these ids. */
    public void retainAll(Set<String> ids) {
        cache.keySet().retainAll(ids);
        outdated.retainAll(ids);
        failures.keySet().retainAll(ids);
    }
}
