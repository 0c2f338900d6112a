package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The place of a store in S3, which is parsed from {@code s3://BUCKET/PREFIX}.
 *
 * @param bucket the name of the bucket
 * @param prefix the key prefix, which is empty or ends with a slash
 */
@NullMarked
public record S3Location(String bucket, String prefix) {
    private static final String SCHEME = "s3://";
    private static final String BUCKET_RULE = "a bucket name has 3 to 63 lower-case letters, digits, dots and hyphens";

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
            new Mistake("\\.db$", "names a file, not a folder; pass the key of a backup to --restore"));

    /**
     * Parses a URL, or fails with exit code 64.
     *
     * @param source the option or variable that an error names
     */
    public static S3Location parse(String url, String source) {
        String[] parts = bucketAndPath(url, source);
        if (!parts[0].matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
            throw invalid(source, BUCKET_RULE);
        }
        return of(parts[0], parts[1], source);
    }

    /**
     * Parses a URL in the wider syntax that job stores have always had. Surrounding white space and redundant slashes are dropped, so
     * that they do not separate nodes. The bucket can have a name that only old buckets and other stores allow.
     */
    public static S3Location parseLeniently(String url, String source) {
        String[] parts = bucketAndPath(url.strip(), source);
        if (!parts[0].matches("[A-Za-z0-9][\\w.-]{1,253}[A-Za-z0-9]")) {
            throw invalid(source, BUCKET_RULE);
        }
        return of(parts[0], parts[1].replaceAll("/+", "/").replaceFirst("^/", ""), source);
    }

    private static String[] bucketAndPath(String url, String source) {
        if (!url.startsWith(SCHEME)) {
            // The value is not repeated, because a URL of another kind can contain a password or a signature.
            throw invalid(source, "expected s3://BUCKET/PREFIX");
        }
        String[] parts = url.substring(SCHEME.length()).split("/", 2);
        return new String[] {parts[0], parts.length == 1 ? "" : parts[1]};
    }

    private static S3Location of(String bucket, String path, String source) {
        if (path.isEmpty()) {
            return new S3Location(bucket, "");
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
        return new S3Location(bucket, folder + "/");
    }

    /** Returns a phrase that explains why the prefix is probably not what was meant, or empty for an ordinary prefix. */
    public Optional<String> mistake() {
        String folder = prefix.isEmpty() ? "" : prefix.substring(0, prefix.length() - 1);
        return MISTAKES.stream()
                .filter(mistake -> mistake.pattern().matcher(folder).find())
                .findFirst()
                .map(mistake -> "the prefix '" + withoutQuery(folder) + "' " + mistake.reason());
    }

    /** Shortens a URL or a prefix for a message, because a query can contain a signature. */
    public static String withoutQuery(String text) {
        return text.replaceFirst("\\?.*", "?...");
    }

    /** Returns the URL without a trailing slash. */
    public String url() {
        return SCHEME + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
    }

    /** Returns the usage error for a URL. */
    public static RollcallException invalid(String source, String reason) {
        return new RollcallException(ExitCode.USAGE, source + " is not valid: " + reason);
    }
}
