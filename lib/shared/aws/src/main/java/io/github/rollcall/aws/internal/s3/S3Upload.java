package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * Uploads one object, using a fixed amount of memory. S3 verifies the checksum of every request. Methods throw the SDK's
 * exceptions, and return the ETag of the object.
 *
 * <p>S3 can refuse or redirect an upload before it has the body, and then closes the connection. {@code HttpURLConnection} cannot
 * read a response after a failed write. If a connection breaks, the reason is therefore requested again without a body.
 */
@NullMarked
final class S3Upload {
    private static final String BINARY = "application/octet-stream";

    /** A request body with its checksum, and with a timeout if the usual one can be too short. */
    private record Body(
            RequestBody bytes, String checksum, @Nullable AwsRequestOverrideConfiguration timeout) {
        static Body of(String text) {
            CRC32 crc = new CRC32();
            crc.update(text.getBytes(StandardCharsets.UTF_8));
            return new Body(RequestBody.fromString(text), encode(crc), null);
        }

        static Body of(FileRange content, int concurrent, LongConsumer counter) {
            PartProgress progress = new PartProgress(counter);
            CRC32 crc = new CRC32();
            try {
                content.copyTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
            } catch (IOException e) {
                throw RollcallException.of(ExitCode.TEMPORARY, "cannot read the file to upload", e);
            }
            return new Body(
                    RequestBody.fromContentProvider(() -> content.open(progress), content.length(), BINARY),
                    encode(crc),
                    Parts.timeout(content, concurrent));
        }

        private static String encode(CRC32 crc) {
            return Base64.getEncoder()
                    .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                            .putInt((int) crc.getValue())
                            .array());
        }
    }

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final @Nullable ServerSideEncryption algorithm;
    private final @Nullable String kmsKey;

    S3Upload(S3Client s3, S3Bucket bucket, String key) {
        this.s3 = s3;
        this.bucket = bucket.name();
        this.key = key;
        algorithm = switch (bucket.encryption()) {
            case Encryption.Kms _ -> ServerSideEncryption.AWS_KMS;
            case Encryption.S3Managed _ -> ServerSideEncryption.AES256;
            case Encryption.BucketDefault _, Encryption.IfRequired _ -> null;
        };
        kmsKey = bucket.encryption() instanceof Encryption.Kms(String id) ? id : null;
    }

    String text(String text, Consumer<PutObjectRequest.Builder> condition) {
        return put(Body.of(text), condition);
    }

    String file(FileRange content, Map<String, String> metadata, LongConsumer counter) {
        List<FileRange> parts = Parts.of(content);
        if (parts.size() <= 1) {
            return put(Body.of(content, 1, counter), request -> request.metadata(metadata));
        }
        String uploadId = begin(metadata);
        try {
            List<CompletedPart> sent = Parts.concurrently(
                    parts.size(), i -> part(uploadId, i + 1, Body.of(parts.get(i), parts.size(), counter)));
            String etag = s3.completeMultipartUpload(request -> request.bucket(bucket)
                            .key(key)
                            .uploadId(uploadId)
                            .multipartUpload(upload -> upload.parts(sent))
                            .overrideConfiguration(Parts.timeout(content, 1)))
                    .eTag();
            return S3Errors.required(etag, "ETag");
        } catch (RuntimeException e) {
            abort(uploadId);
            throw e;
        }
    }

    /**
     * Sends one part of an upload, and aborts the upload. If S3 refuses that, the upload is completed instead, because an object
     * can be deleted.
     *
     * @return the reason why the upload could not be aborted
     */
    Optional<RollcallException> rehearse(String text) {
        String uploadId = begin(Map.of());
        CompletedPart part;
        try {
            part = part(uploadId, 1, Body.of(text));
        } catch (RuntimeException e) {
            abort(uploadId);
            throw e;
        }
        try {
            S3Errors.translate(() -> s3.abortMultipartUpload(
                    request -> request.bucket(bucket).key(key).uploadId(uploadId)));
            return Optional.empty();
        } catch (RollcallException e) {
            s3.completeMultipartUpload(request ->
                    request.bucket(bucket).key(key).uploadId(uploadId).multipartUpload(upload -> upload.parts(part)));
            return Optional.of(e);
        }
    }

    private String put(Body body, Consumer<PutObjectRequest.Builder> details) {
        PutObjectRequest request = PutObjectRequest.builder()
                .bucket(bucket)
                .key(key)
                .serverSideEncryption(algorithm)
                .ssekmsKeyId(kmsKey)
                // A bucket with Object Lock requires the name of the algorithm as well as the checksum.
                .checksumAlgorithm(ChecksumAlgorithm.CRC32)
                .checksumCRC32(body.checksum())
                .overrideConfiguration(body.timeout())
                .applyMutation(details)
                .build();
        try {
            return S3Errors.required(s3.putObject(request, body.bytes()).eTag(), "ETag");
        } catch (SdkClientException e) {
            // Beginning a multipart upload needs the same permission and KMS key, and it follows a redirect.
            askForReason(e, () -> abort(begin(Map.of())));
            return S3Errors.required(s3.putObject(request, body.bytes()).eTag(), "ETag");
        }
    }

    private String begin(Map<String, String> metadata) {
        String uploadId = s3.createMultipartUpload(request -> request.bucket(bucket)
                        .key(key)
                        .metadata(metadata)
                        .contentType(BINARY)
                        .serverSideEncryption(algorithm)
                        .ssekmsKeyId(kmsKey)
                        .checksumAlgorithm(ChecksumAlgorithm.CRC32))
                .uploadId();
        return S3Errors.required(uploadId, "upload ID");
    }

    private CompletedPart part(String uploadId, int number, Body body) {
        try {
            return sendPart(uploadId, number, body);
        } catch (SdkClientException e) {
            // The empty part never becomes visible, because the failure aborts the upload.
            askForReason(e, () -> sendPart(uploadId, number, Body.of("")));
            throw e;
        }
    }

    private CompletedPart sendPart(String uploadId, int number, Body body) {
        String etag = s3.uploadPart(
                        request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .checksumAlgorithm(ChecksumAlgorithm.CRC32)
                                .checksumCRC32(body.checksum())
                                .overrideConfiguration(body.timeout()),
                        body.bytes())
                .eTag();
        return CompletedPart.builder()
                .partNumber(number)
                .eTag(S3Errors.required(etag, "ETag"))
                .checksumCRC32(body.checksum())
                .build();
    }

    /** Returns only if the connection broke and S3 accepts the request without a body. Otherwise throws the best reason. */
    private static void askForReason(SdkClientException failure, Runnable requestWithoutBody) {
        if (!S3Errors.isBrokenConnection(failure)) {
            throw failure;
        }
        try {
            requestWithoutBody.run();
        } catch (AwsServiceException reason) {
            throw reason;
        } catch (SdkException | RollcallException e) {
            Log.of("s3").trace(e);
            throw failure;
        }
    }

    private void abort(String uploadId) {
        try {
            s3.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(uploadId));
        } catch (SdkException e) {
            // The bucket's lifecycle rule removes the parts.
            Log.of("s3").trace(e);
        }
    }
}
