package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.TargetKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The waits of a stop, as {@link StopRule} has chosen them.
 *
 * @param drainTimeout the value of {@code --drain-timeout}, or zero
 * @param linger the value of {@code --linger}, or zero
 * @param hasDefaultLinger whether the departure from a Network Load Balancer lasts until its default linger has passed since the
 *     deregistration
 * @param afterExtension how long systemd must still wait after the departure, or nothing if the stop timeout is not extended
 * @param commandDeadline the time after a stop signal at which the command is stopped even if the instance has not left
 */
@NullMarked
public record StopWaits(
        Duration drainTimeout,
        Optional<SoftDrain> softDrain,
        Duration linger,
        boolean hasDefaultLinger,
        boolean takesTurns,
        Optional<Duration> afterExtension,
        Optional<Duration> commandDeadline) {
    /**
     * A wait that may end before the drain.
     *
     * @param isRequested whether an option has asked for a wait. Only then is a drain that cannot be read a failure.
     */
    public record SoftDrain(Duration timeout, boolean isRequested) {}

    /** Returns the longest wait for the drain if there is no termination hook. */
    public Duration longestDrain() {
        return softDrain.map(SoftDrain::timeout).orElse(drainTimeout);
    }

    /** Returns the longest time from the deregistration to the end of the linger if there is no termination hook. */
    public Duration longestDeparture(List<Target> targets) {
        return Collections.max(List.of(longestDrain().plus(linger), shortestDeparture(targets)));
    }

    /** Returns how long a host can still linger when a target with this deregistration delay no longer lists it. */
    public Duration lingerAfter(Duration delay, List<Target> targets) {
        return Collections.max(List.of(linger, shortestDeparture(targets).minus(delay)));
    }

    private Duration shortestDeparture(List<Target> targets) {
        return hasDefaultLinger && targets.stream().anyMatch(Target::isNetworkGroup)
                ? TargetKind.NETWORK_LOAD_BALANCER.linger()
                : Duration.ZERO;
    }

    /**
     * Returns the rules for leaving. A termination hook covers the drain even without {@code --drain-timeout}. The default wait must
     * work with a policy that does not allow reading the health.
     */
    public LeavePolicy policy(Duration stopTimeout, Duration hookPatience, boolean hasTerminationHook) {
        boolean isDefaultWait = !hasTerminationHook
                && softDrain.filter(wait -> !wait.isRequested).isPresent();
        return new LeavePolicy(
                stopTimeout,
                drainTimeout.isZero() ? LeavePolicy.AwaitDrain.FOR_HOOK : LeavePolicy.AwaitDrain.ALWAYS,
                drainTimeout.isZero() ? LeavePolicy.LONGEST_DRAIN : drainTimeout,
                isDefaultWait ? LeavePolicy.UnobservedDrain.WARNS : LeavePolicy.UnobservedDrain.FAILS,
                softDrain.map(SoftDrain::timeout),
                linger,
                hookPatience);
    }
}
