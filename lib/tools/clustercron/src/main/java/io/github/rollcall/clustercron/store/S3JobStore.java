package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Pause;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.store.JobDocument.RunEntry;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The jobs below a prefix in S3. Conditional writes decide between nodes.
 *
 * <p>S3 reports a free slot as "access denied" to a role without {@code s3:ListBucket}. Objects get the bucket's default
 * encryption. After a denied upload, clustercron reads that default and requests it explicitly, which costs two more requests per
 * run.
 *
 * <p>{@code forget} deletes nothing if another program's object has the key of the job's status or pause.
 */
@NullMarked
public final class S3JobStore implements JobStore {
    private final StoreObjects objects;
    private final StoreLayout location;
    private final Timeline clock;

    /** Creates the store without sending a request. */
    public S3JobStore(AwsClients aws, S3StoreSettings settings, Timeline clock) {
        this.clock = clock;
        this.objects = new StoreObjects(aws, settings);
        this.location = settings.layout();
    }

    @Override
    public String name() {
        return location.toString();
    }

    @Override
    public Optional<String> holderOf(Slot slot) {
        return objects.read(location.slot(slot)).map(S3Bucket.Text::text);
    }

    /** A claim is never rewritten, so the history is read. */
    @Override
    public boolean hasRun(Slot slot, String holder) {
        return StoredJson.tryRead(holder, S3Claim.Value.class)
                .filter(claim -> hasExited(slot.job(), claim.run()))
                .isPresent();
    }

    /** Returns true if a run has recorded the exit of its command. A malformed status shows no run. */
    private boolean hasExited(String job, String run) {
        try {
            return document(job)
                    .flatMap(document -> document.entry(run))
                    .map(entry -> entry.run().end())
                    .filter(end -> end.attempts() > 0)
                    .isPresent();
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.DATA) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public Claim claim(Slot slot, RunIdentity run) {
        return new S3Claim(objects, location.slot(slot), slot, run);
    }

    @Override
    public Claim handover(Slot slot, RunIdentity run) {
        return new S3Claim(objects, location.handover(slot), slot, run);
    }

    @Override
    public boolean isHandedOver(Slot slot) {
        return objects.read(location.handover(slot)).isPresent();
    }

    @Override
    public Lock lock(RunIdentity run) {
        return new S3Lock(objects, run, clock, holder -> hasExited(run.job(), holder));
    }

    @Override
    public Recorder recorder(RunIdentity run, Instant start, Optional<Slot> slot, Recording recording) {
        return new S3Recorder(objects, clock, run, start, slot, recording);
    }

    @Override
    public boolean isPaused(String job) {
        return pauseOf(job).isPresent();
    }

    private Optional<Pause> pauseOf(String job) {
        return objects.read(location.paused(job)).map(stored -> Pause.parse(stored.text()));
    }

    @Override
    public boolean hasRuns(String job) {
        return objects.list(location.status(job)).stream()
                .anyMatch(entry -> entry.key().equals(location.status(job)));
    }

    @Override
    public Listing<Job> jobs() {
        Set<String> keys =
                objects.list(location.jobs()).stream().map(S3Bucket.Entry::key).collect(Collectors.toSet());
        List<String> names = keys.stream()
                .flatMap(key -> location.jobOf(key).stream())
                .distinct()
                .sorted()
                .toList();
        Listing<Job> jobs = new Listing<>(new ArrayList<>(), new ArrayList<>());
        for (String name : names) {
            try {
                Optional.of(job(name, keys.contains(location.paused(name)) ? pauseOf(name) : Optional.empty()))
                        .filter(Job::exists)
                        .ifPresent(jobs.found()::add);
            } catch (RollcallException e) {
                if (e.exit() != ExitCode.DATA) {
                    throw e;
                }
                jobs.malformed().add(e);
            }
        }
        return jobs;
    }

    @Override
    public Job job(String name) {
        return job(name, pauseOf(name));
    }

    private Job job(String name, Optional<Pause> pause) {
        Instant now = clock.instant();
        Optional<JobDocument> document = document(name).filter(found -> !found.hasExpired(now));
        Set<String> alive = document.map(found -> found.aliveRuns(now)).orElse(Set.of());
        return new Job(name, document.map(JobDocument::status), pause, alive);
    }

    private Optional<JobDocument> document(String job) {
        String key = location.status(job);
        return readStatus(key).map(stored -> objects.parse(key, stored, JobDocument.class));
    }

    /** A run replaces a malformed status, but not a status that is too large to read. */
    private Optional<S3Bucket.Text> readStatus(String key) {
        try {
            return objects.read(key);
        } catch (RollcallException e) {
            throw e.exit() == ExitCode.DATA
                    ? RollcallException.withRemedy(e.exit(), e.problem(), "check which program wrote that object", e)
                    : e;
        }
    }

    @Override
    public Listing<RunRecord> history(Job job) {
        List<String> listed = job.status().map(JobStatus::runs).orElse(List.of());
        List<RunRecord> runs = document(job.name()).map(JobDocument::entries).orElse(List.of()).stream()
                .filter(entry -> listed.contains(entry.id()))
                .map(entry -> withOutput(job.name(), entry))
                .toList();
        return new Listing<>(runs, List.of());
    }

    private RunRecord withOutput(String job, RunEntry entry) {
        return entry.hasOutput()
                ? objects.read(location.outputs(job) + entry.id())
                        .map(output -> entry.run().withOutput(output.text()))
                        .orElse(entry.run())
                : entry.run();
    }

    @Override
    public void pause(String job, String note) {
        objects.create(location.paused(job), note);
    }

    @Override
    public void resume(String job) {
        objects.delete(location.paused(job));
    }

    @Override
    public void forget(String job) {
        new JobObjects(objects, job).deleteAll();
    }
}
