package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * Copies one object between a file and S3, using a fixed amount of memory. A large object is transferred in concurrent parts,
 * which are retried separately. S3 verifies the checksum of every uploaded part. Methods throw the SDK's exceptions.
 */
@NullMarked
final class S3Transfer {
    private static final int CONCURRENCY = 4;
    private static final long MIN_PART_BYTES = 32L << 20;
    private static final int MAX_PARTS = 8;
    private static final String CONTENT_TYPE = "application/octet-stream";

    /** A transfer that is slower than this many bytes per second is abandoned and retried. */
    private static final long MIN_RATE = 256 * 1024;

    private final S3Client s3;
    private final String bucket;
    private final String key;

    S3Transfer(S3Client s3, String bucket, String key) {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
    }

    /** Uploads the content, encrypted with the KMS key or, if that is null, with a key that S3 manages. */
    void upload(FileRange content, Map<String, String> metadata, @Nullable String kmsKey) {
        ServerSideEncryption encryption = kmsKey == null ? ServerSideEncryption.AES256 : ServerSideEncryption.AWS_KMS;
        List<FileRange> parts = parts(content);
        if (parts.size() == 1) {
            String checksum = checksum(content);
            String etag = s3.putObject(
                            request -> request.bucket(bucket)
                                    .key(key)
                                    .metadata(metadata)
                                    .serverSideEncryption(encryption)
                                    .ssekmsKeyId(kmsKey)
                                    .checksumCRC32(checksum)
                                    .overrideConfiguration(timeout(content)),
                            body(content))
                    .eTag();
            required(etag, "ETag");
            return;
        }
        String uploadId = required(
                s3.createMultipartUpload(request -> request.bucket(bucket)
                                .key(key)
                                .metadata(metadata)
                                .contentType(CONTENT_TYPE)
                                .serverSideEncryption(encryption)
                                .ssekmsKeyId(kmsKey)
                                .checksumAlgorithm(ChecksumAlgorithm.CRC32))
                        .uploadId(),
                "upload ID");
        try {
            List<CompletedPart> completed = concurrently(parts.size(), i -> uploadPart(uploadId, i + 1, parts.get(i)));
            s3.completeMultipartUpload(request -> request.bucket(bucket)
                    .key(key)
                    .uploadId(uploadId)
                    .multipartUpload(upload -> upload.parts(completed))
                    .overrideConfiguration(timeout(content)));
        } catch (RuntimeException e) {
            abort(uploadId);
            throw e;
        }
    }

    /** Fills the destination, which has the size of the object. */
    void download(FileRange destination) {
        List<FileRange> parts = parts(destination);
        concurrently(parts.size(), i -> {
            FileRange part = parts.get(i);
            GetObjectRequest request = GetObjectRequest.builder()
                    .bucket(bucket)
                    .key(key)
                    .range(
                            parts.size() == 1
                                    ? null
                                    : "bytes=" + part.start() + "-" + (part.start() + part.length() - 1))
                    .overrideConfiguration(timeout(part))
                    .build();
            return s3.getObject(request, (response, body) -> receive(response, body, part));
        });
    }

    private CompletedPart uploadPart(String uploadId, int number, FileRange part) {
        String checksum = checksum(part);
        String etag = s3.uploadPart(
                        request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .checksumCRC32(checksum)
                                .overrideConfiguration(timeout(part)),
                        body(part))
                .eTag();
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(required(etag, "ETag"))
                .checksumCRC32(checksum)
                .build();
    }

    private void abort(String uploadId) {
        try {
            s3.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(uploadId));
        } catch (SdkException e) {
            // The caller reports the original failure. The bucket's lifecycle rule removes the parts.
            Log.of("backup").trace(e);
        }
    }

    /** A foreign or interrupted response is a transfer failure. It must not be mistaken for a damaged backup. */
    private static GetObjectResponse receive(GetObjectResponse response, InputStream body, FileRange part) {
        if (response.eTag() == null) {
            throw RetryableException.create(AwsErrors.foreign("no ETag").getMessage());
        }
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
            } catch (IOException e) {
                throw RollcallException.of(ExitCode.CONFIG, "cannot write the downloaded backup", e);
            }
            offset += count;
        }
        return response;
    }

    private static List<FileRange> parts(FileRange content) {
        return content.split(Math.max(MIN_PART_BYTES, (content.length() + MAX_PARTS - 1) / MAX_PARTS));
    }

    private static RequestBody body(FileRange content) {
        return RequestBody.fromContentProvider(content::open, content.length(), CONTENT_TYPE);
    }

    private static AwsRequestOverrideConfiguration timeout(FileRange content) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallAttemptTimeout(Duration.ofSeconds(60 + content.length() / MIN_RATE))
                .build();
    }

    private static String checksum(FileRange content) {
        CRC32 crc = new CRC32();
        try {
            content.copyTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.TEMPORARY, "cannot read the snapshot's temporary file", e);
        }
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) crc.getValue())
                        .array());
    }

    private static String required(@Nullable String value, String name) {
        if (value == null) {
            throw AwsErrors.foreign("no " + name);
        }
        return value;
    }

    private static <T> List<T> concurrently(int count, IntFunction<T> task) {
        ExecutorService pool = Executors.newFixedThreadPool(CONCURRENCY, new DaemonThreads("s3"));
        try {
            List<Future<T>> futures = IntStream.range(0, count)
                    .mapToObj(i -> pool.submit(() -> task.apply(i)))
                    .toList();
            List<T> results = new ArrayList<>();
            for (Future<T> future : futures) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RollcallException(ExitCode.TEMPORARY, "the transfer was interrupted", e);
        } finally {
            pool.shutdownNow();
        }
    }
}
