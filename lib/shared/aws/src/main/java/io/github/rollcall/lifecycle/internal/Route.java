package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * One way by which traffic reaches the instance, such as a target group or a set of keys. An object serves one departure.
 * Each route has its own thread, so a failing route delays no other.
 */
@NullMarked
public interface Route {
    /** Why the instance leaves. The values can change during a wait, and the period is then woken. */
    interface Trigger {
        /** Returns true if the process will exit after this departure. */
        boolean isStopping();

        /** Returns true if a notice applies. Only then may a registration by another client be undone. */
        boolean isUnderNotice();

        /** Returns true if the tool has a termination hook, and a notice applies. */
        boolean isForHook();
    }

    /** What one request shows about an instance that has left earlier. */
    enum State {
        ABSENT,
        DRAINING,
        REGISTERED
    }

    /** Returns the log for messages about this route. */
    Log log();

    /**
     * Makes one attempt to withdraw the instance, and confirms that the withdrawal is accepted.
     *
     * @return {@link LeaveOutcome.Withdrawn} if a drain follows, or else the final outcome
     * @throws RollcallException if another attempt may succeed
     */
    LeaveOutcome withdraw(Period period, Trigger trigger);

    /**
     * Observes the drain. It polls once even if no time remains.
     *
     * @return {@link LeaveOutcome.Withdrawn} if the period is over first
     */
    default LeaveOutcome observe(Period period, Duration timeout, Trigger trigger) {
        throw new IllegalStateException("a route that returns Withdrawn must observe its drain");
    }

    /** Observes a soft drain. It differs from {@link #observe} in that it may return {@link LeaveOutcome.StillDraining}. */
    default LeaveOutcome observeSoftly(Period period, Duration timeout, Trigger trigger) {
        return observe(period, timeout, trigger);
    }

    /**
     * Reads once whether the instance is still out. {@link State#DRAINING} leads to {@link #observe}, and
     * {@link State#REGISTERED} to {@link #withdraw}.
     *
     * @throws RollcallException if that cannot be read
     */
    default State recheck(Period period) {
        return State.ABSENT;
    }

    /**
     * Repeats the withdrawal without starting a new drain. It replaces a {@link #recheck} that has failed.
     *
     * @throws RollcallException if the request fails
     */
    default void repeatWithdrawal(Period period) {}

    /** Returns true if requests may have been sent to the instance by this route, so that lingering is useful. */
    default boolean hadTraffic() {
        return false;
    }

    /** Returns how long this route sends new requests after a departure. The tool lingers for at least that time. */
    default Duration linger() {
        return Duration.ZERO;
    }

    /** Receives the outcome on the route's thread, whenever an attempt to leave has ended. */
    default void ended(LeaveOutcome outcome, Period period, Trigger trigger) {}

    /** Returns a route that stands for targets with which nothing can be done. It makes no call. */
    static Route misconfigured(RollcallException cause, Log log) {
        return new Route() {
            @Override
            public Log log() {
                return log;
            }

            @Override
            public LeaveOutcome withdraw(Period period, Trigger trigger) {
                return new LeaveOutcome.Misconfigured(cause);
            }
        };
    }
}
