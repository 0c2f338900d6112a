package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The status and the history of a job, as one object in S3, so that one conditional write changes both. The output of a run is a
 * separate object. The methods are pure, and recording the same event twice changes nothing.
 *
 * @param entries the runs that the status lists, oldest first
 * @param expires when the job is forgotten, or null if it is kept. Only the stored status of a job with a derived name has this
 *     time, and the next run removes it.
 */
@NullMarked
record JobDocument(
        JobStatus status, List<RunEntry> entries, @Nullable Instant expires) {
    /**
     * One run.
     *
     * @param run the record without the output
     * @param lostAt when the run counts as lost if its end is not recorded
     */
    record RunEntry(RunRecord run, Instant lostAt, boolean hasOutput) {
        RunEntry {
            Objects.requireNonNull(run);
            Objects.requireNonNull(lostAt);
        }

        String id() {
            return run.run();
        }
    }

    JobDocument {
        Objects.requireNonNull(status);
        entries = List.copyOf(entries);
    }

    static JobDocument before(RunRecord first) {
        return new JobDocument(JobStatus.before(first), List.of(), null);
    }

    /** Adds a run to the history unless it is listed already. Call {@link #with} afterwards. */
    JobDocument withStart(RunRecord run) {
        return new JobDocument(status.withStart(run), entries, expires);
    }

    /** Records the current state of a run. */
    JobDocument with(RunEntry entry, Recording recording) {
        JobStatus after = recording.applyTo(status, entry.run());
        Map<String, RunEntry> byId = new HashMap<>();
        entries.forEach(known -> byId.put(known.id(), known));
        byId.put(entry.id(), entry);
        List<RunEntry> kept =
                after.runs().stream().filter(byId::containsKey).map(byId::get).toList();
        return new JobDocument(after, kept, null);
    }

    Optional<RunEntry> entry(String run) {
        return entries.stream().filter(entry -> entry.id().equals(run)).findFirst();
    }

    Set<String> aliveRuns(Instant now) {
        return entries.stream()
                .filter(entry -> now.isBefore(entry.lostAt()))
                .map(RunEntry::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    boolean hasExpired(Instant now) {
        return expires != null && now.isAfter(expires);
    }
}
