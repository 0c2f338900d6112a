package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Registers an instance that AWS shows as registered, if that read may be older than our own deregistration. One thread may act.
 *
 * <p>AWS ignores the registration of a draining address, so an address is registered once more after the deregistration delay. That
 * does not undo a removal that another client makes meanwhile, because such a drain has not ended by then.
 */
@NullMarked
final class DepartureReversal {
    /** This is AWS's default. */
    private static final Duration ASSUMED_DELAY = Duration.ofMinutes(5);

    private final Target target;
    private final Period period;
    private final long startedAt;

    /** The value is present after the first registration of an address. */
    private volatile Optional<Duration> drainEndsAfter = Optional.empty();

    DepartureReversal(Target target, Period period) {
        this.target = target;
        this.period = period;
        this.startedAt = period.nanoTime();
    }

    /** Returns the time until the next registration, which is negative if it is overdue, or nothing if none is needed. */
    Optional<Duration> dueIn() {
        return Optional.of(drainEndsAfter.orElse(Duration.ZERO).minus(period.since(startedAt)))
                .filter(any -> target.mayHaveLeft());
    }

    boolean isDue() {
        return dueIn().filter(time -> time.compareTo(Duration.ZERO) <= 0).isPresent();
    }

    /** Sends the registration, and returns whether AWS has accepted it. It throws only a failure that can pass. */
    boolean send() {
        if (drainEndsAfter.filter(this::mayUndoAnotherRemoval).isPresent()) {
            target.forgetDeparture(period);
            return false;
        }
        try {
            if (!target.register(period)) {
                return false;
            }
        } catch (RollcallException e) {
            if (e.isTransient()) {
                throw e;
            }
            // If another client registers the instance, the role may only be allowed to deregister it.
            target.log().warn("AWS shows the instance as registered, but refuses a registration: " + e.getMessage());
            target.forgetDeparture(period);
            return false;
        }
        if (drainEndsAfter.isPresent()) {
            target.forgetDeparture(period);
        } else if (target.mayHaveLeft()) {
            drainEndsAfter = Optional.of(target.drainTime().orElse(ASSUMED_DELAY));
        }
        return true;
    }

    /** If the delay is unknown or shorter than the wait, a drain that another client began during the wait may have ended. */
    private boolean mayUndoAnotherRemoval(Duration waited) {
        return !target.health().isRegistered()
                && target.drainTime().orElse(Duration.ZERO).compareTo(waited) < 0;
    }
}
