package io.github.rollcall.aws.internal.s3;

import org.jspecify.annotations.NullMarked;

/** The server-side encryption that an upload requests. Using this type does not load the S3 SDK. */
@NullMarked
public sealed interface Encryption {
    /** Requests keys that S3 manages (SSE-S3). */
    record S3Managed() implements Encryption {}

    /**
     * Requests a KMS key (SSE-KMS).
     *
     * @param key the ID, ARN or alias of the key
     */
    record Kms(String key) implements Encryption {}

    /** Requests nothing, so the bucket's default applies. Stores without server-side encryption accept only this. */
    record BucketDefault() implements Encryption {}

    /**
     * Requests nothing at first. If a small upload is denied, it is repeated with a request for the bucket's own default, because a
     * bucket policy can demand the header. Guessing {@link S3Managed} instead would override a default KMS key.
     */
    record IfRequired() implements Encryption {}
}
