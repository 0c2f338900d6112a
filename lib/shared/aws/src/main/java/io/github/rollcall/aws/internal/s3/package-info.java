/** Reads and writes the objects of an S3 bucket in any region, or of a store that is compatible with S3. */
package io.github.rollcall.aws.internal.s3;
