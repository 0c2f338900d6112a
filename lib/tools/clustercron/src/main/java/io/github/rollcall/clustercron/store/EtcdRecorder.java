package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.internal.LeasedLock;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Writes one run to the history of its job in etcd. A leased key shows that the run is alive. Not thread-safe. */
@NullMarked
final class EtcdRecorder implements JobStore.Recorder {
    private static final int ATTEMPTS_ON_CONFLICT = 20;

    private final EtcdConnection etcd;
    private final JobKeys keys;
    private final LeasedLock running;
    private final RunRecord started;
    private final Recording recording;
    private final Heartbeat heartbeat;
    private final Log log = Log.of("history");
    /** Returns the status for the next write, which is conditional and fails if the status is outdated. */
    private Supplier<Optional<EtcdEntry>> nextStatus = this::fetchStatus;

    private boolean isStartRecorded;

    EtcdRecorder(EtcdConnection etcd, RunIdentity run, Instant start, Recording recording, Heartbeat heartbeat) {
        this.etcd = etcd;
        this.keys = JobKeys.of(run.job());
        this.running = new LeasedLock(etcd, keys.running(run.run()), run.toJson(), heartbeat.lostAfter());
        this.started = recording.started(run, start);
        this.recording = recording;
        this.heartbeat = heartbeat;
    }

    @Override
    public Heartbeat heartbeat() {
        return heartbeat;
    }

    @Override
    public Optional<JobStatus> readStatus() {
        Optional<EtcdEntry> stored = fetchStatus();
        nextStatus = () -> stored;
        return stored.flatMap(entry -> StoredJson.tryRead(entry.value(), JobStatus.class));
    }

    private Optional<EtcdEntry> fetchStatus() {
        return etcd.get(keys.status());
    }

    /** A reader must never find a started run without its leased key, because it would report the run as lost. */
    @Override
    public void confirmAlive() {
        if (running.tryAcquire() instanceof LeasedLock.Acquired && !isStartRecorded) {
            write(started);
            isStartRecorded = true;
        }
    }

    @Override
    public void recordEnd(RunResult result) {
        write(started.ended(result));
    }

    @Override
    public void cleanUp() {
        running.release();
    }

    /** Updates the status and the history in one transaction. It is safe to repeat after a lost response. */
    private void write(RunRecord run) {
        for (int attempt = 0; attempt < ATTEMPTS_ON_CONFLICT; attempt++) {
            Optional<EtcdEntry> stored = nextStatus.get();
            nextStatus = this::fetchStatus;
            boolean wasForgotten = isStartRecorded && stored.isEmpty();
            if (wasForgotten || tryWrite(run, stored)) {
                return;
            }
        }
        throw new RollcallException(ExitCode.TEMPORARY, "other runs keep changing " + keys.status());
    }

    private boolean tryWrite(RunRecord run, Optional<EtcdEntry> stored) {
        Optional<JobStatus> readable = stored.flatMap(this::parse);
        if (stored.isPresent() && readable.isEmpty()) {
            // Only the status lists these keys, so nothing would ever delete them.
            EtcdJobStore.deleteHistory(etcd, keys);
        }
        JobStatus before = readable.orElseGet(() -> JobStatus.before(run));
        // A run that outlasted a whole history of newer runs is not added again.
        JobStatus added = isStartRecorded && readable.isPresent() ? before : before.withStart(run);
        JobStatus after = recording.applyTo(added, run);
        EtcdTransaction update = etcd.transaction()
                .ifPutAt(keys.status(), stored.map(EtcdEntry::modRevision).orElse(0L))
                .put(keys.status(), StoredJson.write(after));
        if (after.runs().contains(run.run())) {
            update.put(keys.history(run.run()), StoredJson.write(run));
        }
        Set<String> kept = Set.copyOf(after.runs());
        before.runs().stream()
                .filter(id -> !kept.contains(id))
                .limit(JobStatus.KEPT_RUNS)
                .forEach(id -> update.delete(keys.history(id)));
        return update.commit().succeeded();
    }

    private Optional<JobStatus> parse(EtcdEntry entry) {
        try {
            return Optional.of(EtcdJobStore.read(entry, JobStatus.class));
        } catch (RollcallException e) {
            log.error(e.getMessage() + "; starting a new history");
            return Optional.empty();
        }
    }
}
