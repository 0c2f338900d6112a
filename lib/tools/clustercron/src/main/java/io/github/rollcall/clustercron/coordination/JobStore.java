package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the slots, history and pauses of jobs. A method makes one attempt, and throws a {@link RollcallException} if the store
 * fails. Every method is safe to repeat after a lost response. The methods that return a handle send no request.
 */
@NullMarked
public interface JobStore {
    /** This is long enough for a restart of etcd or the election of a leader. */
    Duration USUAL_RETRY = Duration.ofSeconds(8);

    /** Returns a retry of transient failures, which lasts for the given time after the first failure, or until a signal arrives. */
    static Retry retry(Duration time, Shutdown shutdown) {
        return Retry.withBackoff(Duration.ofMillis(200), Duration.ofSeconds(1))
                .within(time)
                .until(shutdown)
                .logging(new OutageLog(Log.of("store")));
    }

    /** Returns {@code etcd} or the URL of the store, for messages. */
    String name();

    /** Returns the description of the run that has claimed a slot, or empty if the slot is free. */
    Optional<String> holderOf(Slot slot);

    /**
     * Returns true if the run that has claimed a slot has recorded that it ran its command. That run never releases the slot.
     *
     * @param holder the description of the run, as {@link #holderOf} returns it
     */
    boolean hasRun(Slot slot, String holder);

    Claim claim(Slot slot, RunIdentity run);

    /**
     * Returns the record that the master has left a slot to the other nodes. It is stored and expires like a claim, but does not take the
     * slot.
     */
    Claim handover(Slot slot, RunIdentity run);

    boolean isHandedOver(Slot slot);

    /** Returns the lock of {@code --no-overlap}. */
    Lock lock(RunIdentity run);

    /** Returns the recorder for a run. */
    Recorder recorder(RunIdentity run, Instant start, Optional<Slot> slot, Recording recording);

    boolean isPaused(String job);

    /** Returns true if the job has a status, even a malformed one. */
    boolean hasRuns(String job);

    /** Returns the jobs that have a run or a pause, sorted by name. */
    Listing<Job> jobs();

    /** Reads a job, and fails with {@link ExitCode#DATA} if its status is malformed. */
    Job job(String name);

    /** Returns the runs that a job lists, oldest first, with their output. */
    Listing<RunRecord> history(Job job);

    /** Pauses a job, and stores the note unless the job is paused already. */
    void pause(String job, String note);

    void resume(String job);

    /** Deletes the status, the history and the pause of a job, and nothing that clustercron did not write. Slots and the lock stay. */
    void forget(String job);

    /** The records that could be read, and one failure for each malformed record. */
    record Listing<T>(List<T> found, List<RollcallException> malformed) {}

    /** One run's claim to a slot. */
    interface Claim {
        /** Takes the slot if it is free. Returns the description of another holder, or empty if this run has the slot. */
        Optional<String> take();

        /** Notes the result in the claim, if the store does that and the claim still belongs to this run. */
        void recordEnd(RunResult result);

        /** Frees the slot if this run has it, also if {@link #take} failed after it had taken effect. */
        void release();
    }

    /** A lock that at most one run of a job holds, on any node. */
    interface Lock {
        /** Takes the lock and keeps it until {@link #release}. Returns false if another run holds it. */
        boolean acquire();

        /** Returns true if this run still holds the lock. It sends a request only if the lock may have expired. */
        boolean isHeld();

        /** Releases the lock. If that fails, the lock expires. */
        void release();
    }

    /** Writes one run to the history of its job. {@link RunReporter} decides when, and makes one call at a time. */
    interface Recorder {
        /** Returns how often a run confirms that it is alive. */
        Heartbeat heartbeat();

        /** Reads the job's status, or returns empty if it is missing or malformed. The next write needs no read of its own. */
        Optional<JobStatus> readStatus();

        /** Records the start unless it is recorded, and lets the run count as alive for {@link Heartbeat#lostAfter}. */
        void confirmAlive();

        void recordEnd(RunResult result);

        /** Deletes what is no longer needed after the run. If that fails, it expires, or a later run deletes it. */
        void cleanUp();
    }
}
