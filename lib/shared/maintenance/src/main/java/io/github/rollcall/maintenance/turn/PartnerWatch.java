package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Polls the other members in the pauses of a drain, and aborts the drain if they have left too. One response can lag behind a
 * partner's return, so a second response must agree, {@link TrafficRule#VISIBLE_WITHIN} later. Not thread-safe.
 */
@NullMarked
final class PartnerWatch {
    private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(5);

    /** Reads one load balancer. */
    @FunctionalInterface
    interface Check {
        /** Returns the failure to report if the partners have left. */
        Optional<RollcallException> read();
    }

    private final ScriptClock clock;
    private final List<Check> checks;
    private final Polling polling;
    private final Set<Check> awaitingConfirmation = new HashSet<>();
    private long nextPoll;

    PartnerWatch(ScriptClock clock, List<Check> checks) {
        this.clock = clock;
        this.checks = checks;
        // Without jitter, the time until a member returns has a fixed bound.
        polling = Polling.ofReads(() -> 0.5);
        nextPoll = after(SHORTEST_INTERVAL);
    }

    /**
     * Waits for the given time, and returns false if the thread is interrupted.
     *
     * @throws RollcallException if the partners have left a load balancer
     */
    boolean pause(Duration length) {
        long end = after(length);
        while (nextPoll - end < 0) {
            if (!pauseUntil(nextPoll)) {
                return false;
            }
            checks.forEach(this::poll);
            Duration shortest = awaitingConfirmation.isEmpty() ? SHORTEST_INTERVAL : TrafficRule.VISIBLE_WITHIN;
            nextPoll = after(Collections.max(List.of(shortest, polling.nextPause())));
        }
        return pauseUntil(end);
    }

    private void poll(Check check) {
        Optional<RollcallException> failure;
        try {
            failure = polling.call(check::read);
        } catch (RollcallException unreadable) {
            // The check after the drain still protects the block.
            Log.of("aws").trace(unreadable);
            return;
        }
        if (failure.isEmpty()) {
            awaitingConfirmation.remove(check);
        } else if (awaitingConfirmation.add(check)) {
            polling.restart();
        } else {
            throw failure.get();
        }
    }

    private long after(Duration length) {
        return clock.time().nanoTime() + length.toNanos();
    }

    private boolean pauseUntil(long nanoTime) {
        long left = nanoTime - clock.time().nanoTime();
        return clock.pause().test(Duration.ofNanos(Math.max(0, left)));
    }
}
