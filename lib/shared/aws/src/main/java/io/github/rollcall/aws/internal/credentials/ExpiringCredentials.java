package io.github.rollcall.aws.internal.credentials;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * Credentials and the time at which they expire.
 *
 * @param expiry {@link Instant#MAX} if the source did not state a time
 */
@NullMarked
public record ExpiringCredentials(AwsCredentials credentials, Instant expiry) {
    /** The size limit of a document with credentials, in bytes. Real ones have less than 4 KiB. */
    static final int LARGEST_DOCUMENT = 64 * 1024;

    static ExpiringCredentials permanent(AwsCredentials credentials) {
        return new ExpiringCredentials(credentials, Instant.MAX);
    }

    /** Returns the key, or empty if it cannot be sent in an HTTP header. The JDK's error would quote it. */
    static Optional<AwsCredentials> key(String id, String secret, Optional<String> token) {
        if (!isHeaderValue(id) || !isHeaderValue(token.orElse(""))) {
            return Optional.empty();
        }
        return Optional.of(
                token.isPresent()
                        ? AwsSessionCredentials.create(id, secret, token.get())
                        : AwsBasicCredentials.create(id, secret));
    }

    /** Returns the temporary credentials from a response of AWS, and fails if a part is missing. */
    static ExpiringCredentials issued(
            @Nullable String id, @Nullable String secret, @Nullable String token, @Nullable Instant expiry) {
        if (id == null || secret == null || token == null || expiry == null) {
            throw AwsErrors.foreign("no credentials in the response");
        }
        return key(id.strip(), secret.strip(), Optional.of(token.strip()))
                .map(key -> new ExpiringCredentials(key, expiry))
                .orElseThrow(() -> AwsErrors.foreign("malformed credentials in the response"));
    }

    static boolean isHeaderValue(String text) {
        return text.chars().allMatch(c -> c >= ' ' && c < 0x7F);
    }

    /**
     * Parses the JSON document of the metadata service, a container endpoint or a credential process.
     *
     * @param malformed creates the error from a description of the document, which quotes nothing because it could be a secret
     */
    static ExpiringCredentials parse(String json, Function<String, RollcallException> malformed) {
        JsonObject document = object(json);
        Optional<String> token = field(document, "SessionToken").or(() -> field(document, "Token"));
        AwsCredentials key = field(document, "AccessKeyId")
                .flatMap(id -> field(document, "SecretAccessKey").flatMap(secret -> key(id, secret, token)))
                .orElseThrow(() -> malformed.apply("no JSON with AccessKeyId and SecretAccessKey"));
        Instant expiry = field(document, "Expiration")
                .map(text -> time(text)
                        .orElseThrow(
                                () -> malformed.apply("an Expiration that is not a time such as 2026-01-31T12:00:00Z")))
                .orElse(Instant.MAX);
        return new ExpiringCredentials(key, expiry);
    }

    static JsonObject object(String json) {
        try {
            return JsonParser.parseString(json) instanceof JsonObject document ? document : new JsonObject();
        } catch (JsonParseException e) {
            return new JsonObject();
        }
    }

    /** Like the AWS CLI, this accepts both forms of ISO 8601, the format of HTTP, and the output of {@code date -u}. */
    static Optional<Instant> time(String text) {
        String iso = text.replaceFirst("(?i) ?(UTC|GMT)$", "")
                .replaceFirst(" ([+-]\\d)", "$1")
                .replace(' ', 'T')
                .replaceFirst("(?i)^(\\d{4})(\\d\\d)(\\d\\d)T", "$1-$2-$3T")
                .replaceFirst("(?i)T(\\d\\d)(\\d\\d)(\\d\\d)", "T$1:$2:$3")
                .replaceFirst("(?i)T(\\d\\d)(\\d\\d)", "T$1:$2")
                .replaceFirst("(:\\d\\d),(\\d)", "$1.$2")
                .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
        return time(iso, DateTimeFormatter.ISO_OFFSET_DATE_TIME)
                .or(() -> time(iso + "Z", DateTimeFormatter.ISO_OFFSET_DATE_TIME))
                .or(() -> time(text, DateTimeFormatter.RFC_1123_DATE_TIME))
                .or(() -> time(
                        text.replaceAll(" +", " ").replace("UTC", "Z"),
                        DateTimeFormatter.ofPattern("EEE MMM d HH:mm:ss X uuuu", Locale.US)));
    }

    private static Optional<Instant> time(String text, DateTimeFormatter format) {
        try {
            return Optional.of(OffsetDateTime.parse(text, format).toInstant());
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    static Optional<String> field(JsonObject document, String name) {
        return Optional.ofNullable(document.get(name))
                .filter(JsonElement::isJsonPrimitive)
                .map(value -> value.getAsString().strip())
                .filter(value -> !value.isEmpty());
    }
}
