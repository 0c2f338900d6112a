package io.github.rollcall.aws.internal.credentials;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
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

    static boolean isHeaderValue(String text) {
        return text.chars().allMatch(c -> c >= ' ' && c < 0x7F);
    }

    /**
     * Parses the JSON document of the metadata service, a container endpoint or a credential process.
     *
     * @return empty if the document is malformed; no reason is given, because it could quote a secret
     */
    static Optional<ExpiringCredentials> parse(String json) {
        try {
            if (!(JsonParser.parseString(json) instanceof JsonObject document)) {
                return Optional.empty();
            }
            Optional<String> token = field(document, "SessionToken").or(() -> field(document, "Token"));
            Instant expiry =
                    field(document, "Expiration").map(ExpiringCredentials::time).orElse(Instant.MAX);
            return field(document, "AccessKeyId")
                    .flatMap(id -> field(document, "SecretAccessKey").flatMap(secret -> key(id, secret, token)))
                    .map(key -> new ExpiringCredentials(key, expiry));
        } catch (JsonParseException | DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static Instant time(String text) {
        // The AWS CLI also accepts a zone name for UTC, and spaces between the parts.
        String iso = text.replaceFirst("(?i) ?(UTC|GMT)$", "")
                .replaceFirst(" ([+-]\\d)", "$1")
                .replace(' ', 'T')
                .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
        try {
            return OffsetDateTime.parse(iso).toInstant();
        } catch (DateTimeParseException withoutOffset) {
            return LocalDateTime.parse(iso).toInstant(ZoneOffset.UTC);
        }
    }

    private static Optional<String> field(JsonObject document, String name) {
        return Optional.ofNullable(document.get(name))
                .filter(JsonElement::isJsonPrimitive)
                .map(value -> value.getAsString().strip())
                .filter(value -> !value.isEmpty());
    }
}
