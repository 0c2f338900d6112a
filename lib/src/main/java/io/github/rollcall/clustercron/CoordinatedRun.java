package io.github.rollcall.clustercron;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * One run of a job that uses etcd. It checks the pause, takes the lock and the slot, runs the command and records the result.
 * Not thread-safe.
 */
@NullMarked
final class CoordinatedRun {
    /** What a node waits for before it takes the job. The master waits for nothing. */
    record Turn(Instant opensAt, BooleanSupplier isEligible) {
        static final Turn NOW = new Turn(Instant.EPOCH, () -> true);
    }

    /** Whether etcd lets this node use the job's keys beside its slots. */
    private enum Access {
        ALLOWED,
        SLOTS_ONLY
    }

    private final EtcdConnection etcd;
    private final CronOptions options;
    private final RunIdentity identity;
    private final Optional<SlotClaim> claim;
    private final Optional<OverlapLock> lock;
    private final Shutdown shutdown;
    private final Log log = Log.of("clustercron");
    private Access access = Access.ALLOWED;

    CoordinatedRun(
            EtcdConnection etcd, CronOptions options, Optional<CronSlot> slot, String instance, Shutdown shutdown) {
        this.etcd = etcd;
        this.options = options;
        this.shutdown = shutdown;
        identity = RunIdentity.create(options.job(), instance);
        claim = slot.map(s -> new SlotClaim(etcd, s, instance, shutdown));
        lock = options.noOverlap ? Optional.of(new OverlapLock(etcd, identity, HeldKey.TTL)) : Optional.empty();
    }

    /**
     * Runs the command if etcd allows it.
     *
     * @param command runs the command, and is given the check to make before each retry
     * @return empty if the run was skipped
     * @throws RollcallException if etcd fails before the command starts; it is never thrown afterwards
     */
    Optional<RunResult> run(Turn turn, Function<BooleanSupplier, RunResult> command) {
        boolean isAdmitted = false;
        try {
            isAdmitted = admit(turn);
        } finally {
            if (!isAdmitted) {
                release(EtcdRetry.despiteSignals());
            }
        }
        if (!isAdmitted) {
            return Optional.empty();
        }
        Optional<RunRecorder> recorder = access == Access.ALLOWED
                ? Optional.of(
                        new RunRecorder(etcd, identity, options.expectEvery, options.historyRetention(), HeldKey.TTL))
                : Optional.empty();
        recorder.ifPresent(RunRecorder::recordStart);
        Supplier<RunResult> attempts = () -> command.apply(this::mayRetry);
        RunResult result = claim.map(c -> c.run(attempts)).orElseGet(attempts);

        // These steps share one deadline, so an outage delays the exit only once.
        EtcdRetry retry = EtcdRetry.despiteSignals();
        release(retry);
        claim.ifPresent(c -> c.recordEnd(result, retry));
        recorder.ifPresent(r -> r.recordEnd(result, retry));
        return Optional.of(result);
    }

    /** The lock is taken before the slot, so a run that is skipped because of an earlier run leaves the slot free. */
    private boolean admit(Turn turn) {
        boolean standsBy = turn.opensAt().isAfter(Instant.now());
        if (standsBy && isPausedAsFarAsKnown()) {
            return false;
        }
        return claim.map(c -> c.isFreeUntil(turn.opensAt())).orElse(true)
                && turn.isEligible().getAsBoolean()
                && !isPaused(retry())
                && lock.map(l -> l.acquire(retry())).orElse(true)
                && claim.map(SlotClaim::claim).orElse(true)
                && holdsLock()
                && !shutdown.isRequested();
    }

    private boolean holdsLock() {
        return lock.map(l -> l.isHeld(retry())).orElse(true);
    }

    /** A retry needs the lock if there is one. Otherwise an etcd outage does not prevent it. */
    private boolean mayRetry() {
        try {
            return !isPausedAsFarAsKnown() && holdsLock();
        } catch (RollcallException e) {
            log.error("not retried: the lock cannot be confirmed: " + e.getMessage());
            return false;
        }
    }

    /** Returns false if etcd does not respond after a brief retry. */
    private boolean isPausedAsFarAsKnown() {
        try {
            return isPaused(EtcdRetry.within(Duration.ofSeconds(1), shutdown));
        } catch (RollcallException e) {
            log.debug("could not check whether the job is paused: " + e.getMessage());
            return false;
        }
    }

    private boolean isPaused(EtcdRetry retry) {
        if (access == Access.SLOTS_ONLY) {
            return false;
        }
        Optional<EtcdEntry> pause;
        try {
            pause = retry.get(() -> etcd.get(JobKeys.of(identity.job()).paused()));
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.REFUSED || claim.isEmpty()) {
                throw e;
            }
            // An etcd role that was written for version 0.2.0 may allow only the slots of one job.
            log.warn("history and pause are not available; allow the etcd user to read and write /clustercron/: "
                    + e.getMessage());
            access = Access.SLOTS_ONLY;
            return false;
        }
        pause.ifPresent(entry -> log.info("not run: the job is paused", "job", identity.job()));
        return pause.isPresent();
    }

    private void release(EtcdRetry retry) {
        claim.ifPresent(c -> c.releaseIfUnused(retry));
        lock.ifPresent(l -> l.release(retry));
    }

    private EtcdRetry retry() {
        return EtcdRetry.within(EtcdRetry.USUAL, shutdown);
    }
}
