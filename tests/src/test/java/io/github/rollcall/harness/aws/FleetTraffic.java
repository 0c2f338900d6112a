package io.github.rollcall.harness.aws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Sends about 10 requests per second through the load balancer until it is closed. Thread-safe. */
@NullMarked
final class FleetTraffic implements AutoCloseable {
    private static final int CLIENTS = 10;
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** One request. Its times are values of {@link Timeline#nanoTime}. */
    record Request(long sent, long received, FleetAccess.Reply reply) {
        boolean isServedBy(String id) {
            return reply instanceof FleetAccess.Served served
                    && served.instance().equals(id);
        }
    }

    private final MeasuredFleet fleet;
    private final List<Request> requests = new ArrayList<>();
    private volatile boolean isClosed;

    FleetTraffic(MeasuredFleet fleet) {
        this.fleet = fleet;
        for (int client = 0; client < CLIENTS; client++) {
            fleet.timeline.repeat("traffic", PAUSE, this::send);
            fleet.timeline.await(PAUSE.dividedBy(CLIENTS));
        }
    }

    private boolean send() {
        if (isClosed) {
            return false;
        }
        long sent = fleet.timeline.nanoTime();
        FleetAccess.Reply reply = fleet.access.request();
        synchronized (this) {
            requests.add(new Request(sent, fleet.timeline.nanoTime(), reply));
        }
        fleet.observations.note(reply + " after " + fleet.timeline.since(sent).toMillis() + " ms");
        return true;
    }

    /** Returns the finished requests that were sent at or after a time, in the order of their responses. */
    synchronized List<Request> since(long time) {
        int first = requests.size();
        while (first > 0 && requests.get(first - 1).received - time >= 0) {
            first--;
        }
        return requests.subList(first, requests.size()).stream()
                .filter(request -> request.sent - time >= 0)
                .toList();
    }

    Optional<Request> firstServedBy(String id, long time) {
        return since(time).stream().filter(request -> request.isServedBy(id)).findFirst();
    }

    /** Waits until each instance has responded to a new request. */
    void requireResponses(List<String> ids) {
        long start = fleet.timeline.nanoTime();
        fleet.require(
                "the instances respond through port 80 of the load balancer",
                () -> ids.stream().allMatch(id -> firstServedBy(id, start).isPresent()));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
