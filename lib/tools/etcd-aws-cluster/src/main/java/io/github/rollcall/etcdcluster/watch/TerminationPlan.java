package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep.Quorum;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when an instance that is being terminated may go. Normally its member leaves and the instance goes immediately. A member
 * that cannot leave is backed up, waits for replacements, and is backed up again at the end. It does not wait if the quorum is lost
 * for good and the store has its data. One thread calls {@link #step}.
 */
@NullMarked
final class TerminationPlan {
    /** The final backup starts this long before a Spot interruption. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(45);

    /** In a group that is scaled to zero, this is how long members may take to leave one after another. */
    private static final Duration ORDERLY_SHUTDOWN = Duration.ofMinutes(1);

    /** The final backup is given up after etcd has failed to respond this many times. */
    private static final int CHECKS_UNTIL_DOWN = 5;

    private static final Duration QUORUM_CHECK_INTERVAL = Duration.ofSeconds(15);

    /** One check without a quorum is normal while a second member joins. */
    private static final int CHECKS_UNTIL_ADVICE = 2;

    /** The result of an attempt to leave. */
    enum Attempt {
        /** The member has left, or there is no member on this instance. */
        LEFT,
        /** Another member is leaving. */
        QUEUED,
        /** This is the only voting member. */
        LAST_MEMBER,
        /** The remaining members would have no quorum, or a request failed. */
        FAILED
    }

    /** The result of an attempt to take a final backup. */
    enum Saved {
        /** The store has a verified backup with the member's data. */
        DONE,
        /** A retry would not help, but no usable backup is confirmed: no store is configured, or the member may be corrupt. */
        UNVERIFIED,
        /** The local etcd does not respond, and its database file is missing or damaged. */
        ETCD_DOWN,
        /** The backup failed and can be retried. */
        FAILED;

        boolean isFinished() {
            return this == DONE || this == UNVERIFIED;
        }
    }

    /** What happens to the instance after a step. */
    enum Result {
        /** The termination hook is held. */
        HOLD,
        /** The instance may be terminated, although its member has not left. */
        RELEASE,
        /** The member has left. */
        LEFT
    }

    /** The actions of a departure. None of them throws an exception for a failed request. */
    interface Actions {
        Attempt leave();

        /** Takes a backup before the termination, which may use all free disk space. */
        Saved backUp();

        /** Returns true only if Auto Scaling confirms a desired capacity of zero. */
        boolean isScaledToZero();

        /** Returns {@link Quorum#LOST} only if EC2 confirms it. */
        Quorum quorum();
    }

    private final Actions actions;
    private final InstantSource clock;
    private final Instant start;
    private final Duration timeout;
    private final Log log = Log.of("leave");
    private Saved firstBackup = Saved.FAILED;
    private boolean isAnnounced;
    private int failedChecks;
    private Instant nextQuorumCheck;
    private int checksWithoutQuorum;

    TerminationPlan(Actions actions, Duration timeout, InstantSource clock) {
        this.actions = actions;
        this.timeout = timeout;
        this.clock = clock;
        this.start = clock.instant();
        this.nextQuorumCheck = start;
    }

    /**
     * Makes one attempt.
     *
     * @param deadline when EC2 will terminate the instance regardless of hooks
     */
    Result step(Optional<Instant> deadline) {
        Attempt attempt = actions.leave();
        if (attempt == Attempt.LEFT) {
            return Result.LEFT;
        }
        Instant now = clock.instant();
        boolean isTimedOut = !now.isBefore(start.plus(timeout));
        boolean isUrgent = deadline.filter(time -> !now.isBefore(time.minus(DEADLINE_MARGIN)))
                .isPresent();
        boolean isWaitingPointless = (attempt == Attempt.LAST_MEMBER || !now.isBefore(start.plus(ORDERLY_SHUTDOWN)))
                && actions.isScaledToZero();
        if (isTimedOut || isUrgent || isWaitingPointless) {
            Saved saved = actions.backUp();
            // One failed request does not prove that etcd is down, and this backup is the last chance to save the data.
            boolean isInDoubt = saved == Saved.ETCD_DOWN && ++failedChecks < CHECKS_UNTIL_DOWN;
            return isInDoubt && !isTimedOut ? Result.HOLD : finish(saved, now);
        }
        if (attempt == Attempt.LAST_MEMBER && !isAnnounced) {
            isAnnounced = true;
            log.info("this is the last member; waiting up to " + Durations.format(timeout)
                    + " for a replacement to join");
        }
        if (attempt != Attempt.QUEUED && !firstBackup.isFinished()) {
            firstBackup = actions.backUp();
        }
        return attempt == Attempt.FAILED && !now.isBefore(nextQuorumCheck) ? checkQuorum(now) : Result.HOLD;
    }

    private Result checkQuorum(Instant now) {
        nextQuorumCheck = now.plus(QUORUM_CHECK_INTERVAL);
        Quorum quorum = actions.quorum();
        // The first backup may be from a time when the cluster still accepted writes.
        if (quorum == Quorum.LOST && firstBackup == Saved.DONE && actions.backUp() == Saved.DONE) {
            log.warn(
                    "releasing the instance, because the instances of all other members are terminated and no replacement can"
                            + " join without a quorum. The store has this member's data, which --restore latest restores");
            return Result.RELEASE;
        }
        checksWithoutQuorum = quorum == Quorum.PRESENT ? 0 : checksWithoutQuorum + 1;
        if (checksWithoutQuorum == CHECKS_UNTIL_ADVICE) {
            log.warn(
                    "the cluster has no quorum, and this instance may have the last copy of its data; holding the termination until "
                            + start.plus(timeout).truncatedTo(ChronoUnit.SECONDS)
                            + ". Start the members that are only stopped. If a majority"
                            + " is permanently gone, follow " + Runbooks.LOST_QUORUM + " before that time");
        }
        return Result.HOLD;
    }

    private Result finish(Saved saved, Instant now) {
        if (saved == Saved.FAILED && now.isBefore(start.plus(timeout))) {
            return Result.HOLD;
        }
        if (saved.isFinished()) {
            log.info("releasing the instance without removing its member; it still leaves if that becomes possible");
        } else {
            log.error("releasing the instance without a final backup: "
                    + (saved == Saved.FAILED
                            ? "--leave-timeout has expired"
                            : "the local etcd does not respond, and it has no usable database file"));
        }
        return Result.RELEASE;
    }
}
