package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.store.JobDocument.RunEntry;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Writes one run to the history of its job in S3. S3 has no leases, so the record says when the run counts as lost, and each
 * heartbeat postpones that time. Not thread-safe.
 */
@NullMarked
final class S3Recorder implements JobStore.Recorder {
    private static final int ATTEMPTS_ON_CONFLICT = 20;

    /** Each heartbeat costs a request, so they are as rare as the limit allows. */
    static final Heartbeat HEARTBEAT =
            new Heartbeat(Duration.ofSeconds(Heartbeat.LONGEST.toSeconds() / 2), Heartbeat.LONGEST);

    private final StoreObjects objects;
    private final InstantSource clock;
    private final String job;
    private final String key;
    private final Optional<Slot> slot;
    private final Recording recording;
    private final RunRecord started;
    private final JobObjects own;
    private final Log log = Log.of("history");
    /** The runs that have left the history, and whose output must be deleted. */
    private final Set<String> dropped = new HashSet<>();

    /** Returns the document for the next write. A known version saves a read, because the write fails if it is outdated. */
    private Supplier<Optional<S3Bucket.Text>> nextDocument = this::fetchDocument;

    private Instant lostAt;
    private boolean isStartRecorded;
    private boolean isFirstRunOfDay;

    S3Recorder(
            StoreObjects objects,
            InstantSource clock,
            RunIdentity run,
            Instant start,
            Optional<Slot> slot,
            Recording recording) {
        this.objects = objects;
        this.clock = clock;
        this.job = run.job();
        this.key = objects.location().status(job);
        this.slot = slot;
        this.recording = recording;
        started = recording.started(run, start);
        own = new JobObjects(objects, job);
        lostAt = start;
    }

    @Override
    public Heartbeat heartbeat() {
        return HEARTBEAT;
    }

    @Override
    public Optional<JobStatus> readStatus() {
        Optional<S3Bucket.Text> stored = fetchDocument();
        nextDocument = () -> stored;
        return stored.flatMap(document -> StoredJson.tryRead(document.text(), JobDocument.class))
                .map(JobDocument::status);
    }

    private Optional<S3Bucket.Text> fetchDocument() {
        return objects.read(key);
    }

    @Override
    public void confirmAlive() {
        lostAt = now().plus(HEARTBEAT.lostAfter());
        write(new RunEntry(started, lostAt, false));
        isStartRecorded = true;
    }

    @Override
    public void recordEnd(RunResult result) {
        RunEntry entry = new RunEntry(
                started.ended(result).withoutOutput(), lostAt, !result.output().isEmpty());
        // The output is written second, so that it never exists without a record that leads to its deletion.
        if (write(entry) && entry.hasOutput()) {
            own.writeOutput(entry.id(), result.output());
        }
    }

    @Override
    public void cleanUp() {
        dropped.forEach(own::deleteOutput);
        new Sweep(objects, job, slot).run(isFirstRunOfDay ? Sweep.Scope.ALL_JOBS : Sweep.Scope.THIS_JOB);
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Updates the job's document. Returns false if the history does not list the run afterwards. */
    private boolean write(RunEntry entry) {
        for (int attempt = 0; attempt < ATTEMPTS_ON_CONFLICT; attempt++) {
            Optional<S3Bucket.Text> stored = nextDocument.get();
            nextDocument = this::fetchDocument;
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
            JobDocument after = added.with(entry, recording);
            before.entries().stream()
                    .filter(old -> old.hasOutput() && after.entry(old.id()).isEmpty())
                    .forEach(old -> dropped.add(old.id()));
            isFirstRunOfDay |=
                    readable.isEmpty() || !dayOf(before.status().latest()).equals(dayOf(started));
            Optional<S3Bucket.Text> written = objects.update(key, StoredJson.write(after), stored);
            if (written.isPresent()) {
                nextDocument = () -> written;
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
            own.deleteOutputs(stored.text());
            return Optional.empty();
        }
    }
}
