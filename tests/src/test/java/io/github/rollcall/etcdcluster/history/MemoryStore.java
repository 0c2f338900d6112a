package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcdcluster.history.BackupStore.Contents;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A store without content. Provenance passes through its stored form. */
public class MemoryStore implements BackupStore {
    private final Map<Backup, Description> backups = new LinkedHashMap<>();
    private final Map<String, String> objects = new HashMap<>();
    private final Set<Backup> outside = new HashSet<>();
    private long uploads;
    private Instant storedAt = Instant.EPOCH;
    int descriptionsRead;
    int recordsRead;
    RollcallException recordFailure;

    /** Adds a backup, which is uploaded after all earlier ones whatever its time says. */
    public Backup add(Instant time, long clusterId, long revision, Provenance provenance) {
        storedAt = uploads == 0 ? time : storedAt.plusSeconds(60);
        return add(time, clusterId, revision, provenance, storedAt);
    }

    /** Adds a backup that the store received at a given time. */
    Backup add(Instant time, long clusterId, long revision, Provenance provenance, Instant storedAt) {
        uploads++;
        String key = "etcd/" + uploads + "_r" + revision + (provenance.isSuspect() ? "_noquorum.db" : ".db");
        Backup backup = new Backup(key, time, clusterId, revision, "3.5.30", "d" + uploads, 1);
        backups.put(backup, new Description(Provenance.of(provenance.toMetadata()), storedAt));
        return backup;
    }

    /** Hides a backup from listings, as if it were below another prefix. It is still found by its key. */
    public void moveOutside(Backup backup) {
        outside.add(backup);
    }

    @Override
    public String url() {
        return "s3://backups/etcd";
    }

    @Override
    public List<Backup> list() {
        return backups.keySet().stream().sorted(Backup.NEWEST_FIRST).toList();
    }

    @Override
    public Contents contents() {
        return new Contents(
                backups.keySet().stream()
                        .filter(backup -> !outside.contains(backup))
                        .toList(),
                List.copyOf(objects.keySet()),
                List.of());
    }

    @Override
    public Optional<Description> describe(Backup backup) {
        descriptionsRead++;
        return Optional.ofNullable(backups.get(backup));
    }

    @Override
    public Optional<String> read(String name) {
        recordsRead++;
        if (recordFailure != null) {
            throw recordFailure;
        }
        return Optional.ofNullable(objects.get(name));
    }

    @Override
    public void write(String name, String text) {
        objects.put(name, text);
    }

    @Override
    public boolean delete(Backup backup) {
        return backups.remove(backup) != null;
    }

    @Override
    public DownloadedBackup download(Backup backup, Path file, BackupProgress progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Backup upload(Snapshot snapshot, Provenance provenance) {
        throw new UnsupportedOperationException();
    }
}
