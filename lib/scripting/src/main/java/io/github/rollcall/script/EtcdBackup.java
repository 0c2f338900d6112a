package io.github.rollcall.script;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.NullMarked;

/**
 * A backup that etcd-aws-cluster stored.
 *
 * @param key the S3 key, which {@code --restore} and {@code --verify-backup} accept
 * @param time when the backup was taken, according to the host that took it
 * @param revision the etcd revision that the backup contains at least
 * @param size the size in bytes
 */
@NullMarked
public record EtcdBackup(String key, Instant time, long revision, long size) {
    @Override
    public String toString() {
        return time.truncatedTo(ChronoUnit.SECONDS) + " revision " + revision + ", " + size + " bytes, " + key;
    }
}
