package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Supplies the cordons for the steps of the reconciliation. No method blocks. */
@NullMarked
@FunctionalInterface
public interface CordonSource {
    /**
     * Returns the cordons of a load balancer, or nothing if the caller has to wait for a read. If EC2 fails, it returns the cordons
     * that were last known.
     *
     * @param nanoTime the read must not have begun before this time, which is a value of {@link System#nanoTime()}
     */
    Optional<BalancerCordons> readSince(LoadBalancerId id, long nanoTime);

    /** Starts to read the cordons of a load balancer in the background, unless they are being followed already. */
    default void prefetch(LoadBalancerId id) {}
}
