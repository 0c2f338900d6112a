package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.Expiration;
import io.github.rollcall.aws.internal.s3.FileRange;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.RestoreRecord;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.snapshot.DatabaseCheck;
import io.github.rollcall.etcdcluster.snapshot.DatabaseSummary;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.etcdcluster.snapshot.SnapshotDigest;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Stores backups as objects directly below a prefix of an S3 bucket. The client is created by the first call. Thread-safe. */
@NullMarked
final class S3BackupStore implements BackupStore, ProbedStore {
    /** This user metadata marks the objects that Rollcall wrote. Retention deletes no others. */
    private static final String MARKER = "rollcall-backup";

    private static final String FORMAT = "1";

    /** The number of other objects that a listing reports. */
    private static final int OTHERS = 3;

    private record Uploaded(Backup backup, long millis) {}

    private final S3Bucket bucket;
    private final S3Location location;
    private final PrefixGuard guard;
    private final AtomicBoolean hasWarnedOfExpiration = new AtomicBoolean();

    private S3BackupStore(S3Bucket bucket, S3Location location, PrefixGuard guard) {
        this.bucket = bucket;
        this.location = location;
        this.guard = guard;
    }

    /** Returns the interface type, so that verifying a caller does not load this class or the S3 SDK. */
    static BackupStore open(AwsClients clients, S3Location location, Encryption encryption, PrefixGuard guard) {
        return new S3BackupStore(new S3Bucket(clients, location.bucket(), encryption), location, guard);
    }

    /** Returns the guard of a store that {@link #open} has returned. */
    static PrefixGuard guardOf(BackupStore store) {
        return store instanceof S3BackupStore own ? own.guard : PrefixGuard.none();
    }

    @Override
    public String url() {
        return location.url();
    }

    @Override
    public S3Bucket bucket() {
        return bucket;
    }

    @Override
    public String prefix() {
        return location.prefix();
    }

    @Override
    public String problemOf(Expiration expiration) {
        return expiration.describe(S3Location.withoutQuery(url()))
                + ", and a group that finds no backups creates an empty cluster";
    }

    @Override
    public Contents contents() {
        Contents contents = listObjects();
        guard.listed(contents.backups());
        return contents;
    }

    private Contents listObjects() {
        return call("list the backups in " + S3Location.withoutQuery(url()), () -> {
            List<Uploaded> backups = new ArrayList<>();
            List<String> records = new ArrayList<>();
            List<String> others = new ArrayList<>();
            bucket.list(
                    location.prefix(),
                    object -> {
                        Optional<Backup> backup = Backup.parse(location.prefix(), object.key(), object.size());
                        // The name is empty for the object with which the S3 console represents a folder.
                        String name = object.key().substring(object.key().lastIndexOf('/') + 1);
                        if (backup.isPresent()) {
                            backups.add(
                                    new Uploaded(backup.get(), object.modified().toEpochMilli()));
                        } else if (RestoreRecord.isName(name)) {
                            records.add(name);
                        } else if (!name.isEmpty()) {
                            addOther(object.key(), others);
                        }
                    },
                    folder -> addOther(folder, others));
            backups.sort(Comparator.comparingLong(Uploaded::millis));
            return new Contents(backups.stream().map(Uploaded::backup).toList(), records, others);
        });
    }

    private static void addOther(String key, List<String> others) {
        if (others.size() < OTHERS) {
            others.add(key);
        }
    }

    @Override
    public Optional<Backup> locate(String key) {
        return find(key)
                .or(() -> keysFor(key).stream()
                        .flatMap(full ->
                                call("read s3://" + location.bucket() + "/" + full, () -> snapshot(full)).stream())
                        .findFirst());
    }

    private Optional<Backup> snapshot(String key) {
        return bucket.head(key)
                .flatMap(head -> Backup.parse(key.substring(0, key.lastIndexOf('/') + 1), key, head.size())
                        .or(() -> digest(key, head.size())
                                .map(digest ->
                                        new Backup(key, head.modified(), 0, 0, "unknown", digest, head.size()))));
    }

    private Optional<String> digest(String key, long size) {
        if (!SnapshotDigest.isPossibleSize(size)) {
            throw new RollcallException(
                    ExitCode.DATA, "it is not a complete, uncompressed file from etcdctl snapshot save");
        }
        return bucket.read(key, size - SnapshotDigest.DIGEST_BYTES, SnapshotDigest.DIGEST_BYTES)
                .map(bytes -> HexFormat.of().formatHex(bytes).substring(0, Backup.DIGEST_DIGITS));
    }

    @Override
    public Optional<Description> describe(Backup backup) {
        return call(
                "read the metadata of " + url(backup),
                () -> bucket.head(backup.key())
                        .map(head -> new Description(Provenance.of(head.metadata()), head.modified())));
    }

    @Override
    public Optional<String> read(String name) {
        return call(
                "read " + url() + "/" + name,
                () -> bucket.read(location.prefix() + name).map(S3Bucket.Text::text));
    }

    @Override
    public void write(String name, String text) {
        call("write " + url() + "/" + name, () -> bucket.write(location.prefix() + name, text));
    }

    @Override
    public DownloadedBackup download(Backup backup, Path file, BackupProgress progress) {
        try {
            Files.deleteIfExists(file);
            try (FileChannel channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                FileRange content = new FileRange(channel, 0, backup.size());
                try {
                    bucket.download(backup.key(), content, progress.begin("downloading", backup.size()));
                } catch (RollcallException e) {
                    throw failure("download " + url(backup), e);
                }
                DatabaseSummary data = verify(backup, content, progress.begin("checking", backup.size()));
                return new DownloadedBackup(file, data);
            }
        } catch (IOException e) {
            discard(file);
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "cannot write the downloaded backup (%s) to %s: %s"
                            .formatted(Sizes.format(backup.size()), file, RollcallException.reason(e)),
                    e);
        } catch (RuntimeException e) {
            discard(file);
            throw e;
        }
    }

    @Override
    public Backup upload(Snapshot snapshot, Provenance provenance) {
        if (guard.needsListing()) {
            // A backup below a mistyped prefix would make every later run accept that prefix.
            contents();
        }
        Map<String, String> metadata =
                new HashMap<>(provenance.equals(Provenance.NONE) ? Map.of() : provenance.toMetadata());
        metadata.put(MARKER, FORMAT);
        Backup backup = Backup.of(location.prefix(), snapshot);
        return call("upload the backup to " + url(), () -> {
            try (BackupProgress progress = BackupProgress.onTerminal()) {
                bucket.upload(backup.key(), snapshot.content(), metadata, progress.begin("uploading", backup.size()));
            }
            Optional<S3Bucket.Head> head = bucket.head(backup.key());
            long stored = head.map(S3Bucket.Head::size).orElse(0L);
            if (stored != backup.size()) {
                throw new RollcallException(
                        ExitCode.UNAVAILABLE, "S3 reports " + stored + " bytes instead of " + backup.size());
            }
            head.flatMap(S3Bucket.Head::expiration).ifPresent(this::warnOnce);
            return backup;
        });
    }

    /** Only an upload warns. Every upload is logged anyway, so the warning causes no additional mail under cron. */
    private void warnOnce(Expiration expiration) {
        if (!hasWarnedOfExpiration.getAndSet(true)) {
            Log.of("backup").warn(problemOf(expiration) + "; " + Expiration.REMEDY);
        }
    }

    @Override
    public boolean delete(Backup backup) {
        return call("delete " + url(backup), () -> {
            Optional<S3Bucket.Head> head = bucket.head(backup.key());
            if (head.isEmpty()) {
                // Another node has deleted it since the listing.
                return true;
            }
            if (!FORMAT.equals(head.get().metadata().get(MARKER))) {
                return false;
            }
            bucket.delete(backup.key());
            return true;
        });
    }

    /** Checks the digest and the structure concurrently. After a wrong digest, closing the file ends the other check. */
    private DatabaseSummary verify(Backup backup, FileRange content, LongConsumer counter) throws IOException {
        FutureTask<DatabaseSummary> structure = new FutureTask<>(() -> DatabaseCheck.check(content.file()));
        new DaemonThreads("check").newThread(structure).start();
        SnapshotDigest check = new SnapshotDigest();
        content.copyTo(check, counter);
        if (check.verified()
                .filter(digest -> digest.startsWith(backup.digest()))
                .isEmpty()) {
            throw damaged(backup, "its content does not match its digest");
        }
        try {
            return structure.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RollcallException(ExitCode.TEMPORARY, "the check of the backup was interrupted", e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case DamagedDatabaseException damage -> throw damaged(backup, String.valueOf(damage.getMessage()));
                case IOException failure -> throw failure;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException(e.getCause());
            }
        }
    }

    private RollcallException damaged(Backup backup, String fault) {
        return RollcallException.withRemedy(
                ExitCode.DATA,
                "the backup " + url(backup) + " is damaged: " + fault,
                "choose another one from --list-backups",
                null);
    }

    private String url(Backup backup) {
        return "s3://" + location.bucket() + "/" + backup.key();
    }

    private static <T> T call(String purpose, Supplier<T> request) {
        try {
            return request.get();
        } catch (RollcallException e) {
            throw failure(purpose, e);
        }
    }

    private static RollcallException failure(String purpose, RollcallException e) {
        return Diagnosis.prefixed("cannot " + purpose, e);
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            Log.of("backup").trace(e);
        }
    }

    /** Returns the keys that the value of {@code --restore} can mean: a name below the prefix, a key, or a URL in this bucket. */
    private List<String> keysFor(String value) {
        String inBucket = "s3://" + location.bucket() + "/";
        String prefix = location.prefix();
        if (value.isEmpty() || value.endsWith("/") || value.startsWith("/")) {
            return List.of();
        }
        if (value.contains("://")) {
            return value.startsWith(inBucket) ? List.of(value.substring(inBucket.length())) : List.of();
        }
        if (value.startsWith(prefix)) {
            return List.of(value);
        }
        // The usual policy denies access outside the prefix, so a mistyped word is not looked up there.
        return value.contains("/") ? List.of(prefix + value, value) : List.of(prefix + value);
    }
}
