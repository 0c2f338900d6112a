package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Follows one target after the instance has left it under a notice. If the instance is about to shut down, a registration by another
 * client is undone. Under other notices it stays, because an operator may want it. Thread-safe.
 */
@NullMarked
public final class DepartureGuard {
    /** The health is read this often, both here and for {@code --http}. */
    public static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Duration PAUSE_AFTER_THROTTLING = Duration.ofMinutes(10);

    private static final int JITTER_MILLIS = 3_000;

    private final TargetRoute route;
    private final Target target;
    private final Supplier<Presence> presence;

    /** This is when a registration by another client was last undone. */
    private volatile OptionalLong undoneAt = OptionalLong.empty();

    /** This is true if a registration by another client was seen, and has not been undone yet. */
    private volatile boolean isRegistered;

    public DepartureGuard(TargetRoute route, Supplier<Presence> presence) {
        this.route = route;
        this.target = route.target();
        this.presence = presence;
    }

    /** Returns true under a notice of Spot or of termination. An instance in a warm pool can keep running for weeks. */
    public static boolean isShuttingDown(Presence presence) {
        return isSpot(presence)
                || (presence instanceof Presence.Absent notice
                        && notice.detail().endsWith("Terminated"));
    }

    private static boolean isSpot(Presence presence) {
        return presence instanceof Presence.Absent notice && notice.reason() == Reason.SPOT;
    }

    public Target target() {
        return target;
    }

    /**
     * Checks the target twice a minute until the period is over, except after AWS has throttled.
     *
     * @param hasStatusPage whether the health is read under every notice
     * @param isHeldByHook whether a termination hook keeps the instance running
     */
    public void watch(Period period, boolean hasStatusPage, BooleanSupplier isHeldByHook) {
        Polling polling = Polling.ofReads(target::random);
        while (period.sleep(jittered())) {
            if (yieldsToOthers()) {
                continue;
            }
            try {
                // Before a hook is completed, the departure reads the target itself, and repeats the drain and the
                // linger.
                boolean isLeftToHook = isHeldByHook.getAsBoolean() && !isSpot(presence.get());
                boolean isGuarded = isShuttingDown(presence.get()) && !isLeftToHook;
                if (route.hasLeft() && (hasStatusPage || isGuarded) && polling.call(() -> read(period)) && isGuarded) {
                    target.log()
                            .warn("the instance is registered again, probably by another client; deregistering again");
                    deregister(period);
                }
            } catch (RollcallException e) {
                String message = "cannot check that the instance stays out: " + e.getMessage();
                if (isRegistered) {
                    target.log().warn(message);
                } else {
                    target.log().debug(message);
                }
            }
        }
    }

    /**
     * Returns true if this guard must make no request. All instances of an account share AWS's limit, so precautions of those that have
     * left would delay the deregistrations and drains of a large scale-in. A registration that was seen is still undone.
     */
    private boolean yieldsToOthers() {
        return !isRegistered && target.wasThrottledWithin(PAUSE_AFTER_THROTTLING);
    }

    private Duration jittered() {
        return INTERVAL.minusMillis((long) (target.random() * JITTER_MILLIS));
    }

    /** Deregisters the instance once more at the stop, because AWS may not show a new registration yet. */
    public void deregisterAtStop(Period period) {
        if (route.sinceDeregistration().isEmpty() || yieldsToOthers()) {
            return;
        }
        try {
            SingleAttempt.of(() -> read(period));
        } catch (RollcallException e) {
            target.log().debug("cannot check that the instance is still out: " + e.getMessage());
        }
        try {
            deregister(period);
        } catch (RollcallException e) {
            target.log().warn("cannot repeat the deregistration: " + e.getMessage());
        }
    }

    /** Returns true if another client has registered the instance, and this long has not passed since that was undone. */
    public boolean wasUndoneWithin(Duration time) {
        OptionalLong last = undoneAt;
        return isRegistered
                || (last.isPresent()
                        && target.timeline().since(last.getAsLong()).compareTo(time) < 0);
    }

    /** Returns true if the instance must be deregistered. A read shortly after the route's deregistration can predate it. */
    private boolean read(Period period) {
        boolean isCurrent = route.sinceDeregistration()
                .filter(age -> age.compareTo(TrafficRule.VISIBLE_WITHIN) >= 0)
                .isPresent();
        isRegistered = route.recheck(period) == Route.State.REGISTERED && isCurrent && isShuttingDown(presence.get());
        return isRegistered;
    }

    private void deregister(Period period) {
        if (target.deregister(period.orUntil(() -> !isShuttingDown(presence.get()))) && isRegistered) {
            undoneAt = OptionalLong.of(period.nanoTime());
            isRegistered = false;
        }
    }
}
