package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.RestoreRecord;
import io.github.rollcall.etcdcluster.model.ModelBucket;
import io.github.rollcall.etcdcluster.model.ModelRelease;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Presents the model's bucket as a store. This class is also loaded with the library of version 0.4.0. */
record ModelStore(ModelBucket bucket) implements BackupStore {
    /** Parsing would take most of the model's time. */
    private static final Map<String, Backup> NAMES = new ConcurrentHashMap<>();

    private static final Map<Map<String, String>, Provenance> METADATA = new ConcurrentHashMap<>();

    static List<EtcdMember> members(ModelRelease.Member member) {
        return List.of(new EtcdMember(
                member.clusterId(), member.instance(), List.of("http://10.0.0.1:2380"), List.of(), false));
    }

    static String answer(Supplier<Backup> command) {
        try {
            return command.get().name();
        } catch (RollcallException e) {
            return e.exit() == ExitCode.CONFIG ? ModelRelease.REFUSED : e.toString();
        }
    }

    Backup backup(String name) {
        return NAMES.computeIfAbsent(
                bucket.prefix + name, key -> Backup.parse(bucket.prefix, key, 1).orElseThrow());
    }

    void keepTwo(String verified) {
        new Pruner(new HistoryReader(this), new RetentionRule.Given(new Retention(2, 0, 0, 0))).prune(backup(verified));
    }

    @Override
    public String url() {
        return "s3://backups/" + bucket.prefix.replace("/", "");
    }

    @Override
    public String prefix() {
        return bucket.prefix;
    }

    @Override
    public Contents contents() {
        return new Contents(
                bucket.items.keySet().stream()
                        .filter(name -> name.endsWith(".db"))
                        .map(this::backup)
                        .toList(),
                bucket.items.keySet().stream().filter(RestoreRecord::isName).toList(),
                List.of());
    }

    @Override
    public Optional<Description> describe(Backup backup) {
        return Optional.ofNullable(bucket.items.get(backup.name()))
                .map(item ->
                        new Description(METADATA.computeIfAbsent(item.metadata(), Provenance::of), item.storedAt()));
    }

    @Override
    public Optional<String> read(String name) {
        ModelBucket.Item item = bucket.items.get(name);
        if (item.isArchived()) {
            throw new RollcallException(ExitCode.CONFIG, name + " is archived");
        }
        return Optional.of(item.text());
    }

    @Override
    public void write(String name, String text) {
        bucket.put(name, Map.of(), text);
    }

    @Override
    public boolean delete(Backup backup) {
        return bucket.items.remove(backup.name()) != null;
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
