package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.elbpresence.targets.Failure.Contact;
import io.github.rollcall.elbpresence.targets.OwnCordons;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.StartupPatience;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Registers the instance with one target and keeps it registered for one period. One thread may act.
 *
 * <p>AWS shows a deregistration a few seconds late. If the instance is already registered at the start, elb-presence checks
 * again after 10 seconds, and only then is it ready. {@link DepartureReversal} covers reads that are older than that.
 *
 * <p>A registration that AWS accepts but never shows is repeated even without {@code --reassert}. The instance is not
 * registered again while another client drains it.
 *
 * <p>A cordon suspends the registration. When it no longer covers the member, the registration starts again, also without
 * {@code --reassert}, because a script restores only the members that it has removed.
 *
 * <p>Two processes can run at once. The first that stops deregisters the instance, and the other registers it again only with
 * {@code --reassert}. A process that starts during that drain registers the instance, and the stopping process leaves it
 * registered.
 */
@NullMarked
public final class TargetRegistration implements Activity {
    /** The health is polled this rarely if the IAM policy allows registering but not reading the health. */
    private static final Duration DENIED_POLL = Duration.ofMinutes(5);

    private static final Duration UNUSED_POLL = Duration.ofSeconds(30);

    /** After a removal by another client, the cordons are read for this long, because the tags can lag behind the health. */
    private static final Duration CORDON_LOOKOUT = Duration.ofSeconds(40);

    /** What is known about the registration. */
    private enum Stage {
        /** Nothing indicates that the instance is registered. */
        UNREGISTERED,
        /** This process has left the target, so a health that still reads as registered is out of date. */
        RETURNING,
        /** AWS shows the instance as registered, but the first health can predate a deregistration. */
        UNCERTAIN,
        /** AWS has accepted a registration. */
        ACCEPTED,
        /** AWS has shown the instance as registered. From now on only {@code --reassert} registers it again. */
        SEEN
    }

    private final Target target;
    private final TimingOptions timing;
    private final Period period;
    private final OutageLog outage;
    private final Polling polling;
    private final DepartureReversal reversal;
    private final long startedAt;

    /** This is true if a deregistration preceded this period, so that an early health can predate it. */
    private boolean followsDeparture;

    private long lastRegisteredAt;
    private @Nullable State lastState;

    /** This is when a removal by another client was first seen. */
    private OptionalLong removedAt = OptionalLong.empty();

    private volatile Optional<Cordon> cordon = Optional.empty();
    private volatile Stage stage;
    private volatile @Nullable Failure failure;

    /** This is true while the reads fail, so that the last known health may be out of date. */
    private volatile boolean isHealthOutdated;

    public TargetRegistration(Target target, TimingOptions timing, Period period) {
        this.target = target;
        this.timing = timing;
        this.period = period;
        this.outage = new OutageLog(target.log());
        this.polling = Polling.ofReads(target::random);
        this.reversal = new DepartureReversal(target, period);
        this.startedAt = period.nanoTime();
        this.lastRegisteredAt = startedAt;
        this.followsDeparture = target.contact() != Contact.NEVER_REGISTERED;
        this.stage = followsDeparture ? Stage.RETURNING : Stage.UNREGISTERED;
    }

    /**
     * Keeps the instance registered until the period is over.
     *
     * @param idlePoll the longest pause between two health requests
     * @param afterRound is called whenever the state may have changed
     */
    public void keepRegistered(Duration idlePoll, Runnable afterRound) {
        keepRegistered(idlePoll, TimingOptions.NEVER, () -> {
            afterRound.run();
            return false;
        });
    }

    /** Registers and waits until the instance is in service or never will be. A listener may be created later. */
    void keepUntilInService(Duration within) {
        keepRegistered(
                within,
                within,
                () -> cordon.isPresent() || (isSettled() && target.health().state() != State.UNUSED));
    }

    private void keepRegistered(Duration idlePoll, Duration within, BooleanSupplier isDone) {
        Duration idle = min(timing.reassertInterval, idlePoll);
        while (!period.isOver()) {
            Duration pause = round(idle);
            Duration left = within.minus(period.since(startedAt));
            if (isDone.getAsBoolean() || period.isOver() || left.isNegative() || left.isZero()) {
                return;
            }
            period.sleep(min(pause, left));
        }
    }

    /** Checks the health, registers if that is due, and returns the time until the next round. */
    private Duration round(Duration idle) {
        if (target.cordon().isPresent() && target.refreshCordon(period).isPresent()) {
            refreshHealthUnderCordon(idle);
            return stayOut();
        }
        resumeAfterCordon();
        try {
            if (polling.call(() -> isDue() && register())) {
                polling.call(this::refreshHealth);
            }
            if (isShownAsRegistered() && reversal.isDue()) {
                polling.call(reversal::send);
            }
            if (isNewlyRemoved()) {
                target.refreshCordon(period);
            }
        } catch (RollcallException e) {
            return period.isOver() ? Duration.ZERO : failed(e);
        }
        if (period.isOver()) {
            return Duration.ZERO;
        }
        outage.recovered();
        if (target.cordon().isPresent()) {
            return stayOut();
        }
        failure = null;
        MemberHealth health = target.health();
        logChange(health);
        boolean isRechecked = stage == Stage.UNCERTAIN || hasReturnedWithin(TrafficRule.VISIBLE_WITHIN);
        Duration settled = isRechecked ? min(idle, TrafficRule.VISIBLE_WITHIN) : idle;
        Duration poll = polling.nextPause();
        Duration pause = switch (health.state()) {
            case IN_SERVICE -> settled;
            case UNUSED -> min(settled, UNUSED_POLL);
            case ABSENT -> stage == Stage.SEEN ? min(idle, UNUSED_POLL) : poll;
            case INITIAL, OUT_OF_SERVICE, DRAINING, UNKNOWN -> poll;
        };
        return isShownAsRegistered() ? min(pause, reversal.dueIn().orElse(pause)) : pause;
    }

    /** Records the target's cordon, and returns the time until the next round. */
    private Duration stayOut() {
        Optional<String> reason = target.cordon().map(Cordon::describe);
        if (!reason.equals(cordon.map(Cordon::describe))) {
            target.log().info("not registering: the instance is " + reason.orElseThrow());
            target.addToHistory("keep out", reason.orElseThrow());
        }
        cordon = target.cordon();
        failure = null;
        return OwnCordons.POLL;
    }

    /** Follows the end of a drain, and keeps the status page current. Nothing depends on this health, so a failure is harmless. */
    private void refreshHealthUnderCordon(Duration idle) {
        MemberHealth last = target.health();
        boolean isListed = last.isRegistered() || last.state() == State.DRAINING;
        boolean isOld =
                Duration.between(target.lastSeen(), period.timeline().instant()).compareTo(idle) >= 0;
        if (period.isOver() || !(isListed || isOld)) {
            return;
        }
        try {
            logChange(SingleAttempt.of(target::refreshHealth));
        } catch (RollcallException e) {
            target.log().debug("cannot read the health: " + e.getMessage());
        }
    }

    private void resumeAfterCordon() {
        if (cordon.isPresent()) {
            target.log().info("the cordon has ended");
            stage = stage == Stage.RETURNING ? stage : Stage.UNREGISTERED;
            polling.restart();
            cordon = Optional.empty();
        }
    }

    /** Returns true shortly after another client has removed the instance, which a cordon may explain. */
    private boolean isNewlyRemoved() {
        State state = target.health().state();
        boolean isRemoved = stage == Stage.SEEN && (state == State.DRAINING || state == State.ABSENT);
        removedAt = isRemoved ? OptionalLong.of(removedAt.orElseGet(period::nanoTime)) : OptionalLong.empty();
        return isRemoved && period.since(removedAt.getAsLong()).compareTo(CORDON_LOOKOUT) < 0;
    }

    /** Returns true if the instance must be registered now. A removal by another client waits for {@code --reassert}. */
    private boolean isDue() {
        if (stage == Stage.RETURNING) {
            return true;
        }
        MemberHealth health;
        try {
            health = refreshHealth();
        } catch (RollcallException e) {
            isHealthOutdated = true;
            // The original tool's IAM policy allows registering but not reading the health.
            boolean needsNoRead = AwsErrors.isDenied(e) || (target.mayHaveLeft() && !AwsErrors.isThrottling(e));
            if (target.exists() && needsNoRead && !isAccepted()) {
                return true;
            }
            throw e;
        }
        if (!isAccepted()) {
            return !health.isRegistered();
        }
        // AWS ignores the registration of an address until its drain is over, so it is repeated right afterwards.
        boolean hasJustDrained = lastState == State.DRAINING && stage == Stage.ACCEPTED;
        Duration wait = stage == Stage.SEEN ? timing.reassertInterval : UNUSED_POLL;
        return health.state() == State.ABSENT
                && (hasJustDrained || period.since(lastRegisteredAt).compareTo(wait) >= 0);
    }

    private MemberHealth refreshHealth() {
        MemberHealth health = target.refreshHealth();
        isHealthOutdated = false;
        // After a soft drain, a new process can start before every read shows the deregistration.
        followsDeparture |= !isAccepted() && health.state() == State.DRAINING;
        // A read that shows an address as absent can predate its last registration, and so hide a drain that voids the
        // next one.
        followsDeparture |=
                target.mayHaveLeft() && IpAddress.canonical(health.member().id()) != null;
        if (health.isRegistered()) {
            boolean isEarly = period.since(startedAt).compareTo(TrafficRule.VISIBLE_WITHIN) < 0;
            stage = isEarly && !isAccepted() ? Stage.UNCERTAIN : Stage.SEEN;
            lastRegisteredAt = period.nanoTime();
        } else if (stage == Stage.SEEN && hasReturnedWithin(TrafficRule.VISIBLE_WITHIN.multipliedBy(3))) {
            // The earlier health predated the preceding deregistration, which has only now become visible.
            stage = Stage.ACCEPTED;
        }
        return health;
    }

    private boolean hasReturnedWithin(Duration time) {
        return followsDeparture && period.since(startedAt).compareTo(time) < 0;
    }

    private boolean register() {
        if (isAccepted() && target.refreshCordon(period).isEmpty() && !period.isOver()) {
            String why = stage == Stage.SEEN ? "was removed by another client" : "registration not visible yet";
            target.log().warn(why + "; registering again", "member", target.member());
        }
        if (!target.register(period)) {
            return false;
        }
        stage = stage == Stage.SEEN ? stage : Stage.ACCEPTED;
        lastRegisteredAt = period.nanoTime();
        return true;
    }

    /** Records and logs a failure, and returns the time until the next round. */
    private Duration failed(RollcallException error) {
        StartupPatience patience = timing.startupPatience;
        Duration sinceStart = period.since(startedAt);
        Failure previous = failure;
        Failure.Kind kind = Failure.classify(error, target.contact(), previous, patience, sinceStart);
        boolean isStarting = patience.covers(error, AwsErrors.isNotFound(error), sinceStart);
        if (isStarting) {
            outage.failed(error, patience.outlook());
        } else {
            outage.failed(error);
        }
        if (kind == Failure.Kind.PERMANENT && previous != null && previous.kind() == Failure.Kind.REFUSED) {
            target.log().error(String.valueOf(error.getMessage()));
        }
        boolean isUnreadable = kind == Failure.Kind.RETRIED && !isStarting && AwsErrors.isDenied(error);
        Duration pause = isUnreadable ? DENIED_POLL : polling.nextPause();
        failure = new Failure(error, kind, period.timeline().instant().plus(pause));
        return pause;
    }

    private void logChange(MemberHealth health) {
        if (health.state() == lastState) {
            return;
        }
        lastState = health.state();
        String description = health.description().isEmpty() ? null : health.description();
        if (health.state() == State.UNUSED) {
            target.log()
                    .warn(
                            "registered but will not receive traffic",
                            "state",
                            health.word(),
                            "description",
                            description);
        } else {
            Duration after = health.state() == State.IN_SERVICE ? period.since(startedAt) : null;
            target.log().info("health", "state", health.word(), "description", description, "after", after);
        }
        target.addToHistory("health of", health.words());
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public @Nullable Failure failure() {
        return failure;
    }

    @Override
    public Optional<Cordon> cordon() {
        return cordon;
    }

    /** Returns true if the instance is in service and that health does not predate a deregistration. */
    public boolean isConfirmedInService() {
        return cordon.isEmpty() && isConfirmed() && target.isInService();
    }

    /** Returns true if the instance is in service, or is registered while its health cannot be read. */
    public boolean mayBeInService() {
        return target.isInService() || (isAccepted() && failure != null);
    }

    /** Returns true if no further change is expected: the instance is in service, unused or cordoned, or cannot be registered. */
    boolean isSettled() {
        return hasFailedPermanently()
                || cordon.isPresent()
                || isConfirmedInService()
                || (isConfirmed() && target.health().state() == State.UNUSED);
    }

    /** Returns true if only AWS delays readiness. That excludes a failed health check, a refusal and a removal by another client. */
    boolean isWaitingForAws() {
        Failure current = failure;
        if (current != null && !current.why().isTransient()) {
            return false;
        }
        return switch (target.health().state()) {
            case INITIAL, IN_SERVICE, UNUSED, UNKNOWN -> !isSettled();
            case ABSENT, DRAINING -> stage != Stage.SEEN;
            case OUT_OF_SERVICE -> isHealthOutdated;
        };
    }

    /** Returns true if the target is missing or refuses the calls, and the instance was never registered with it. */
    boolean isRefused() {
        Failure current = failure;
        return current != null && current.kind() != Failure.Kind.RETRIED;
    }

    boolean hasFailedPermanently() {
        Failure current = failure;
        return current != null && current.kind() == Failure.Kind.PERMANENT;
    }

    /** A deregistration that has failed is no reason to distrust the health, although it is still reversed. */
    private boolean isConfirmed() {
        return stage == Stage.SEEN && !(reversal.isDue() && target.hasLeft());
    }

    private boolean isShownAsRegistered() {
        return stage == Stage.UNCERTAIN || stage == Stage.SEEN;
    }

    private boolean isAccepted() {
        return stage == Stage.ACCEPTED || stage == Stage.SEEN;
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
