/** Keeps slots, history and pauses in S3. */
package io.github.rollcall.clustercron.internal.s3;
