package io.github.rollcall.etcdcluster.upkeep;

import io.github.rollcall.etcdcluster.upkeep.LocalMember.Serving;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Removes dead members, reacts to this instance's lifecycle notices, and reports progress to the lifecycle hooks. One thread calls
 * {@link #step}, so this node makes one membership change at a time.
 */
@NullMarked
final class MembershipLoop {
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration LEAVE_RETRY = Duration.ofSeconds(2);
    private static final Duration REMOVAL_INTERVAL = Duration.ofSeconds(15);

    private sealed interface Phase {}

    /** The member stays. The presence is the last one that was acted on. */
    private record Staying(Presence handled) implements Phase {}

    private record Leaving(TerminationPlan departure) implements Phase {}

    private record Released() implements Phase {}

    private final MemberCare care;
    private final LocalMember local;
    private final Coordination coordination;
    private final Lifecycle lifecycle;
    private final Duration leaveTimeout;
    private final Timeline time;
    private final Log log = Log.of("leave");
    private Phase phase = new Staying(Presence.PRESENT);
    private long nextRemoval;

    MembershipLoop(
            MemberCare care,
            LocalMember local,
            Coordination coordination,
            Lifecycle lifecycle,
            Duration leaveTimeout,
            Timeline time) {
        this.care = care;
        this.local = local;
        this.coordination = coordination;
        this.lifecycle = lifecycle;
        this.leaveTimeout = leaveTimeout;
        this.time = time;
        this.nextRemoval = time.nanoTime();
    }

    /** Does the work that is due, and returns the time until the next step. */
    Duration step() {
        Presence presence = lifecycle.presence();
        phase = presence instanceof Presence.Absent notice && notice.isPermanent() ? depart(notice) : stay(presence);
        if (phase instanceof Released) {
            lifecycle.report(Progress.OUT);
            return TICK;
        }
        if (!coordination.isCoordinator()) {
            care.standBy();
        } else if (time.nanoTime() - nextRemoval >= 0) {
            care.removeGoneMembers();
            nextRemoval = time.nanoTime() + REMOVAL_INTERVAL.toNanos();
        }
        return phase instanceof Leaving ? LEAVE_RETRY : TICK;
    }

    /** Returns true unless this instance is being terminated. */
    boolean isStaying() {
        return !(lifecycle.presence() instanceof Presence.Absent notice && notice.isPermanent());
    }

    private Phase depart(Presence.Absent notice) {
        if (phase instanceof Released) {
            return phase;
        }
        lifecycle.report(Progress.IN_TRANSITION);
        TerminationPlan departure =
                phase instanceof Leaving leaving ? leaving.departure() : new TerminationPlan(care, leaveTimeout, time);
        return departure.step(Optional.ofNullable(notice.deadline())) ? new Released() : new Leaving(departure);
    }

    /** A removed member cannot return with its data, so a notice that can pass causes only a backup. */
    private Phase stay(Presence presence) {
        lifecycle.report(local.health() instanceof Serving ? Progress.IN_SERVICE : Progress.IN_TRANSITION);
        Phase next = new Staying(presence);
        if (presence instanceof Presence.Absent notice && !next.equals(phase)) {
            log.info("the member stays in the cluster, because the instance can return", "reason", notice.reason());
            care.backUp();
        }
        return next;
    }
}
