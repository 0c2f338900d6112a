package io.github.rollcall.clustercron.internal.store;

import io.github.rollcall.clustercron.internal.history.Job;
import io.github.rollcall.clustercron.internal.history.RunIdentity;
import io.github.rollcall.clustercron.internal.history.RunRecord;
import io.github.rollcall.clustercron.internal.run.RunResult;
import io.github.rollcall.clustercron.internal.slot.Slot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the slots, history and pauses of jobs. A method makes one attempt, and throws a {@link RollcallException} if the store
 * fails. Every method is safe to repeat after a lost response. The methods that return a handle send no request.
 */
@NullMarked
public interface JobStore {
    /** Returns {@code etcd} or the URL of the store, for messages. */
    String name();

    /** Returns the description of the run that has claimed a slot, or empty if the slot is free. */
    Optional<String> holderOf(Slot slot);

    Claim claim(Slot slot, RunIdentity run);

    /**
     * Returns the lock of {@code --no-overlap}.
     *
     * @throws RollcallException with {@link ExitCode#USAGE} if the store has no locks
     */
    Lock lock(RunIdentity run);

    /** Returns the recorder for a run that starts now. */
    Recorder recorder(RunIdentity run, Optional<Slot> slot, Recording recording);

    /** Returns true if a job with slots runs without its pause and history when access to these is denied. */
    boolean allowsSlotsOnly();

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

    /** Deletes the status, the history and the pause of a job. Its slots and its lock stay. */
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
        boolean acquire(StoreRetry retry);

        /** Returns true if this run still holds the lock. It sends a request only if the lock may have expired. */
        boolean isHeld(StoreRetry retry);

        /** Releases the lock. A failure is only logged, because the lock then expires. */
        void release(StoreRetry retry);
    }

    /** Writes one run to the history of its job. A failure is logged as a warning and does not affect the job. */
    interface Recorder {
        /** Makes one attempt, so that the command is not delayed. Further attempts run in the background. */
        void recordStart();

        void recordEnd(RunResult result, StoreRetry retry);
    }
}
