package io.github.rollcall.clustercron.coordination;

import static java.util.Collections.max;
import static java.util.Collections.min;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.slot.RetryWindow;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * One run's claim to a {@link Slot}. The command may start only after the store has acknowledged the claim, and from then on no
 * other node takes the slot. Not thread-safe.
 *
 * <p>A claim is kept for at least four slot lengths plus 30 seconds.
 */
@NullMarked
public final class SlotClaim {
    /** Giving up on a claim that the store may have accepted loses the slot for all nodes, so it is retried for longer. */
    private static final Duration RETRY_CLAIM_FOR = Duration.ofMinutes(1);

    static final Duration STANDBY_POLL = Duration.ofSeconds(2);

    /** A run whose command does not start needs about four requests from its claim to the release. */
    private static final Duration RELEASE_WAIT = Duration.ofSeconds(10);

    private final JobStore store;
    private final Slot slot;
    private final JobStore.Claim claim;
    private final RetryWindow window;
    private final Shutdown shutdown;
    private final InstantSource clock;
    private final Log log = Log.of("clustercron");
    private boolean isReleasable;

    /** The other run that had the slot at the last request. */
    private Optional<String> holder = Optional.empty();

    public SlotClaim(
            JobStore store, Slot slot, RunIdentity run, RetryWindow window, Shutdown shutdown, InstantSource clock) {
        this.window = window;
        this.clock = clock;
        this.store = store;
        this.slot = slot;
        this.claim = store.claim(slot, run);
        this.shutdown = shutdown;
    }

    Slot slot() {
        return slot;
    }

    /** Polls the slot until the given time. Returns false as soon as another node has the slot or a signal arrives. */
    public boolean isFreeUntil(Instant opensAt) {
        while (true) {
            Duration left = timeUntil(opensAt);
            holder = readHolder(opensAt);
            if (holder.isPresent() || left.isZero()) {
                return holder.isEmpty();
            }
            if (!shutdown.sleepUnlessStopped(min(List.of(left, STANDBY_POLL)))) {
                return false;
            }
        }
    }

    /** Returns the run that has the slot. An outage is retried at least until the given time. */
    Optional<String> readHolder(Instant opensAt) {
        return JobStore.retry(window.atLeast(timeUntil(opensAt).plus(JobStore.USUAL_RETRY)), shutdown)
                .get(() -> store.holderOf(slot));
    }

    private Duration timeUntil(Instant time) {
        return max(List.of(Duration.ZERO, Duration.between(clock.instant(), time)));
    }

    /**
     * Watches the claim of another run that this run has just found, because a run releases the slot if its command does not
     * start. It stops as soon as that run has evidently run the command. It does not fail if the store does.
     *
     * @return true if that run no longer has the slot
     */
    boolean awaitRelease() {
        Optional<String> watched = holder;
        Instant until = min(List.of(clock.instant().plus(RELEASE_WAIT), slot.end()));
        while (watched.isPresent() && !hasRun(watched.get())) {
            Duration left = Duration.between(clock.instant(), until);
            if (left.compareTo(Duration.ZERO) <= 0 || !shutdown.sleepUnlessStopped(min(List.of(left, STANDBY_POLL)))) {
                return false;
            }
            holder = unlessFailed(() -> store.holderOf(slot), watched);
            if (!holder.equals(watched)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasRun(String other) {
        return unlessFailed(() -> store.hasRun(slot, other), false);
    }

    private <T> T unlessFailed(Supplier<T> request, T otherwise) {
        try {
            return request.get();
        } catch (RollcallException e) {
            log.debug("could not check the claim of another run: " + e.getMessage());
            return otherwise;
        }
    }

    /** Logs the other run that had the slot at the last request, if there was one. */
    void logHolder() {
        holder.ifPresent(by -> log.info(
                "not run: the slot is taken",
                Holder.details(by, "job", slot.job(), "slot", slot.span().begin())));
    }

    /**
     * Claims the slot if it is free.
     *
     * @return false if another run has the slot
     * @throws RollcallException if the store does not respond
     */
    public boolean claim() {
        Duration retryFor =
                min(List.of(Duration.between(clock.instant(), slot.span().latestStart()), RETRY_CLAIM_FOR));
        isReleasable = true;
        holder = JobStore.retry(window.atLeast(retryFor), shutdown).get(claim::take);
        return holder.isEmpty();
    }

    /** Leaves the claimed slot taken although this run does not start the command. */
    void keep() {
        isReleasable = false;
    }

    /** Runs the command in the claimed slot. The slot can be released afterwards only if the command did not start. */
    public RunResult run(Supplier<RunResult> command) {
        // If the JVM throws an Error, the command may have started, so the slot must stay taken.
        isReleasable = false;
        log.info("claimed the slot", "job", slot.job(), "slot", slot.span().begin());
        RunResult result = command.get();
        isReleasable = !result.hasStarted();
        return result;
    }

    /** Notes the result of a command that has started in the claim. It makes one attempt. */
    public void recordEnd(RunResult result) {
        claim.recordEnd(result);
    }

    /** Frees the slot for other nodes if this run claimed it and did not start the command. It makes one attempt. */
    public void releaseIfUnused() {
        if (isReleasable) {
            claim.release();
            isReleasable = false;
        }
    }
}
