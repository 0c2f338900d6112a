package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.lifecycle.Presence;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A daemon, as {@link ServiceSequence} sees it. Only {@link #awaitTurn}, {@link #mustLeaveAgain} and {@link #stop} may block.
 *
 * <p>A daemon implements {@code Participant}, and supplies one {@code Route} for each way by which traffic reaches the
 * instance: a {@code TargetRoute} for a load balancer, or a {@code KeyRoute} for keys in etcd.
 */
@NullMarked
public interface Participant {
    /**
     * Starts to put the instance in service, at the start and after each notice.
     *
     * @param period ends with the next notice or stop
     * @param isInService receives whether the launch hook may be completed, from any thread
     */
    void rejoin(Period period, Consumer<Boolean> isInService);

    /** Passes on the routes for a new departure. */
    void routes(Consumer<Route> found);

    /**
     * Delays the departure after a stop was requested. The instance stays in service meanwhile.
     *
     * @param period is over as soon as a notice applies
     */
    default void awaitTurn(Period period) {}

    /** Returns true if {@link #awaitTurn} has ended because the restart may begin. */
    default boolean hasTakenTurn() {
        return false;
    }

    /** Passes on the routes for a restart that has taken its turn. It omits those that need no departure. */
    default void routesOfRestart(Consumer<Route> found) {
        routes(found);
    }

    /**
     * Is called when a stop has finished a departure. Returns true if another client has undone that departure, so that it must be
     * repeated with new routes.
     */
    default boolean mustLeaveAgain(Period period) {
        return false;
    }

    /** Receives each new or changed notice before a stop, on the thread that polls for notices. */
    void noticed(Presence.Absent notice);

    /** Returns false if no request can be in progress, because the server has exited. */
    default boolean isServing() {
        return true;
    }

    /** Returns true if the server has failed, so that a slow departure would delay its restart. */
    default boolean hasCrashed() {
        return false;
    }

    /**
     * Ends the tool's work after the last departure, and before the hooks are awaited.
     *
     * @param departureCode the exit code for the departure
     * @return the exit code
     */
    int stop(int departureCode);
}
