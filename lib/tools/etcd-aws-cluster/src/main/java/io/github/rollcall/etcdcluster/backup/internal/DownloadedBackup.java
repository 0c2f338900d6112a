package io.github.rollcall.etcdcluster.backup.internal;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A downloaded backup whose structure is sound.
 *
 * @param data what the check of the structure found
 */
@NullMarked
public record DownloadedBackup(Path file, DatabaseSummary data, Digest digest) {
    /** What is known about the SHA-256 digest at the end of the file. */
    public enum Digest {
        /** Rollcall has read this file back and compared the whole digest, so etcd need not do the same. */
        VERIFIED,
        /** The file is from a script's own store, whose check Rollcall cannot see. */
        UNVERIFIED
    }
}
