package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes expired slots and jobs after a run, because S3 has no leases. Each object states its own retention. Ages are measured
 * by the clock of S3, so a node with a wrong clock cannot free a slot. An object that cannot be parsed is left alone.
 *
 * <p>After each run, clustercron deletes the job's expired slots and old output. The first run of a day also deletes what
 * retired jobs have left.
 */
@NullMarked
final class Sweep {
    /** The objects of other jobs are examined only from this age on, because a job that still runs removes its own. */
    private static final Duration RETIRED_AFTER = Duration.ofDays(7);

    /** This limits the delay of the exit. The next run continues. */
    private static final int MOST_DELETIONS = 25;

    /** Which objects are examined. */
    enum Scope {
        THIS_JOB,
        ALL_JOBS
    }

    private final StoreObjects objects;
    private final StoreLayout location;
    private final String job;
    private final Optional<Slot> slot;
    private int deletions;

    Sweep(StoreObjects objects, String job, Optional<Slot> slot) {
        this.objects = objects;
        this.location = objects.location();
        this.job = job;
        this.slot = slot;
    }

    void run(Scope scope) {
        if (scope == Scope.THIS_JOB && slot.isEmpty()) {
            return;
        }
        List<S3Bucket.Entry> slots = objects.list(scope == Scope.ALL_JOBS ? location.slots() : location.slots(job));
        List<S3Bucket.Entry> jobs = scope == Scope.ALL_JOBS ? objects.list(location.jobs()) : List.of();
        // This run has just written one of these objects, so the newest time is close to the present.
        Instant now = Stream.concat(slots.stream(), jobs.stream())
                .map(S3Bucket.Entry::modified)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        Duration ownRetention = slot.map(own -> own.span().retention()).orElse(RETIRED_AFTER);
        for (S3Bucket.Entry entry : slots) {
            Duration age = Duration.between(entry.modified(), now);
            if (location.isOfJob(entry.key())
                    && isCandidate(
                            entry, age, entry.key().startsWith(location.slots(job)) ? ownRetention : RETIRED_AFTER)) {
                deleteIf(entry.key(), S3Claim.Value.class, claim -> age.toSeconds() > claim.keepSeconds());
            }
        }
        for (S3Bucket.Entry entry : jobs) {
            Optional<String> other =
                    location.jobOf(entry.key()).filter(name -> entry.key().equals(location.status(name)));
            if (other.isPresent() && isCandidate(entry, Duration.between(entry.modified(), now), RETIRED_AFTER)) {
                deleteIf(entry.key(), JobDocument.class, document -> document.hasExpired(now))
                        .ifPresent(status -> new JobObjects(objects, other.get()).deleteOutputs(status.text()));
            }
        }
    }

    private boolean isCandidate(S3Bucket.Entry entry, Duration age, Duration leastAge) {
        // A store that lists no times gives the epoch, which says nothing about the age.
        return deletions < MOST_DELETIONS && entry.modified().isAfter(Instant.EPOCH) && age.compareTo(leastAge) > 0;
    }

    /** Returns the object if it was deleted. */
    private <T extends Record> Optional<S3Bucket.Text> deleteIf(String key, Class<T> type, Predicate<T> hasExpired) {
        try {
            Optional<S3Bucket.Text> stored = objects.read(key);
            boolean isDeleted = stored.isPresent()
                    && hasExpired.test(objects.parse(key, stored.get(), type))
                    && objects.delete(key, stored.get());
            deletions += isDeleted ? 1 : 0;
            return isDeleted ? stored : Optional.empty();
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.DATA) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
