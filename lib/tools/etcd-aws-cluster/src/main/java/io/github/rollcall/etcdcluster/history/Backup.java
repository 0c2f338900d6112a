package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A stored etcd snapshot. The object's name holds every field except the size, so one listing describes all backups. A
 * snapshot that Rollcall did not name has 0 as its cluster ID and its revision. Immutable.
 *
 * @param key the S3 key, including the prefix
 * @param time when the snapshot was started, according to the host that took it
 * @param clusterId the ID of the source cluster, unsigned
 * @param revision the revision just before the snapshot; the snapshot contains at least this revision
 * @param etcdVersion the version of the member that sent the snapshot
 * @param digest the first 16 hexadecimal digits of the SHA-256 digest that etcd appends to the snapshot
 * @param size the size in bytes
 */
@NullMarked
public record Backup(
        String key, Instant time, long clusterId, long revision, String etcdVersion, String digest, long size) {
    /** Sorts backups from the newest to the oldest. */
    public static final Comparator<Backup> NEWEST_FIRST = Comparator.comparing(Backup::time)
            .thenComparingLong(Backup::revision)
            .thenComparing(Backup::key)
            .reversed();

    public static final int DIGEST_DIGITS = 16;

    /** Marks the name of a backup from a member that had no quorum. */
    private static final String NO_QUORUM = "_noquorum";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final String VERSION = "[0-9A-Za-z.-]{1,40}";
    private static final Pattern NAME = Pattern.compile("(\\d{8}T\\d{6}\\.\\d{3}Z)_([0-9a-f]{1,16})_r(\\d{1,18})_v("
            + VERSION + ")_([0-9a-f]{16})(?:" + NO_QUORUM + ")?\\.db");

    /** Returns the last part of the key, without the prefix. */
    public String name() {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    /** Returns the cluster ID in hexadecimal, as etcd logs it. */
    public String cluster() {
        return Long.toHexString(clusterId);
    }

    /** Returns the key and the main facts, for use in a message. */
    public String describe() {
        if (clusterId == 0) {
            return "%s (uploaded %s)".formatted(key, time.truncatedTo(ChronoUnit.SECONDS));
        }
        return "%s (taken %s, revision %s, cluster %s)"
                .formatted(key, time.truncatedTo(ChronoUnit.SECONDS), revision, cluster());
    }

    /** Names the backup of a snapshot. The prefix is empty or ends with a slash. */
    public static Backup of(String prefix, Snapshot snapshot) {
        Snapshot.Origin origin = snapshot.origin();
        Instant time = origin.time().truncatedTo(ChronoUnit.MILLIS);
        String reported = origin.etcdVersion().replace('+', '-');
        String version = reported.matches(VERSION) ? reported : "unknown";
        String digest = snapshot.digest().substring(0, DIGEST_DIGITS);
        String mark = origin.quorum() == Snapshot.Quorum.CONFIRMED ? "" : NO_QUORUM;
        String name = "%s_%s_r%s_v%s_%s%s.db"
                .formatted(
                        TIME.format(time),
                        Long.toHexString(origin.clusterId()),
                        origin.revision(),
                        version,
                        digest,
                        mark);
        return new Backup(prefix + name, time, origin.clusterId(), origin.revision(), version, digest, snapshot.size());
    }

    /** Returns the backup with this key, or empty if the key is not the name of a backup directly below the prefix. */
    public static Optional<Backup> parse(String prefix, String key, long size) {
        Matcher name = NAME.matcher(key.startsWith(prefix) ? key.substring(prefix.length()) : "");
        if (!name.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Backup(
                    key,
                    TIME.parse(name.group(1), Instant::from),
                    Long.parseUnsignedLong(name.group(2), 16),
                    Long.parseLong(name.group(3)),
                    name.group(4),
                    name.group(5),
                    size));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
