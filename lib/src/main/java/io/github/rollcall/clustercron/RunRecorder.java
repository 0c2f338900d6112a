package io.github.rollcall.clustercron;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes one run to the history of its job. A failure is logged as a warning and does not affect the job. Thread-safe. */
@NullMarked
final class RunRecorder {
    private static final int ATTEMPTS_ON_CONFLICT = 20;

    private final EtcdConnection etcd;
    private final JobKeys keys;
    private final HeldKey running;
    private final RunRecord started;
    private final @Nullable Duration expectEvery;
    private final Optional<Duration> retention;
    private final Log log = Log.of("history");
    private volatile boolean isStartRecorded;

    /**
     * Creates the recorder for a run that starts now.
     *
     * @param retention how long the records are kept at least, or empty to keep them until the job is forgotten
     * @param ttl how long the run counts as running after its node has died
     */
    RunRecorder(
            EtcdConnection etcd,
            RunIdentity run,
            @Nullable Duration expectEvery,
            Optional<Duration> retention,
            Duration ttl) {
        this.etcd = etcd;
        this.keys = JobKeys.of(run.job());
        this.running = new HeldKey(etcd, keys.running(run.run()), run.toJson(), ttl);
        this.started = new RunRecord(run.run(), run.instance(), StoredJson.now(), null);
        this.expectEvery = expectEvery;
        this.retention = retention;
    }

    /** Makes one attempt to record the start, so that the command is not delayed. Further attempts run in the background. */
    void recordStart() {
        try {
            refresh();
        } catch (RollcallException e) {
            log.warn("could not record the start of the run: " + e.getMessage());
        }
        running.renewInBackground(() -> {
            try {
                refresh();
            } catch (RollcallException e) {
                log.debug("could not record that the run is going: " + e.getMessage());
            }
        });
    }

    private void refresh() {
        // A reader must never find a started run without this key, because it would report the run as lost.
        running.acquire();
        if (!isStartRecorded) {
            write(started);
            isStartRecorded = true;
        }
    }

    void recordEnd(RunResult result, EtcdRetry retry) {
        running.stopRenewing();
        retry.runOrWarn("could not record the result in the history", () -> write(started.ended(result)));
        running.release(retry);
    }

    /** Updates the status and the history in one transaction. It is safe to repeat after a lost response. */
    private void write(RunRecord run) {
        for (int attempt = 0; attempt < ATTEMPTS_ON_CONFLICT; attempt++) {
            Optional<EtcdEntry> stored = etcd.get(keys.status());
            boolean wasForgotten = isStartRecorded && stored.isEmpty() && retention.isEmpty();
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
            etcd.deleteAll(keys.historyPrefix());
        }
        JobStatus before = readable.orElseGet(() -> JobStatus.before(run));
        // A run that outlasted a whole history of newer runs is not added again.
        JobStatus added = isStartRecorded && readable.isPresent() ? before : before.withStart(run);
        Expiry expiry = expiry(stored, before);
        JobStatus after = added.withEnd(run).withSettings(expectEvery, expiry.renewAt());

        EtcdTransaction update = etcd.transaction()
                .ifPutAt(keys.status(), stored.map(EtcdEntry::modRevision).orElse(0L))
                .put(keys.status(), StoredJson.write(after), expiry.lease());
        if (after.runs().contains(run.run())) {
            update.put(keys.history(run.run()), StoredJson.write(run), expiry.lease());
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
            return Optional.of(StoredJson.read(entry, JobStatus.class));
        } catch (RollcallException e) {
            log.error(e.getMessage() + "; starting a new history");
            return Optional.empty();
        }
    }

    /** The lease of the records, where 0 means none, and the time from which a new lease is needed. */
    private record Expiry(long lease, @Nullable Instant renewAt) {}

    /** Runs share a lease for the first half of its life, so a frequent job does not create one lease per run. */
    private Expiry expiry(Optional<EtcdEntry> stored, JobStatus status) {
        if (retention.isEmpty()) {
            return new Expiry(0, null);
        }
        long lease = stored.map(EtcdEntry::lease).orElse(0L);
        Instant renewAt = status.renewLeaseAt();
        Instant now = StoredJson.now();
        if (lease != 0 && renewAt != null && now.isBefore(renewAt)) {
            return new Expiry(lease, renewAt);
        }
        return new Expiry(Lease.grant(etcd, retention.get().multipliedBy(2)).id(), now.plus(retention.get()));
    }
}
