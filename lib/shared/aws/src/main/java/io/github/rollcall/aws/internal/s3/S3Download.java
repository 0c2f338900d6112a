package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Copies one object into a file, using a fixed amount of memory. Methods throw the SDK's exceptions. */
@NullMarked
final class S3Download {
    private final S3Client s3;
    private final String bucket;
    private final String key;

    S3Download(S3Client s3, String bucket, String key) {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
    }

    /**
     * Fills the destination, which has the size of the object. A failure to write the file is returned and not thrown, because the
     * SDK would retry it and report it as a network failure.
     */
    Optional<IOException> into(FileRange destination, LongConsumer counter) {
        List<FileRange> parts = Parts.of(destination);
        List<Optional<IOException>> failures = Parts.concurrently(parts.size(), i -> {
            FileRange part = parts.get(i);
            long offset = part.start() - destination.start();
            GetObjectRequest request = GetObjectRequest.builder()
                    .bucket(bucket)
                    .key(key)
                    .range(parts.size() == 1 ? null : "bytes=" + offset + "-" + (offset + part.length() - 1))
                    .overrideConfiguration(Parts.timeout(part, parts.size()))
                    .build();
            PartProgress progress = new PartProgress(counter);
            return s3.getObject(request, (response, body) -> receive(response, body, part, progress));
        });
        Optional<IOException> failure =
                failures.stream().flatMap(Optional::stream).findFirst();
        // A timeout that expires during a write closes the file. That is no fault of the disk.
        if (failure.isPresent() && failure.get() instanceof ClosedChannelException) {
            throw new RollcallException(ExitCode.TEMPORARY, "the download timed out", failure.get());
        }
        return failure;
    }

    /** A foreign response is a transfer failure. It must not be mistaken for a damaged object. */
    static void checkOrigin(GetObjectResponse response) {
        if (response.eTag() == null) {
            throw RetryableException.create(AwsErrors.foreign("no ETag").getMessage());
        }
    }

    private static Optional<IOException> receive(
            GetObjectResponse response, InputStream body, FileRange part, PartProgress progress) {
        checkOrigin(response);
        byte[] buffer = new byte[FileRange.BUFFER_BYTES];
        for (long offset = 0; offset < part.length(); ) {
            int count;
            try {
                count = body.readNBytes(buffer, 0, (int) Math.min(buffer.length, part.length() - offset));
            } catch (IOException e) {
                throw RetryableException.create("the download was interrupted", e);
            }
            if (count == 0) {
                throw RetryableException.create("the download ended early");
            }
            try {
                part.write(offset, ByteBuffer.wrap(buffer, 0, count));
            } catch (InterruptedIOException e) {
                throw RetryableException.create("the download was interrupted", e);
            } catch (IOException e) {
                return Optional.of(e);
            }
            offset += count;
            progress.reached(offset);
        }
        return Optional.empty();
    }
}
