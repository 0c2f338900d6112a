package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.aws.Balancer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Applies the registrations of a target group to HAProxy after a delay, and reports HAProxy's health checks to the group. */
final class TargetGroupFollower implements AutoCloseable {
    /** The time until a change of the target group takes effect. */
    static final Duration PROPAGATION = Duration.ofSeconds(3);

    private record Change(long dueNanos, String id, Balancer.State state) {}

    private final Balancer group;
    private final Haproxy haproxy;
    private final Map<String, Balancer.State> seen = new HashMap<>();
    private final Deque<Change> pending = new ArrayDeque<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> polling;

    /** Follows the present members of the group, and these future members. Their IDs are the names of HAProxy's servers. */
    TargetGroupFollower(Balancer group, Haproxy haproxy, String... futureMembers) {
        this.group = group.healthyAfter(PROPAGATION);
        this.haproxy = haproxy;
        group.registered().forEach(member -> seen.put(member.id(), group.state(member)));
        for (String id : futureMembers) {
            seen.put(id, Balancer.State.ABSENT);
        }
        polling = thread.scheduleWithFixedDelay(this::poll, 0, 100, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        long now = System.nanoTime();
        seen.replaceAll((id, previous) -> {
            Balancer.State state = group.state(id);
            // A new member gets no requests during its first health checks.
            boolean isNew = previous == Balancer.State.ABSENT && state == Balancer.State.INITIAL;
            if (state != previous && !isNew) {
                pending.add(new Change(now + PROPAGATION.toNanos(), id, state));
            }
            return state;
        });
        while (!pending.isEmpty() && now - pending.element().dueNanos() >= 0) {
            apply(pending.remove());
        }
        reportHealth();
    }

    private void apply(Change change) {
        switch (change.state()) {
            case ABSENT -> haproxy.cut(change.id());
            case DRAINING, UNUSED -> haproxy.drain(change.id());
            case INITIAL, HEALTHY, UNHEALTHY -> haproxy.enable(change.id());
        }
    }

    private void reportHealth() {
        Set<String> inService = haproxy.inService();
        for (String id : seen.keySet()) {
            if (inService.contains(id)) {
                group.passHealthChecks(id);
            } else {
                group.failHealthChecks(id);
            }
        }
    }

    /** Throws the exception that has ended the polling, if any. A result would be meaningless after such an exception. */
    void requireRunning() throws InterruptedException, ExecutionException {
        if (polling.isDone()) {
            polling.get();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
