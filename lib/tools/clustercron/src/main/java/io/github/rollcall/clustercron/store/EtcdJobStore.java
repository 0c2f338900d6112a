package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Pause;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The jobs below {@code /clustercron/} in etcd. It does not close the connection. */
@NullMarked
public final class EtcdJobStore implements JobStore {
    /** Longer than a restart of etcd, and short enough that a job that runs every minute skips at most one run after a crash. */
    static final Duration TTL = Duration.ofSeconds(30);

    static final Heartbeat HEARTBEAT = new Heartbeat(Duration.ofSeconds(5), TTL);

    private final EtcdConnection etcd;

    public EtcdJobStore(EtcdConnection etcd) {
        this.etcd = etcd;
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Optional<String> holderOf(Slot slot) {
        return EtcdClaim.find(etcd, EtcdClaim.keysOf(slot)).map(EtcdEntry::value);
    }

    @Override
    public boolean hasRun(Slot slot, String holder) {
        return EtcdClaim.hasResult(holder);
    }

    @Override
    public Claim claim(Slot slot, RunIdentity run) {
        return new EtcdClaim(etcd, EtcdClaim.keysOf(slot), slot, run);
    }

    @Override
    public Claim handover(Slot slot, RunIdentity run) {
        return new EtcdClaim(etcd, List.of(handoverKey(slot)), slot, run);
    }

    @Override
    public boolean isHandedOver(Slot slot) {
        return etcd.get(handoverKey(slot)).isPresent();
    }

    private static String handoverKey(Slot slot) {
        return JobKeys.of(slot.job()).handover(slot.name());
    }

    @Override
    public Lock lock(RunIdentity run) {
        return new OverlapLock(etcd, run, TTL, Timeline.system());
    }

    @Override
    public Recorder recorder(RunIdentity run, Instant start, Optional<Slot> slot, Recording recording) {
        return new EtcdRecorder(etcd, run, start, recording, HEARTBEAT);
    }

    @Override
    public boolean isPaused(String job) {
        return etcd.get(JobKeys.of(job).paused()).isPresent();
    }

    @Override
    public boolean hasRuns(String job) {
        return etcd.get(JobKeys.of(job).status()).isPresent();
    }

    /** Reads all jobs at one revision. */
    @Override
    public Listing<Job> jobs() {
        Map<String, List<EtcdEntry>> byJob = new TreeMap<>();
        for (EtcdEntry entry : etcd.all(JobKeys.JOBS)) {
            JobKeys.jobOf(entry.key())
                    .ifPresent(name ->
                            byJob.computeIfAbsent(name, n -> new ArrayList<>()).add(entry));
        }
        Listing<Job> jobs = new Listing<>(new ArrayList<>(), new ArrayList<>());
        byJob.forEach((name, entries) -> {
            try {
                Optional.of(job(name, entries)).filter(Job::exists).ifPresent(jobs.found()::add);
            } catch (RollcallException e) {
                jobs.malformed().add(e);
            }
        });
        return jobs;
    }

    @Override
    public Job job(String name) {
        return job(name, etcd.all(JobKeys.of(name).prefix()));
    }

    private static Job job(String name, List<EtcdEntry> entries) {
        JobKeys keys = JobKeys.of(name);
        Optional<JobStatus> status = entries.stream()
                .filter(entry -> entry.key().equals(keys.status()))
                .findFirst()
                .map(entry -> read(entry, JobStatus.class));
        String running = keys.running("");
        Set<String> alive = entries.stream()
                .filter(entry -> entry.key().startsWith(running))
                .map(entry -> entry.key().substring(running.length()))
                .collect(Collectors.toUnmodifiableSet());
        Optional<Pause> pause = entries.stream()
                .filter(entry -> entry.key().equals(keys.paused()))
                .findFirst()
                .map(entry -> Pause.parse(entry.value()));
        return new Job(name, status, pause, alive);
    }

    @Override
    public Listing<RunRecord> history(Job job) {
        JobKeys keys = JobKeys.of(job.name());
        Map<String, EtcdEntry> stored = etcd.all(keys.historyPrefix()).stream()
                .collect(Collectors.toMap(EtcdEntry::key, entry -> entry, (first, second) -> first));
        Listing<RunRecord> runs = new Listing<>(new ArrayList<>(), new ArrayList<>());
        // A run that started after the job was read is not listed, because the job does not show that it is alive.
        for (String run : job.status().map(JobStatus::runs).orElse(List.of())) {
            try {
                Optional.ofNullable(stored.get(keys.history(run)))
                        .ifPresent(entry -> runs.found().add(read(entry, RunRecord.class)));
            } catch (RollcallException e) {
                runs.malformed().add(e);
            }
        }
        return runs;
    }

    @Override
    public void pause(String job, String note) {
        String key = JobKeys.of(job).paused();
        etcd.transaction().ifAbsent(key).put(key, note).commit();
    }

    @Override
    public void resume(String job) {
        etcd.transaction().delete(JobKeys.of(job).paused()).commit();
    }

    /** The status is deleted last, so that the command can be repeated if it is interrupted. */
    @Override
    public void forget(String job) {
        JobKeys keys = JobKeys.of(job);
        deleteHistory(etcd, keys);
        etcd.transaction().delete(keys.status()).delete(keys.paused()).commit();
    }

    /** Deletes only the keys that are named after a run. */
    static void deleteHistory(EtcdConnection etcd, JobKeys keys) {
        List<String> own = etcd.all(keys.historyPrefix()).stream()
                .map(EtcdEntry::key)
                .filter(key ->
                        RunIdentity.isId(key.substring(keys.historyPrefix().length())))
                .toList();
        for (int from = 0; from < own.size(); from += EtcdTransaction.MOST) {
            EtcdTransaction deletion = etcd.transaction();
            own.stream().skip(from).limit(EtcdTransaction.MOST).forEach(deletion::delete);
            deletion.commit();
        }
    }

    static <T extends Record> T read(EtcdEntry entry, Class<T> type) {
        return StoredJson.read(entry.key() + " in etcd", entry.value(), type);
    }
}
