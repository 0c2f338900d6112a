package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.snapshot.SnapshotDigest;
import io.github.rollcall.tool.ExitCode;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Recognizes an empty or truncated backup by its size, without downloading it. Pure. */
@NullMarked
final class BackupSize {

    private BackupSize() {}

    /** Returns a failure if no snapshot can have the size of this backup. */
    public static Optional<Finding> problem(Backup backup) {
        if (SnapshotDigest.isPossibleSize(backup.size())) {
            return Optional.empty();
        }
        return Optional.of(Finding.failed(
                ExitCode.DATA,
                backup.key() + " is damaged: a snapshot cannot have " + backup.size() + " bytes",
                "take a new backup, or choose another one from --list-backups"));
    }
}
