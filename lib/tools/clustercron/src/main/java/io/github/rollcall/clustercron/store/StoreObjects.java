package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The requests of a job store to its bucket. A failure names the object. Thread-safe. */
@NullMarked
final class StoreObjects {
    private final S3Bucket bucket;
    private final StoreLayout location;
    private final PrefixGuard guard;

    StoreObjects(AwsClients aws, S3StoreSettings settings) {
        this.bucket = settings.bucket(aws);
        this.location = settings.layout();
        this.guard = settings.guard();
    }

    StoreLayout location() {
        return location;
    }

    Optional<S3Bucket.Text> read(String key) {
        return request("read", key, () -> bucket.read(key));
    }

    List<S3Bucket.Entry> list(String prefix) {
        return request("list", prefix, () -> entries(prefix));
    }

    Optional<S3Bucket.Head> head(String key) {
        return request("read", key, () -> bucket.head(key));
    }

    void write(String key, String text, Map<String, String> metadata) {
        request("write", key, () -> bucket.write(key, text, metadata));
    }

    /** Creates an object. Returns false if it exists, which may be the effect of this very request. */
    boolean create(String key, String text) {
        return update(key, text, Optional.empty()).isPresent();
    }

    /**
     * Replaces the expected object, or creates the object if none is expected.
     *
     * @return the new object, or empty if the object has changed, which may be the effect of this very request
     */
    Optional<S3Bucket.Text> update(String key, String text, Optional<S3Bucket.Text> expected) {
        S3Bucket.Outcome outcome = request(
                "write",
                key,
                () -> expected.isPresent()
                        ? bucket.replace(key, text, expected.get().etag())
                        : bucket.create(key, text));
        return ifApplied(key, outcome).map(applied -> new S3Bucket.Text(text, applied.etag()));
    }

    /** Deletes an object. Returns false if it has changed. */
    boolean delete(String key, S3Bucket.Text expected) {
        return ifApplied(key, request("delete", key, () -> bucket.delete(key, expected.etag())))
                .isPresent();
    }

    void delete(String key) {
        request("delete", key, () -> {
            bucket.delete(key);
            return true;
        });
    }

    /**
     * Parses an object.
     *
     * @throws RollcallException with {@link ExitCode#DATA} if it is malformed
     */
    <T extends Record> T parse(String key, S3Bucket.Text object, Class<T> type) {
        return StoredJson.read(location.url(key), object.text(), type);
    }

    /** A conflict decides nothing, so it is a transient failure. */
    private Optional<S3Bucket.Outcome.Applied> ifApplied(String key, S3Bucket.Outcome outcome) {
        return switch (outcome) {
            case S3Bucket.Outcome.Applied applied -> Optional.of(applied);
            case S3Bucket.Outcome.ConditionFailed _ -> Optional.empty();
            case S3Bucket.Outcome.Conflict _ ->
                throw new RollcallException(ExitCode.TEMPORARY, "another request is changing " + location.url(key));
        };
    }

    /** Fails with exit code 64 if the prefix looks like a mistake and holds no jobs. An ordinary prefix needs no request. */
    void checkPrefix() {
        if (guard.needsListing()) {
            List<String> own = ownKeys(location.jobs());
            guard.listed(own.isEmpty() ? ownKeys(location.slots()) : own);
        }
    }

    private List<String> ownKeys(String prefix) {
        return naming("list", prefix, () -> entries(prefix)).stream()
                .map(S3Bucket.Entry::key)
                .filter(location::isOfJob)
                .toList();
    }

    private List<S3Bucket.Entry> entries(String prefix) {
        List<S3Bucket.Entry> entries = new ArrayList<>();
        bucket.listAll(prefix, entries::add);
        return entries;
    }

    private <T> T request(String verb, String key, Supplier<T> call) {
        checkPrefix();
        return naming(verb, key, call);
    }

    private <T> T naming(String verb, String key, Supplier<T> call) {
        try {
            return call.get();
        } catch (RollcallException e) {
            throw Diagnosis.prefixed("cannot " + verb + " " + location.url(key), e);
        }
    }
}
