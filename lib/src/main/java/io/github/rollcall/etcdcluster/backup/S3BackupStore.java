package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.FileRange;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.DatabaseCheck;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.SnapshotDigest;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Stores backups as objects directly below a prefix of an S3 bucket. The client is created by the first call. Thread-safe. */
@NullMarked
final class S3BackupStore implements BackupStore {
    /** This user metadata marks the objects that Rollcall wrote. Retention deletes no others. */
    private static final String MARKER = "rollcall-backup";

    private static final String FORMAT = "1";

    private final S3Bucket bucket;
    private final BackupLocation location;

    private S3BackupStore(S3Bucket bucket, BackupLocation location) {
        this.bucket = bucket;
        this.location = location;
    }

    /** Returns the interface type, so that verifying a caller does not load this class or the S3 SDK. */
    static BackupStore open(AwsClients clients, BackupLocation location, Encryption encryption) {
        return new S3BackupStore(new S3Bucket(clients, location.bucket(), encryption), location);
    }

    @Override
    public String url() {
        return location.url();
    }

    @Override
    public List<Backup> list() {
        return call("list the backups in " + url(), () -> {
            List<Backup> backups = new ArrayList<>();
            bucket.list(
                    location.prefix(),
                    object -> Backup.parse(location.prefix(), object.key(), object.size())
                            .ifPresent(backups::add),
                    folder -> {});
            return backups.stream().sorted(Backup.NEWEST_FIRST).toList();
        });
    }

    @Override
    public void download(Backup backup, Path file) {
        try {
            Files.deleteIfExists(file);
            try (FileChannel channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                FileRange content = new FileRange(channel, 0, backup.size());
                try {
                    bucket.download(backup.key(), content);
                } catch (RollcallException e) {
                    throw failure("download " + url(backup), e);
                }
                verify(backup, content);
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
    public Backup upload(Snapshot snapshot) {
        Backup backup = Backup.of(location.prefix(), snapshot);
        return call("upload the backup to " + url(), () -> {
            bucket.upload(backup.key(), snapshot.content(), Map.of(MARKER, FORMAT));
            long stored = bucket.head(backup.key()).map(S3Bucket.Head::size).orElse(0L);
            if (stored != backup.size()) {
                throw new RollcallException(
                        ExitCode.UNAVAILABLE, "S3 reports " + stored + " bytes instead of " + backup.size());
            }
            return backup;
        });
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

    private void verify(Backup backup, FileRange content) throws IOException {
        SnapshotDigest check = new SnapshotDigest();
        content.copyTo(check);
        if (check.verified()
                .filter(digest -> digest.startsWith(backup.digest()))
                .isEmpty()) {
            throw damaged(backup, "its content does not match its digest");
        }
        try {
            DatabaseCheck.check(content.file());
        } catch (DamagedDatabaseException e) {
            throw damaged(backup, String.valueOf(e.getMessage()));
        }
    }

    private RollcallException damaged(Backup backup, String fault) {
        return new RollcallException(
                ExitCode.DATA,
                "the backup " + url(backup) + " is damaged: " + fault
                        + "; choose another one from --list-backups and pass its key to --restore");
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
        return new RollcallException(e.exit(), "cannot " + purpose + ": " + e.getMessage(), e.getCause());
    }

    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            Log.of("backup").trace(e);
        }
    }
}
