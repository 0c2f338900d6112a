package io.github.rollcall.membership.internal;

import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The route of a tool that announces members in etcd. The tool deletes its keys, and lbmanager deregisters the members. */
@NullMarked
public final class KeyRoute implements Route {
    /** The keys of a tool. The tool wakes the sequence when a result changes. Thread-safe. */
    public interface Keys {
        /** Starts to delete the keys unless the period is over. Keys that follow a notice by themselves need nothing here. */
        default void withdraw(Period period) {}

        /** Is called when etcd has confirmed the deletion for a notice. */
        default void confirmed() {}

        /** Returns true if etcd has confirmed that the keys are deleted. */
        boolean isWithdrawn();

        /** Deletes the keys permanently, and returns true if etcd has confirmed that in time. Later calls repeat the result. */
        boolean close();

        /** Returns true if this process has had a key in etcd. */
        boolean werePublished();

        /** Returns all keys that may have a member in a load balancer, or nothing while they are unknown. */
        Optional<Set<MemberKey>> members();

        /** Returns how long the tool keeps running after the keys are deleted. */
        Duration linger();
    }

    private final Keys keys;
    private final Supplier<KeyObserver> observer;
    private final Duration ttl;
    private final boolean hasTerminationHook;
    private final Log log;

    /**
     * Creates the route for one departure.
     *
     * @param observer is called only for a drain, so that a tool without hooks does not load the AWS SDK
     * @param ttl the time after which keys expire that could not be deleted
     */
    public KeyRoute(Keys keys, Supplier<KeyObserver> observer, Duration ttl, boolean hasTerminationHook, Log log) {
        this.keys = keys;
        this.observer = observer;
        this.ttl = ttl;
        this.hasTerminationHook = hasTerminationHook;
        this.log = log;
    }

    /** If etcd does not confirm the deletion, only an observed drain can show that the instance has left. */
    @Override
    public LeaveOutcome withdraw(Period period, Trigger trigger) {
        Period beforeStop = period.orUntil(trigger::isStopping);
        keys.withdraw(beforeStop);
        if (!beforeStop.await(keys::isWithdrawn, ttl) && !beforeStop.isOver()) {
            log.warn("could not confirm that the keys are deleted; they expire with their leases", "after", ttl);
            if (!hasTerminationHook) {
                beforeStop.await(keys::isWithdrawn, Timeline.FOREVER);
            }
        }
        if (!beforeStop.isOver() && keys.isWithdrawn()) {
            keys.confirmed();
        }
        boolean isFinal = trigger.isStopping() && !period.isOver();
        boolean isConfirmed = isFinal ? keys.close() : keys.isWithdrawn();
        return isConfirmed || hasTerminationHook ? new LeaveOutcome.Withdrawn() : unknown("etcd is unreachable");
    }

    @Override
    public LeaveOutcome observe(Period period, Duration timeout, Trigger trigger) {
        long start = period.nanoTime();
        // After a stop, the keys cannot become known any more.
        period.await(() -> keys.members().isPresent() || trigger.isStopping(), timeout);
        Optional<Set<MemberKey>> members = keys.members();
        if (period.isOver()) {
            return new LeaveOutcome.Withdrawn();
        }
        if (members.isEmpty()) {
            String reason = "Docker has not listed its containers";
            log.warn("could not confirm the drain, because " + reason);
            return trigger.isStopping() ? unknown(reason) : new LeaveOutcome.TimedOut(reason);
        }
        if (members.get().isEmpty()) {
            return new LeaveOutcome.NeverRegistered();
        }
        LeaveOutcome outcome = observer.get().awaitDrain(members.get(), timeout.minus(period.since(start)), period);
        if (outcome instanceof LeaveOutcome.Drained) {
            log.info("drained", "members", members.get().size());
        }
        return outcome;
    }

    /** Only lbmanager can remove a member, so a registered member is awaited like one that is draining. */
    @Override
    public State recheck(Period period) {
        Set<MemberKey> members = keys.members().orElse(Set.of());
        return members.isEmpty() || observer.get().areAbsent(members) ? State.ABSENT : State.DRAINING;
    }

    private static LeaveOutcome unknown(String reason) {
        return new LeaveOutcome.Unknown(new RollcallException(ExitCode.TEMPORARY, reason));
    }

    @Override
    public boolean hadTraffic() {
        return keys.werePublished();
    }

    @Override
    public Duration linger() {
        return keys.linger();
    }

    @Override
    public Log log() {
        return log;
    }
}
