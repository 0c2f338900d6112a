package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A parsed {@code --backup-url}.
 *
 * @param bucket the name of the bucket
 * @param prefix the key prefix, which is empty or ends with a slash
 */
@NullMarked
record BackupLocation(String bucket, String prefix) {
    private static final String SCHEME = "s3://";

    /** S3 allows 1,024 bytes per key, and the name of a backup takes up to 120. */
    private static final int MAX_PREFIX_BYTES = 900;

    /** Text that S3 allows in a key, but that is almost always a mistake in a URL. */
    private record Mistake(Pattern pattern, String reason) {
        Mistake(String pattern, String reason) {
            this(Pattern.compile(pattern), reason);
        }
    }

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake("#|\\s;", "contains a comment, which systemd and Docker keep as part of the value"),
            new Mistake("[\"'`\\p{Pi}\\p{Pf}]", "contains a quotation mark"),
            new Mistake("[${}<>]|(^|/)PREFIX(/|$)|%[a-zA-Z](/|$)", "contains a placeholder that was not replaced"),
            new Mistake("[?*\\\\|]", "contains a query, a wildcard, a backslash or a pipe"),
            new Mistake(
                    "(?<![\\p{L}\\p{N}]) | (?![\\p{L}\\p{N}])|[\\p{Z}\\p{Cf}&&[^ ]]",
                    "contains stray white space or an invisible character"),
            new Mistake("[,;:]$", "ends with a punctuation mark"),
            new Mistake("\\.db$", "names a file; pass the key of a backup to --restore"));

    static BackupLocation parse(String url) {
        return parse(url, "--backup-url");
    }

    /**
     * Parses a URL.
     *
     * @param source the option or variable that an error names
     */
    static BackupLocation parse(String url, String source) {
        if (!url.startsWith(SCHEME)) {
            // The value is not repeated, because a URL of another kind can contain a password or a signature.
            throw invalid(source, "expected s3://BUCKET/PREFIX");
        }
        String[] parts = url.substring(SCHEME.length()).split("/", 2);
        if (!parts[0].matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
            throw invalid(source, "a bucket name has 3 to 63 lower-case letters, digits, dots and hyphens");
        }
        String path = parts.length == 1 ? "" : parts[1];
        if (path.isEmpty()) {
            return new BackupLocation(parts[0], "");
        }
        if (path.getBytes(StandardCharsets.UTF_8).length > MAX_PREFIX_BYTES) {
            throw invalid(source, "the prefix is longer than " + MAX_PREFIX_BYTES + " bytes");
        }
        String folder = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        if (Stream.of(folder.split("/", -1)).anyMatch(part -> part.matches("\\.{0,2}"))) {
            throw invalid(source, "the prefix must not contain an empty part, '.' or '..'");
        }
        if (folder.chars().anyMatch(Character::isISOControl)) {
            throw invalid(source, "the prefix must not contain control characters");
        }
        return new BackupLocation(parts[0], folder + "/");
    }

    /** Returns a phrase that explains why the prefix is probably not what was meant, or empty for an ordinary prefix. */
    Optional<String> mistake() {
        String folder = prefix.isEmpty() ? "" : prefix.substring(0, prefix.length() - 1);
        return MISTAKES.stream()
                .filter(mistake -> mistake.pattern().matcher(folder).find())
                .findFirst()
                .map(mistake -> "the prefix '" + withoutQuery(folder) + "' " + mistake.reason());
    }

    /** Shortens a URL or a prefix for a message, because a query can contain a signature. */
    static String withoutQuery(String text) {
        return text.replaceFirst("\\?.*", "?...");
    }

    /** Returns the keys that the value of {@code --restore} can mean: a name below the prefix, a key, or a URL in this bucket. */
    List<String> keysFor(String value) {
        String inBucket = SCHEME + bucket + "/";
        if (value.isEmpty() || value.endsWith("/") || value.startsWith("/")) {
            return List.of();
        }
        if (value.contains("://")) {
            return value.startsWith(inBucket) ? List.of(value.substring(inBucket.length())) : List.of();
        }
        if (value.startsWith(prefix)) {
            return List.of(value);
        }
        // The usual policy denies access outside the prefix, so a mistyped word is not looked up there.
        return value.contains("/") ? List.of(prefix + value, value) : List.of(prefix + value);
    }

    /** Returns the URL without a trailing slash. */
    String url() {
        return SCHEME + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
    }

    private static RollcallException invalid(String source, String reason) {
        return new RollcallException(ExitCode.USAGE, source + " is not valid: " + reason);
    }
}
