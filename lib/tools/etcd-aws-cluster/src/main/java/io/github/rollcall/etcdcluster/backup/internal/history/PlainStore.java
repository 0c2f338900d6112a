package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.etcdcluster.backup.Snapshot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Adapts a script's own {@link BackupStore}, which has no place for provenance. Its backups are ordered by their names. */
@NullMarked
record PlainStore(BackupStore store) implements HistoryStore {
    @Override
    public String url() {
        return store.url();
    }

    @Override
    public List<Backup> list() {
        return store.list();
    }

    @Override
    public Optional<Backup> find(String key) {
        return store.find(key);
    }

    @Override
    public void download(Backup backup, Path file) {
        store.download(backup, file);
    }

    @Override
    public Backup upload(Snapshot snapshot) {
        return store.upload(snapshot);
    }

    @Override
    public Backup upload(Snapshot snapshot, Provenance provenance) {
        return store.upload(snapshot);
    }

    @Override
    public boolean delete(Backup backup) {
        return store.delete(backup);
    }

    @Override
    public Contents contents() {
        return new Contents(
                store.list().stream().sorted(Backup.NEWEST_FIRST.reversed()).toList(), List.of(), List.of());
    }

    @Override
    public Optional<Description> describe(Backup backup) {
        return Optional.of(Description.NONE);
    }

    @Override
    public Optional<String> read(String name) {
        return Optional.empty();
    }

    @Override
    public void write(String name, String text) {
        throw new RollcallException(ExitCode.CONFIG, url() + " can store only backups");
    }
}
