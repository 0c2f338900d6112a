package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.charset.StandardCharsets;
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

    static BackupLocation parse(String url) {
        if (!url.startsWith(SCHEME)) {
            // The value is not repeated, because a URL of another kind can contain a password or a signature.
            throw invalid("expected s3://BUCKET/PREFIX");
        }
        String[] parts = url.substring(SCHEME.length()).split("/", 2);
        if (!parts[0].matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
            throw invalid("a bucket name has 3 to 63 lower-case letters, digits, dots and hyphens");
        }
        String path = parts.length == 1 ? "" : parts[1];
        if (path.isEmpty()) {
            return new BackupLocation(parts[0], "");
        }
        if (path.getBytes(StandardCharsets.UTF_8).length > MAX_PREFIX_BYTES) {
            throw invalid("the prefix is longer than " + MAX_PREFIX_BYTES + " bytes");
        }
        String folder = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        if (Stream.of(folder.split("/", -1)).anyMatch(part -> part.matches("\\.{0,2}"))) {
            throw invalid("the prefix must not contain an empty part, '.' or '..'");
        }
        if (folder.chars().anyMatch(Character::isISOControl)) {
            throw invalid("the prefix must not contain control characters");
        }
        return new BackupLocation(parts[0], folder + "/");
    }

    /** Returns the URL without a trailing slash. */
    String url() {
        return SCHEME + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
    }

    private static RollcallException invalid(String reason) {
        return new RollcallException(ExitCode.USAGE, "--backup-url is not valid: " + reason);
    }
}
