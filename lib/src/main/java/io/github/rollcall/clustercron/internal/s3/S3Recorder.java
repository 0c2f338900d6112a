package io.github.rollcall.clustercron.internal.s3;

import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.internal.history.RunIdentity;
import io.github.rollcall.clustercron.internal.history.RunRecord;
import io.github.rollcall.clustercron.internal.history.StoredJson;
import io.github.rollcall.clustercron.internal.run.RunResult;
import io.github.rollcall.clustercron.internal.s3.JobDocument.RunEntry;
import io.github.rollcall.clustercron.internal.slot.Slot;
import io.github.rollcall.clustercron.internal.store.JobStore;
import io.github.rollcall.clustercron.internal.store.Recording;
import io.github.rollcall.clustercron.internal.store.StoreRetry;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Writes one run to the history of its job in S3. S3 has no leases, so the record says when the run counts as lost: after its
 * timeout, or else at the end of its slot. A run that is still going then postpones that time. Thread-safe.
 */
@NullMarked
final class S3Recorder implements JobStore.Recorder {
    private static final int ATTEMPTS_ON_CONFLICT = 20;

    /** The time to stop a command that has timed out, and to record its end. */
    private static final Duration AFTER_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration EXTENSION = Duration.ofMinutes(2);
    private static final Duration EXTEND_BEFORE = Duration.ofMinutes(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final StoreObjects objects;
    private final String job;
    private final String key;
    private final Optional<Slot> slot;
    private final Recording recording;
    private final RunRecord started;
    private final Shutdown ended = Shutdown.byCode();
    private final Log log = Log.of("history");
    /** The runs that have left the history, and whose output must be deleted. */
    private final Set<String> dropped = new HashSet<>();

    private Instant lostAt;
    private boolean isStartRecorded;
    private boolean isFirstRunOfDay;

    S3Recorder(StoreObjects objects, RunIdentity run, Optional<Slot> slot, Recording recording) {
        this.objects = objects;
        this.job = run.job();
        this.key = objects.location().status(job);
        this.slot = slot;
        this.recording = recording;
        Instant now = StoredJson.now();
        started = new RunRecord(run.run(), run.instance(), now, null);
        lostAt = recording
                .timeout()
                .map(timeout -> now.plus(timeout).plus(AFTER_TIMEOUT))
                .or(() -> slot.map(Slot::end))
                .orElse(now.plus(EXTENSION));
    }

    @Override
    public synchronized void recordStart() {
        try {
            writeAlive(lostAt);
        } catch (RollcallException e) {
            log.warn("could not record the start of the run: " + e.getMessage());
        }
        new DaemonThreads("history").newThread(this::keepAlive).start();
    }

    private void keepAlive() {
        Duration delay = untilNextWrite();
        while (ended.sleepUnlessStopped(delay)) {
            try {
                extend();
                delay = untilNextWrite();
            } catch (RollcallException e) {
                log.debug("could not record that the run is going: " + e.getMessage());
                delay = RETRY_DELAY;
            }
        }
    }

    /** The next write is due one minute before the run would count as lost, or after nine tenths of a shorter time. */
    private synchronized Duration untilNextWrite() {
        if (!isStartRecorded) {
            return RETRY_DELAY;
        }
        Duration left = Duration.between(Instant.now(), lostAt);
        boolean isAmple = left.compareTo(EXTEND_BEFORE.plus(RETRY_DELAY)) > 0;
        // A run with a timeout ends in time, unless its command cannot be killed.
        return recording.timeout().isPresent() ? left : left.minus(isAmple ? EXTEND_BEFORE : left.dividedBy(10));
    }

    private synchronized void extend() {
        if (!ended.isRequested()) {
            writeAlive(
                    isStartRecorded
                            ? Collections.max(List.of(lostAt, StoredJson.now().plus(EXTENSION)))
                            : lostAt);
        }
    }

    private void writeAlive(Instant until) {
        write(new RunEntry(started, until, false));
        lostAt = until;
        isStartRecorded = true;
    }

    @Override
    public synchronized void recordEnd(RunResult result, StoreRetry retry) {
        ended.request("ended");
        RunEntry entry = new RunEntry(
                started.ended(result).withoutOutput(), lostAt, !result.output().isEmpty());
        String outputs = objects.location().outputs(job);
        retry.runOrWarn("could not record the result in the history", () -> {
            // The output is written second, so that it never exists without a record that leads to its deletion.
            if (write(entry) && entry.hasOutput()) {
                objects.write(outputs + entry.id(), result.output());
            }
        });
        // The next run repeats the sweep, so it is not worth a retry.
        StoreRetry.within(Duration.ZERO, ended).runOrWarn("could not delete old records", () -> {
            dropped.forEach(run -> objects.delete(outputs + run));
            new Sweep(objects, job, slot).run(isFirstRunOfDay ? Sweep.Scope.ALL_JOBS : Sweep.Scope.THIS_JOB);
        });
    }

    /** Updates the job's document. Returns false if the history does not list the run afterwards. */
    private boolean write(RunEntry entry) {
        for (int attempt = 0; attempt < ATTEMPTS_ON_CONFLICT; attempt++) {
            Optional<S3Bucket.Text> stored = objects.read(key);
            if (isStartRecorded && stored.isEmpty()) {
                // The job was forgotten during the run.
                return false;
            }
            Optional<JobDocument> readable = stored.flatMap(this::parse);
            JobDocument before = readable.orElseGet(() -> JobDocument.before(entry.run()));
            if (before.entry(entry.id()).equals(Optional.of(entry))) {
                // The response to an earlier attempt was lost.
                return true;
            }
            // A run that outlasted a whole history of newer runs is not added again.
            JobDocument added = isStartRecorded && readable.isPresent() ? before : before.withStart(entry.run());
            JobDocument after = added.with(entry, recording, StoredJson.now());
            before.entries().stream()
                    .filter(old -> old.hasOutput() && after.entry(old.id()).isEmpty())
                    .forEach(old -> dropped.add(old.id()));
            isFirstRunOfDay |=
                    readable.isEmpty() || !dayOf(before.status().latest()).equals(dayOf(started));
            String text = StoredJson.write(after);
            if (stored.isPresent() ? objects.replace(key, text, stored.get()) : objects.create(key, text)) {
                return after.entry(entry.id()).isPresent();
            }
        }
        throw new RollcallException(
                ExitCode.TEMPORARY,
                "other runs keep changing " + objects.location().url(key));
    }

    private static Instant dayOf(RunRecord run) {
        return run.started().truncatedTo(ChronoUnit.DAYS);
    }

    private Optional<JobDocument> parse(S3Bucket.Text stored) {
        try {
            return Optional.of(objects.parse(key, stored, JobDocument.class));
        } catch (RollcallException e) {
            log.error(e.getMessage() + "; starting a new history");
            // Only the document lists these objects, so nothing would ever delete them.
            S3JobStore.deleteOutputs(objects, job);
            return Optional.empty();
        }
    }
}
