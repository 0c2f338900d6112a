package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Polls the drained members while the block of {@code whileOut} runs, and warns once about each member that is registered again. It
 * changes nothing, because a restarted service often registers itself and waits until it is in service. Thread-safe.
 */
@NullMarked
final class BlockWatch {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final List<ChangedMember> members;
    private final Set<Placement> registeredAgain = ConcurrentHashMap.newKeySet();
    private volatile boolean isOver;

    BlockWatch(List<ChangedMember> members) {
        this.members = members;
    }

    /** Runs the block on this thread, and polls in the background until it ends. */
    void during(Timeline time, Runnable block) {
        time.repeat("members that are out", INTERVAL, () -> {
            members.stream()
                    .filter(one -> !isOver && !registeredAgain.contains(one.placement()))
                    .forEach(this::read);
            return !isOver;
        });
        try {
            block.run();
        } finally {
            isOver = true;
        }
    }

    /** Reads a member with one request. A failed request gives {@link TrafficState#UNKNOWN}. */
    TrafficState read(ChangedMember one) {
        try {
            return noting(
                    one,
                    TrafficRule.judge(
                            new TrafficRule.Reading.Listed(
                                    one.place().balancer().health(one.member())),
                            Set.of(TrafficRule.Premise.DEREGISTERED)));
        } catch (RollcallException e) {
            one.log().trace(e);
            return TrafficState.UNKNOWN;
        }
    }

    /** Warns if the state is the first that shows the member as registered, and returns that state. */
    private TrafficState noting(ChangedMember one, TrafficState state) {
        if (state.isRegistered() && registeredAgain.add(one.placement())) {
            one.log().warn("was registered again during the block, and may receive traffic", "member", one.member());
        }
        return state;
    }

    /**
     * Deregisters a member again after its block has failed, and returns its state in words. The request is also sent if the member
     * seems to be out, because a read can be older than a registration by the block.
     */
    String keepOut(Placement placement, Retry retry) {
        StringBuilder outcome = new StringBuilder();
        Retry attempts = Thread.currentThread().isInterrupted() ? retry.atMost(1) : retry;
        Call.despiteInterrupt(() -> outcome.append(members.stream()
                .filter(one -> one.placement().equals(placement))
                .findFirst()
                .map(one -> deregisterAgain(one, attempts))
                .orElse("stays out")));
        return outcome.toString();
    }

    private String deregisterAgain(ChangedMember one, Retry retry) {
        TrafficState state = read(one);
        try {
            (state.isRegistered() ? retry : retry.atMost(1))
                    .run(() -> one.place().balancer().deregister(List.of(one.member())));
            return state == TrafficState.DRAINED ? "stays out" : "was deregistered again, and stays out";
        } catch (RollcallException e) {
            return state == TrafficState.DRAINED
                    ? "stays out"
                    : "may be in service, because it could not be deregistered again (" + e.getMessage() + ")";
        }
    }
}
