package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The runs that were going when a store was read, including those of paused jobs. Immutable.
 *
 * @param runs sorted by job, and the oldest run of a job first
 * @param malformed one failure for each job whose status cannot be parsed, and which may therefore be running too
 */
@NullMarked
public record RunningJobs(List<Run> runs, List<RollcallException> malformed) {
    /**
     * A run that has not ended and whose node is alive. Two reads return equal values for the same run.
     *
     * @param id unique across the fleet
     * @param instance the ID of the node's instance
     * @param started by the clock of the node
     */
    public record Run(String job, String id, String instance, Instant started) {
        /** Returns an escaped text such as {@code 'backup' is running on i-0123 since 2027-01-09T08:00:00Z}. */
        public String describe() {
            return Printable.quote(job) + " is running on " + Printable.escape(instance) + " since "
                    + started.truncatedTo(ChronoUnit.SECONDS);
        }
    }

    public RunningJobs {
        runs = List.copyOf(runs);
        malformed = List.copyOf(malformed);
    }

    /**
     * Reads all jobs of a store, in one attempt.
     *
     * @throws RollcallException if the store cannot be read
     */
    public static RunningJobs read(JobStore store) {
        JobStore.Listing<Job> jobs = store.jobs();
        return new RunningJobs(
                jobs.found().stream().flatMap(job -> of(job).stream()).toList(), jobs.malformed());
    }

    /** Returns the runs of one job, the oldest first. */
    public static List<Run> of(Job job) {
        return job.runningRuns().stream()
                .map(run -> new Run(job.name(), run.run(), run.instance(), run.started()))
                .toList();
    }

    /** Returns the runs on one instance. */
    public List<Run> on(String instance) {
        return runs.stream().filter(run -> run.instance().equals(instance)).toList();
    }
}
