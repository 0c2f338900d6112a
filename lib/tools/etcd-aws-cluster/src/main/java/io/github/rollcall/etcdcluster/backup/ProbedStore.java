package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.internal.s3.Expiration;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import org.jspecify.annotations.NullMarked;

/** A backup store that lets {@code --check} make its own requests. */
@NullMarked
public interface ProbedStore {
    /** Returns the bucket, with the encryption that backups request. */
    S3Bucket bucket();

    /** Returns the prefix of the keys, which is empty or ends with a slash. */
    String prefix();

    /** Describes a lifecycle rule that applies to this store, and its consequence. */
    String problemOf(Expiration expiration);
}
