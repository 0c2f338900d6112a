package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcdcluster.watch.LocalMember.Health;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Removes dead members, reacts to this instance's lifecycle notices, and reports progress to the lifecycle hooks. One thread calls
 * {@link #step}, so this node makes one membership change at a time.
 */
@NullMarked
public final class MembershipLoop {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration LEAVE_RETRY = Duration.ofSeconds(2);
    private static final Duration BACKUP_RETRY = Duration.ofMinutes(1);
    private static final Duration REMOVAL_INTERVAL = Duration.ofSeconds(15);
    private static final Staying NO_NOTICE = new Staying(Presence.PRESENT, OptionalLong.empty());

    /** The membership changes and backups. None of them throws an exception for a failed request. */
    public interface Actions extends TerminationPlan.Actions {
        /** Takes a backup of a member that keeps running, and therefore leaves a reserve on its disk. */
        TerminationPlan.Saved backUpAndStay();

        /** Removes the members whose instances are gone. */
        void removeGoneMembers();

        /** Records that removing members is another node's responsibility. */
        void standBy();
    }

    private sealed interface Phase {}

    /** The member stays. The presence is the last one that was acted on. A failed backup is retried at {@code retryAt}. */
    private record Staying(Presence handled, OptionalLong retryAt) implements Phase {}

    /** The termination hook is held. */
    private record Leaving(TerminationPlan plan) implements Phase {}

    /** The hook is released, but the member is still listed. It keeps trying to leave, because a replacement can still join. */
    private record Released() implements Phase {}

    /** The cluster did not list this node. If the local etcd responds again, the node has joined since, and leaves again. */
    private record Left() implements Phase {}

    private final Actions care;
    private final Supplier<Health> health;
    private final BooleanSupplier isCoordinator;
    private final Supplier<Presence> notices;
    private final Consumer<Progress> hooks;
    private final Duration leaveTimeout;
    private final Timeline time;
    private final Log log = Log.of("leave");
    private Phase phase = NO_NOTICE;
    private long nextRemoval;

    public MembershipLoop(
            Actions care,
            Supplier<Health> health,
            BooleanSupplier isCoordinator,
            Supplier<Presence> notices,
            Consumer<Progress> hooks,
            Duration leaveTimeout,
            Timeline time) {
        this.care = care;
        this.health = health;
        this.isCoordinator = isCoordinator;
        this.notices = notices;
        this.hooks = hooks;
        this.leaveTimeout = leaveTimeout;
        this.time = time;
        this.nextRemoval = time.nanoTime();
    }

    /** Does the work that is due, and returns the time until the next step. */
    public Duration step() {
        Presence presence = notices.get();
        phase = presence instanceof Presence.Absent notice && notice.isPermanent() ? depart(notice) : stay(presence);
        Duration pause = switch (phase) {
            case Staying _ -> TICK;
            case Leaving _ -> LEAVE_RETRY;
            case Released _, Left _ -> {
                hooks.accept(Progress.OUT);
                yield LEAVE_RETRY;
            }
        };
        if (phase instanceof Left || !isCoordinator.getAsBoolean()) {
            care.standBy();
        } else if (time.nanoTime() - nextRemoval >= 0) {
            care.removeGoneMembers();
            nextRemoval = time.nanoTime() + REMOVAL_INTERVAL.toNanos();
        }
        return pause;
    }

    /** Returns true unless this instance is being terminated. */
    boolean isStaying() {
        return !(notices.get() instanceof Presence.Absent notice && notice.isPermanent());
    }

    private Phase depart(Presence.Absent notice) {
        return switch (phase) {
            case Staying _ -> follow(new TerminationPlan(care, leaveTimeout, time), notice);
            case Leaving(TerminationPlan plan) -> follow(plan, notice);
            case Left left when health.get() instanceof LocalMember.Down -> left;
            case Released _, Left _ -> care.leave() == TerminationPlan.Attempt.LEFT ? new Left() : new Released();
        };
    }

    private Phase follow(TerminationPlan plan, Presence.Absent notice) {
        hooks.accept(Progress.IN_TRANSITION);
        return switch (plan.step(Optional.ofNullable(notice.deadline()))) {
            case HOLD -> new Leaving(plan);
            case RELEASE -> new Released();
            case LEFT -> new Left();
        };
    }

    /** A removed member cannot return with its data, so a notice that can pass causes only a backup. */
    private Phase stay(Presence presence) {
        hooks.accept(health.get() instanceof Serving ? Progress.IN_SERVICE : Progress.IN_TRANSITION);
        Staying before = phase instanceof Staying staying ? staying : NO_NOTICE;
        if (presence instanceof Presence.Absent notice && !notice.equals(before.handled())) {
            log.info("the member stays in the cluster, because the instance can return", "reason", notice.reason());
            return new Staying(presence, backUp());
        }
        boolean isRetryDue = before.retryAt().stream().anyMatch(due -> time.nanoTime() - due >= 0);
        return new Staying(presence, isRetryDue ? backUp() : before.retryAt());
    }

    /** Takes a backup, and returns the time of the next attempt if it failed. */
    private OptionalLong backUp() {
        return care.backUpAndStay() == TerminationPlan.Saved.FAILED
                ? OptionalLong.of(time.nanoTime() + BACKUP_RETRY.toNanos())
                : OptionalLong.empty();
    }
}
