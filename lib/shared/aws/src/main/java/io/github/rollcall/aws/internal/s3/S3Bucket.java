package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.S3Response;

/**
 * The objects of one bucket, in whichever region it is. Every failure is a {@link RollcallException}, for which
 * {@link AwsErrors#code} returns S3's error code. A response that did not come from S3 is a failure, never a missing object or an
 * empty listing. The client is created by the first call. Thread-safe.
 */
@NullMarked
public final class S3Bucket {
    /** The largest object that {@link #read} accepts. */
    private static final int MAX_TEXT_BYTES = 1 << 20;

    /**
     * An object in a listing.
     *
     * @param key the full key
     * @param size the size in bytes
     * @param modified when the object was written, by the store's clock
     */
    public record Entry(String key, long size, Instant modified) {}

    /**
     * The description of an object.
     *
     * @param size the size in bytes
     * @param modified when the object was written, by the store's clock
     * @param metadata the user metadata, with names in lower case
     * @param expiration is present if the store announces that a lifecycle rule will delete the object
     */
    public record Head(long size, Instant modified, Map<String, String> metadata, Optional<Expiration> expiration) {}

    /**
     * A small object.
     *
     * @param text the content, decoded as UTF-8
     * @param etag identifies this content in a conditional request
     */
    public record Text(String text, String etag) {}

    /** The result of a conditional request. */
    public sealed interface Outcome {
        /**
         * The request was applied.
         *
         * @param etag the ETag of the new content, or an empty string after a deletion
         */
        record Applied(String etag) implements Outcome {}

        /** The condition did not hold. A retry can fail against its own first attempt, so read the object to find out. */
        record ConditionFailed() implements Outcome {}

        /** Another request for the key was in progress. Nothing is decided, and the request should be sent again. */
        record Conflict() implements Outcome {}
    }

    private final AwsClients clients;
    private final String name;
    private volatile Encryption encryption;

    /**
     * Makes no request.
     *
     * @param clients provides the client
     * @param name the name of the bucket
     * @param encryption the encryption that every upload requests
     */
    public S3Bucket(AwsClients clients, String name, Encryption encryption) {
        this.clients = clients;
        this.name = name;
        this.encryption = encryption;
    }

    /** Returns the name of the bucket. */
    public String name() {
        return name;
    }

    /** Returns the encryption that uploads request. */
    public Encryption encryption() {
        return encryption;
    }

    /**
     * Lists one level below a prefix, a page at a time.
     *
     * @param prefix the start of the keys
     * @param objects receives each object whose key has no slash after the prefix
     * @param folders receives each longer prefix, with its final slash
     */
    public void list(String prefix, Consumer<Entry> objects, Consumer<String> folders) {
        list(prefix, "/", objects, folders);
    }

    /** Lists every object whose key starts with the prefix, a page at a time. */
    public void listAll(String prefix, Consumer<Entry> objects) {
        list(prefix, null, objects, folder -> {});
    }

    /** Describes an object, or returns empty if it does not exist. S3 gives the same response if the bucket does not exist. */
    public Optional<Head> head(String key) {
        return ifExists(s3 -> {
            HeadObjectResponse head =
                    s3.headObject(request -> request.bucket(name).key(key));
            S3Errors.required(head.eTag(), "ETag");
            // The names are HTTP headers. S3 sends them in lower case, but other stores capitalize them.
            Map<String, String> metadata = head.metadata().entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(
                            entry -> entry.getKey().toLowerCase(Locale.ROOT), Map.Entry::getValue, (a, b) -> a));
            return new Head(
                    Objects.requireNonNullElse(head.contentLength(), 0L),
                    Objects.requireNonNullElse(head.lastModified(), Instant.EPOCH),
                    metadata,
                    Expiration.parse(head.expiration()));
        });
    }

    /** Reads an object of at most 1 MiB, or returns empty if it does not exist. A larger object fails with exit code 65. */
    public Optional<Text> read(String key) {
        Optional<Text> found = ifExists(s3 -> s3.getObject(
                request -> request.bucket(name).key(key),
                (response, body) -> new Text(
                        new String(receive(response, body, MAX_TEXT_BYTES + 1), StandardCharsets.UTF_8),
                        response.eTag())));
        if (found.isPresent() && found.get().text().getBytes(StandardCharsets.UTF_8).length > MAX_TEXT_BYTES) {
            throw new RollcallException(ExitCode.DATA, "s3://" + name + "/" + key + " is larger than 1 MiB");
        }
        return found;
    }

    /** Reads a few bytes at an offset, or returns empty if the object does not exist. The range must be within the object. */
    public Optional<byte[]> read(String key, long offset, int length) {
        String range = "bytes=" + offset + "-" + (offset + length - 1);
        return ifExists(s3 ->
                s3.getObject(request -> request.bucket(name).key(key).range(range), (response, body) -> {
                    byte[] bytes = receive(response, body, length + 1);
                    if (bytes.length != length) {
                        throw RetryableException.create("the response does not have the requested range");
                    }
                    return bytes;
                }));
    }

    /** Creates or replaces a small object, and returns its ETag. */
    public String write(String key, String text) {
        return write(key, text, Map.of());
    }

    /** Creates or replaces a small object with user metadata, and returns its ETag. */
    public String write(String key, String text, Map<String, String> metadata) {
        return withRequiredEncryption(() ->
                uploading(key, upload -> upload.text(text, request -> request.metadata(metadata))));
    }

    /** Creates a small object, provided that the key does not exist. */
    public Outcome create(String key, String text) {
        return writeIf(key, text, request -> request.ifNoneMatch("*"));
    }

    /** Replaces a small object, provided that it exists and has this ETag. */
    public Outcome replace(String key, String text, String etag) {
        return writeIf(key, text, request -> request.ifMatch(etag));
    }

    /** Deletes an object. This also succeeds if the object does not exist. */
    public void delete(String key) {
        call(s3 -> confirmed(s3.deleteObject(request -> request.bucket(name).key(key))));
    }

    /** Deletes an object, provided that it has this ETag. */
    public Outcome delete(String key, String etag) {
        return conditionally(s3 -> {
            confirmed(s3.deleteObject(request -> request.bucket(name).key(key).ifMatch(etag)));
            return "";
        });
    }

    /** Uploads a file of any size, and adds the sent bytes to the counter. The object appears complete or not at all. */
    public void upload(String key, FileRange content, Map<String, String> metadata, LongConsumer counter) {
        namingHeader(() -> uploading(key, upload -> upload.file(content, metadata, counter)));
    }

    /**
     * Begins a large upload, sends the text as a part, and aborts the upload.
     *
     * @return the reason why the upload could not be aborted. It was then completed, and the caller must delete the object.
     */
    public Optional<RollcallException> rehearseUpload(String key, String text) {
        return namingHeader(() -> uploading(key, upload -> upload.rehearse(text)));
    }

    /** Aborts an upload that does not exist. S3 may reject that with {@code NoSuchUpload} before it checks the permission. */
    public void abortUnknownUpload(String key) {
        call(s3 -> confirmed(
                s3.abortMultipartUpload(request -> request.bucket(name).key(key).uploadId("rollcall-check"))));
    }

    /**
     * Downloads an object of any size.
     *
     * @param key the key of the object
     * @param destination a range that has the size of the object
     * @param counter receives the number of bytes of each block that arrives
     * @throws IOException if the file cannot be written
     */
    public void download(String key, FileRange destination, LongConsumer counter) throws IOException {
        Optional<IOException> failure = call(s3 -> new S3Download(s3, name, key).into(destination, counter));
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private void list(String prefix, @Nullable String delimiter, Consumer<Entry> objects, Consumer<String> folders) {
        Set<String> tokens = new HashSet<>();
        String token = null;
        do {
            ListObjectsV2Response page = page(prefix, delimiter, token);
            page.contents().forEach(object -> objects.accept(entry(object)));
            page.commonPrefixes().forEach(folder -> folders.accept(folder.prefix()));
            token = page.isTruncated() ? page.nextContinuationToken() : null;
            if (page.isTruncated() && (token == null || !tokens.add(token))) {
                throw AwsErrors.foreign("a truncated listing without a new continuation token");
            }
        } while (token != null);
    }

    private ListObjectsV2Response page(String prefix, @Nullable String delimiter, @Nullable String token) {
        ListObjectsV2Response page = call(s3 -> s3.listObjectsV2(request ->
                request.bucket(name).prefix(prefix).delimiter(delimiter).continuationToken(token)));
        // The SDK parses any XML, such as a proxy's page, as an empty listing.
        if (page.name() == null || page.isTruncated() == null) {
            throw AwsErrors.foreign("the response is not a bucket listing");
        }
        return page;
    }

    private static Entry entry(S3Object object) {
        return new Entry(
                S3Errors.required(object.key(), "key in a listing"),
                Objects.requireNonNullElse(object.size(), 0L),
                Objects.requireNonNullElse(object.lastModified(), Instant.EPOCH));
    }

    private static byte[] receive(GetObjectResponse response, InputStream body, int limit) {
        S3Download.checkOrigin(response);
        byte[] bytes;
        try {
            bytes = body.readNBytes(limit);
        } catch (IOException e) {
            throw RetryableException.create("the download was interrupted", e);
        }
        if (response.contentLength() != null && bytes.length < Math.min(limit, response.contentLength())) {
            throw RetryableException.create("the download ended early");
        }
        return bytes;
    }

    private Outcome writeIf(String key, String text, Consumer<PutObjectRequest.Builder> condition) {
        return withRequiredEncryption(() -> conditionally(s3 -> new S3Upload(s3, this, key).text(text, condition)));
    }

    /** Implements {@link Encryption.IfRequired}. Later uploads request the encryption that was found, at no extra request. */
    private <T> T withRequiredEncryption(Supplier<T> upload) {
        boolean isUndecided = encryption instanceof Encryption.IfRequired;
        try {
            return upload.get();
        } catch (RollcallException denied) {
            if (!isUndecided || !AwsErrors.isDenied(denied)) {
                throw S3Errors.withHeaderRemedy(denied, encryption);
            }
            try {
                encryption = call(s3 -> DefaultEncryption.of(s3, name));
            } catch (RollcallException unknown) {
                throw unknown.isTransient() ? unknown : S3Errors.withHeaderRemedy(denied, encryption);
            }
            return withRequiredEncryption(upload);
        }
    }

    private <T> T namingHeader(Supplier<T> upload) {
        try {
            return upload.get();
        } catch (RollcallException e) {
            throw S3Errors.withHeaderRemedy(e, encryption);
        }
    }

    private <T> T uploading(String key, Function<S3Upload, T> request) {
        try {
            return call(s3 -> request.apply(new S3Upload(s3, this, key)));
        } catch (RollcallException e) {
            throw encryption instanceof Encryption.S3Managed ? S3Errors.withEncryptionRemedy(e) : e;
        }
    }

    private <T> Optional<T> ifExists(Function<S3Client, T> request) {
        return call(s3 -> {
            try {
                return Optional.of(request.apply(s3));
            } catch (NoSuchKeyException e) {
                return Optional.empty();
            }
        });
    }

    /** S3 confirms a deletion with a response that has no content. The SDK would also accept a proxy's page. */
    private static S3Response confirmed(S3Response response) {
        SdkHttpResponse http = response.sdkHttpResponse();
        if (http.statusCode() != HttpStatusCode.NO_CONTENT
                && !http.firstMatchingHeader("Content-Length").equals(Optional.of("0"))) {
            throw AwsErrors.foreign("HTTP " + http.statusCode() + " with content, in response to a deletion");
        }
        return response;
    }

    private Outcome conditionally(Function<S3Client, String> request) {
        return call(s3 -> {
            try {
                return new Outcome.Applied(request.apply(s3));
            } catch (S3Exception e) {
                return switch (AwsErrors.code(e)) {
                    case "PreconditionFailed", "NoSuchKey" -> new Outcome.ConditionFailed();
                    case "ConditionalRequestConflict", "OperationAborted" -> new Outcome.Conflict();
                    default -> throw e;
                };
            }
        });
    }

    private <T> T call(Function<S3Client, T> request) {
        return S3Errors.translate(() -> request.apply(client()));
    }

    private S3Client client() {
        S3EndpointProvider standard = S3EndpointProvider.defaultProvider();
        return clients.client(S3Client.builder()
                .crossRegionAccessEnabled(true)
                // Like the AWS CLI, put the bucket in the path if a custom endpoint is configured.
                .endpointProvider((S3EndpointProvider) parameters -> standard.resolveEndpoint(
                        parameters.endpoint() == null
                                ? parameters
                                : parameters.toBuilder().forcePathStyle(true).build()))
                // Uploads carry a precomputed checksum. Callers verify what they download.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                // HttpURLConnection discards a refusal of "Expect: 100-continue", including a redirect to another
                // region.
                .serviceConfiguration(configuration ->
                        configuration.chunkedEncodingEnabled(false).expectContinueEnabled(false)));
    }
}
