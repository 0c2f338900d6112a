package io.github.rollcall.etcdcluster.backup.internal;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Downloads backups, and checks the structure of each exactly once. */
@NullMarked
public interface CheckedDownloads {
    /**
     * Downloads a backup as {@link BackupStore#download} does, and returns what the checks found.
     *
     * @throws RollcallException with exit code 65 if the backup is damaged
     */
    DownloadedBackup download(Backup backup, Path file, BackupProgress progress) throws IOException;

    /** Returns the store itself if it checks the structure. A script's own store promises only the digest, so the check is added. */
    static CheckedDownloads from(BackupStore store) {
        if (store instanceof CheckedDownloads own) {
            return own;
        }
        return (backup, file, progress) -> {
            progress.begin("downloading");
            store.download(backup, file);
            progress.begin("checking");
            try {
                return new DownloadedBackup(file, DatabaseCheck.check(file), DownloadedBackup.Digest.UNVERIFIED);
            } catch (DamagedDatabaseException e) {
                throw new RollcallException(
                        ExitCode.DATA, "the backup " + backup.key() + " is damaged: " + e.getMessage(), e);
            }
        };
    }
}
