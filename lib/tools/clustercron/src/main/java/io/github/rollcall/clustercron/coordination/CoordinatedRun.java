package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.SlotRun;
import io.github.rollcall.clustercron.history.Trigger;
import io.github.rollcall.clustercron.slot.RetryWindow;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotShift;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * One run of a job that uses a store. It checks the pause, takes the lock and the slot, runs the command and records the result.
 * Not thread-safe.
 *
 * <p>If taking the lock and the slot takes more than 3 seconds, the node checks the pause again.
 *
 * <p>A standby stops watching a claim if the store shows that the command has run. etcd shows that in the claim, and S3 in the
 * history. If another run holds the lock of {@code --no-overlap}, the node tries once more after 2 seconds.
 *
 * <p>A standby takes no slot while an earlier run is going. The master may have skipped the slot for that reason, because {@code
 * flock} or a timer does not start a job twice on one node. The exception is a slot that the master has handed over.
 *
 * <p>A standby polls the slot every 2 seconds. A claim is not final, because a node releases it if the command does not start.
 * A node with {@code --grace} that finds a claim therefore watches it for 10 seconds, but not beyond the end of the slot. A
 * release after these 10 seconds is missed.
 */
@NullMarked
public final class CoordinatedRun {
    private static final Duration PAUSE_CHECK_VALID_FOR = Duration.ofSeconds(3);

    /** The part that a node has in a slot. */
    public enum Role {
        MASTER,
        /** The master of a job with a grace period. It takes over from another run that claims the slot and then releases it. */
        MASTER_WITH_GRACE,
        STANDBY
    }

    /** What a node waits for before it takes the job. The master waits for nothing. */
    public record Turn(Instant opensAt, BooleanSupplier isEligible, Role role) {
        /** The turn of the master without a grace period. */
        public static final Turn NOW = new Turn(Instant.EPOCH, () -> true, Role.MASTER);

        /** Returns the turn of the master with a grace period. */
        public static Turn nowWithGrace(BooleanSupplier isEligible) {
            return new Turn(Instant.EPOCH, isEligible, Role.MASTER_WITH_GRACE);
        }

        /** Creates the turn of a standby. */
        public Turn(Instant opensAt, BooleanSupplier isEligible) {
            this(opensAt, isEligible, Role.STANDBY);
        }
    }

    /** The result of one attempt to take the lock and the slot. */
    private enum Attempt {
        TAKEN,
        SLOT_IS_HELD,
        EARLIER_RUN,
        NOT_ALLOWED
    }

    private final JobStore store;
    private final JobPlan plan;
    private final RunIdentity identity;
    private final Optional<JobStore.Lock> lock;
    private final RetryWindow window;
    private final Shutdown shutdown;
    private final Timeline timeline;
    private final Log log = Log.of("clustercron");
    private Optional<SlotClaim> claim;
    private long pauseCheckedAt;
    private boolean hasHandedOver;
    private Skip skip = Skip.SLOT_IS_TAKEN;
    private Optional<RunReporter> reporter = Optional.empty();

    public CoordinatedRun(JobStore store, JobPlan plan, String instance, Shutdown shutdown, Timeline timeline) {
        this(store, plan, instance, RetryWindow.closed(shutdown), shutdown, timeline);
    }

    /** Creates a run that retries the requests for its pause, lock and slot at least until the window ends. */
    public CoordinatedRun(
            JobStore store, JobPlan plan, String instance, RetryWindow window, Shutdown shutdown, Timeline timeline) {
        this.window = window;
        this.timeline = timeline;
        this.store = store;
        this.plan = plan;
        this.shutdown = shutdown;
        RunIdentity run = RunIdentity.create(plan.job(), instance);
        identity = run;
        claim = plan.slot().map(this::claimTo);
        lock = plan.isExclusive() ? Optional.of(store.lock(run)) : Optional.empty();
    }

    private SlotClaim claimTo(Slot slot) {
        return new SlotClaim(store, slot, identity, window, shutdown, timeline);
    }

    /** Returns the slot of the run. After {@link #run} has admitted the run, that can be the slot after the planned one. */
    public Optional<Slot> slot() {
        return claim.map(SlotClaim::slot);
    }

    /**
     * Runs the command if the store allows it.
     *
     * @param command runs the command, and is given the check to make before each retry
     * @return empty if the run was skipped
     * @throws RollcallException if the store fails before the command starts; it is never thrown afterwards
     */
    public Optional<RunResult> run(Turn turn, Function<BooleanSupplier, RunResult> command) {
        boolean isAdmitted = false;
        try {
            isAdmitted = admit(turn);
        } finally {
            if (!isAdmitted) {
                release(despiteSignals());
            }
        }
        if (!isAdmitted) {
            return Optional.empty();
        }
        reporter.ifPresent(RunReporter::started);
        Supplier<RunResult> attempts = () -> command.apply(this::mayRetry);
        RunResult result = claim.map(c -> c.run(attempts)).orElseGet(attempts);

        // These steps share one deadline, so an outage delays the exit only once.
        Retry retry = despiteSignals();
        if (result.hasStarted()) {
            release(retry);
            claim.ifPresent(c -> runOrWarn(retry, "could not record the end of the run", () -> c.recordEnd(result)));
            reporter.ifPresent(r -> r.ended(result, retry));
        } else {
            // A standby that finds the slot free must not take this run for an earlier run that is still going.
            reporter.ifPresent(r -> r.ended(result, retry));
            release(retry);
        }
        reporter.ifPresent(RunReporter::cleanUp);
        return Optional.of(result);
    }

    /** Returns why {@link #run} has skipped the job, unless a signal was the reason. */
    public Skip skip() {
        return skip;
    }

    /**
     * Tells the standbys that the master was started, and would have run the job beside an earlier run. With {@code --no-overlap} it would
     * not, so nothing is written.
     */
    public void handOver() {
        hasHandedOver = lock.isEmpty();
        if (hasHandedOver) {
            JobStore.Claim handover = store.handover(slot().orElseThrow(), identity);
            try {
                var _ = retry().get(handover::take);
            } catch (RollcallException e) {
                // This matters only during an earlier run, and the caller warns if the slot stays unused.
                log.info("could not hand the slot over: " + e.getMessage());
            }
        }
    }

    /**
     * Watches the slot of a skipped run, at most until its end. Returns true if it stays free although the job is neither paused
     * nor held up by an earlier run.
     *
     * @throws RollcallException if the store fails
     */
    public boolean staysUnusedUntil(Instant time) {
        return claim.filter(own -> own.isFreeUntil(
                                Collections.min(List.of(time, own.slot().end()))))
                        .isPresent()
                && !isPausedAsFarAsKnown()
                && (hasHandedOver || !isHeldUpByEarlierRun());
    }

    /** Prepares the record of the run. Returns false if the command has already run under another setting for its slots. */
    private boolean openHistory() {
        Instant start = timeline.instant().truncatedTo(ChronoUnit.MILLIS);
        Recording recording = plan.recordingAt(start, slot());
        JobStore.Recorder recorder = store.recorder(identity, start, slot(), recording);
        reporter = Optional.of(new RunReporter(recorder, timeline));
        Optional<SlotRun> repeated =
                recording.slotRun().flatMap(run -> lastSlotRun(recorder).filter(run::repeats));
        repeated.ifPresent(earlier -> {
            // The claim stays, so that the job does not run in this slot after the earlier slot has ended.
            claim.ifPresent(SlotClaim::keep);
            log.warn(
                    "not run: the job has already run in this slot with another --slot or --time-zone",
                    "job",
                    identity.job(),
                    "started",
                    earlier.started());
        });
        return repeated.isEmpty();
    }

    /** The store has confirmed the claim, so a history that cannot be read does not prevent the run. */
    private Optional<SlotRun> lastSlotRun(JobStore.Recorder recorder) {
        try {
            return recorder.readStatus().map(JobStatus::lastSlotRun);
        } catch (RollcallException e) {
            log.warn("could not read the job's last run: " + e.getMessage());
            return Optional.empty();
        }
    }

    private boolean admit(Turn turn) {
        boolean standsBy = turn.opensAt().isAfter(timeline.instant());
        if (standsBy && isPausedAsFarAsKnown()) {
            return false;
        }
        plan.shift().filter(shift -> isDue(shift, turn)).ifPresent(shift -> claim = Optional.of(claimTo(shift.next())));
        return !wouldDisplaceScheduledRun()
                && takeTurn(turn)
                && openHistory()
                && holdsLock()
                && !isPausedSinceLastCheck()
                && !shutdown.isRequested();
    }

    private boolean isDue(SlotShift shift, Turn turn) {
        return claim.orElseThrow()
                .readHolder(turn.opensAt())
                .flatMap(Holder::claimedAt)
                .filter(shift::appliesAfter)
                .isPresent();
    }

    /** A line that is typed in the morning would take the slot, and the run in the evening would be skipped without a message. */
    private boolean wouldDisplaceScheduledRun() {
        boolean displaces = plan.recording().trigger() == Trigger.TERMINAL
                && claim.filter(own -> own.readHolder(Instant.EPOCH).isEmpty()).isPresent()
                && readJob()
                        .filter(job -> !job.isPaused())
                        .flatMap(Job::status)
                        .filter(status -> !status.schedule().onlyByHand())
                        .isPresent();
        if (displaces) {
            skip = Skip.SLOT_IS_SCHEDULED;
        }
        return displaces;
    }

    /** With {@code --grace}, a node tries again if another run gives up the slot or the lock without starting its command. */
    private boolean takeTurn(Turn turn) {
        Attempt attempt = attempt(turn);
        for (int retries = 0; turn.role() != Role.MASTER && claim.isPresent(); attempt = attempt(turn)) {
            // Each attempt of a standby calls AWS, so it looks only once more for the end of an earlier run.
            boolean isWorthRetrying = switch (attempt) {
                case SLOT_IS_HELD -> claim.get().awaitRelease();
                case EARLIER_RUN -> retries++ == 0 && shutdown.sleepUnlessStopped(SlotClaim.STANDBY_POLL);
                case TAKEN, NOT_ALLOWED -> false;
            };
            if (!isWorthRetrying) {
                break;
            }
        }
        claim.ifPresent(SlotClaim::logHolder);
        return attempt == Attempt.TAKEN;
    }

    /** The lock is taken before the slot, so a run that is skipped because of an earlier run leaves the slot free. */
    private Attempt attempt(Turn turn) {
        skip = Skip.SLOT_IS_TAKEN;
        if (!claim.map(c -> c.isFreeUntil(turn.opensAt())).orElse(true)) {
            return Attempt.SLOT_IS_HELD;
        }
        if (!turn.isEligible().getAsBoolean()) {
            skip = Skip.NOT_IN_SERVICE;
            return Attempt.NOT_ALLOWED;
        }
        if (isPaused(retryInWindow())) {
            return Attempt.NOT_ALLOWED;
        }
        pauseCheckedAt = timeline.nanoTime();
        if ((turn.role() == Role.STANDBY && isHeldUpByEarlierRun())
                || !lock.map(l -> retryInWindow().get(l::acquire)).orElse(true)) {
            skip = Skip.EARLIER_RUN;
            return Attempt.EARLIER_RUN;
        }
        if (claim.map(SlotClaim::claim).orElse(true)) {
            return Attempt.TAKEN;
        }
        // A run releases its slot before its lock, so a slot that is held without the lock has been used.
        return lock.isPresent() ? Attempt.NOT_ALLOWED : Attempt.SLOT_IS_HELD;
    }

    /** A malformed status shows no run, and must not stop the job. The next run replaces it. */
    private Optional<Job> readJob() {
        try {
            return Optional.of(retryInWindow().get(() -> store.job(identity.job())));
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.DATA) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private boolean isHandedOver() {
        return slot().filter(own -> retryInWindow().get(() -> store.isHandedOver(own)))
                .isPresent();
    }

    /** Returns true if an earlier run is going, and the master has not handed the slot over. */
    private boolean isHeldUpByEarlierRun() {
        Optional<RunRecord> running =
                readJob().flatMap(job -> job.runningRuns().stream().findFirst()).filter(_ -> !isHandedOver());
        running.ifPresent(run -> log.info(
                Skip.EARLIER_RUN.message(), "job", identity.job(), "by", run.instance(), "started", run.started()));
        return running.isPresent();
    }

    /** A claim can take up to a minute, and the job may have been paused in that time. */
    private boolean isPausedSinceLastCheck() {
        return timeline.since(pauseCheckedAt).compareTo(PAUSE_CHECK_VALID_FOR) > 0 && isPausedAsFarAsKnown();
    }

    private boolean holdsLock() {
        boolean isHeld = lock.map(l -> retry().get(l::isHeld)).orElse(true);
        if (!isHeld) {
            skip = Skip.EARLIER_RUN;
        }
        return isHeld;
    }

    /** A retry needs the lock if there is one. Otherwise an outage of the store does not prevent it. */
    private boolean mayRetry() {
        try {
            return !isPausedAsFarAsKnown() && holdsLock();
        } catch (RollcallException e) {
            log.error("not retried: the lock cannot be confirmed: " + e.getMessage());
            return false;
        }
    }

    /** Returns false if the store does not respond after a brief retry. */
    private boolean isPausedAsFarAsKnown() {
        try {
            return isPaused(JobStore.retry(Duration.ofSeconds(1), shutdown));
        } catch (RollcallException e) {
            log.debug("could not check whether the job is paused: " + e.getMessage());
            return false;
        }
    }

    private boolean isPaused(Retry retry) {
        boolean isPaused = retry.get(() -> store.isPaused(identity.job()));
        if (isPaused) {
            skip = Skip.PAUSED;
            log.info(skip.message(), "job", identity.job());
        }
        return isPaused;
    }

    private void release(Retry retry) {
        claim.ifPresent(c -> runOrWarn(retry, "could not release the slot", c::releaseIfUnused));
        lock.ifPresent(l -> runOrWarn(retry, "could not release the lock, which will expire", l::release));
    }

    private Retry retryInWindow() {
        return JobStore.retry(window.atLeast(JobStore.USUAL_RETRY), shutdown);
    }

    private Retry retry() {
        return JobStore.retry(JobStore.USUAL_RETRY, shutdown);
    }

    /** A signal does not stop the requests that record or release something. */
    private Retry despiteSignals() {
        return retry().clock(timeline::nanoTime, delay -> {
            timeline.await(delay);
            return true;
        });
    }

    /** Sends a request whose failure must not change the result of the job. */
    private void runOrWarn(Retry retry, String warning, Runnable request) {
        try {
            retry.run(request);
        } catch (RollcallException e) {
            log.warn(warning + ": " + e.getMessage());
        }
    }
}
