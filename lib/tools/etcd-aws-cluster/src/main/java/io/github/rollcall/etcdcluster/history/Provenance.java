package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.internal.HttpUrls;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where a backup comes from. It is stored as the object's user metadata, so that it appears and is deleted together with the
 * backup, and version 0.3.0 ignores it. Immutable.
 *
 * @param group the Auto Scaling group, as far as it is known
 * @param history the number of the backup's {@link History}, or {@link #UNNUMBERED}
 * @param newestSeen the highest history number that the store had when the backup was taken
 * @param start how the history began
 * @param restoredFrom the key of the backup that the cluster was restored from, or empty
 * @param members the members that the cluster had
 * @param retention the retention policies in force
 * @param isSuspect true if a CORRUPT alarm applied to the member that sent the data
 */
@NullMarked
public record Provenance(
        GroupId group,
        long history,
        long newestSeen,
        Start start,
        String restoredFrom,
        List<EtcdMember> members,
        RecordedPolicy retention,
        boolean isSuspect) {
    /**
     * How a history began. Each backup repeats this, because retention deletes the first one.
     *
     * @param time the time of the first backup or of the restore
     * @param isUpgraded true if an earlier release started the history
     */
    public record Start(Instant time, boolean isUpgraded) {
        /** What a backup of an earlier release has. Its time is later than any other. */
        public static final Start UNRECORDED = new Start(Instant.MAX, true);
    }

    /** The history number of a backup from version 0.3.0, or of a backup that was taken while the store could not be listed. */
    public static final long UNNUMBERED = 0;

    /** The provenance of an object without this metadata. */
    public static final Provenance NONE = unnumbered(GroupId.UNKNOWN, List.of(), false);

    private static final String GROUP = "rollcall-group";
    private static final String REGION = "rollcall-region";
    private static final String ACCOUNT = "rollcall-account";
    private static final String STARTED = "rollcall-started";
    private static final String UPGRADED = "rollcall-upgraded";
    private static final String HISTORY = "rollcall-history";
    private static final String NEWEST_SEEN = "rollcall-newest-seen";
    static final String RESTORED_FROM = "rollcall-restored-from";
    private static final String MEMBERS = "rollcall-members";
    private static final String RETENTION = "rollcall-retention";
    private static final String WATCH_RETENTION = "rollcall-watch-retention";
    private static final String SUSPECT = "rollcall-suspect";

    /** S3 allows 2 KiB for the names and values of all user metadata. The remainder is for the store's own marker. */
    private static final int MAX_BYTES = 1950;

    private static final int MAX_KEY_BYTES = 500;

    /** Returns the provenance of a backup that is taken while the store cannot be listed. */
    public static Provenance unnumbered(GroupId group, List<EtcdMember> members, boolean isSuspect) {
        return new Provenance(group, UNNUMBERED, 0, Start.UNRECORDED, "", members, RecordedPolicy.NONE, isSuspect);
    }

    /** Returns the provenance of a history of which only the number is known. */
    static Provenance ofNumber(long number) {
        return new Provenance(
                GroupId.UNKNOWN, number, number, Start.UNRECORDED, "", List.of(), RecordedPolicy.NONE, false);
    }

    /** Reads user metadata with names in lower case. A value that is missing or malformed counts as not recorded. */
    public static Provenance of(Map<String, String> metadata) {
        return new Provenance(
                new GroupId(
                        decode(metadata.getOrDefault(GROUP, "")),
                        decode(metadata.getOrDefault(REGION, "")),
                        decode(metadata.getOrDefault(ACCOUNT, ""))),
                number(metadata.getOrDefault(HISTORY, "")),
                number(metadata.getOrDefault(NEWEST_SEEN, "")),
                start(metadata),
                decode(metadata.getOrDefault(RESTORED_FROM, "")),
                Stream.of(metadata.getOrDefault(MEMBERS, "").split(",", -1))
                        .flatMap(text -> member(text).stream())
                        .toList(),
                new RecordedPolicy(metadata.getOrDefault(RETENTION, ""), metadata.getOrDefault(WATCH_RETENTION, "")),
                metadata.containsKey(SUSPECT));
    }

    /** Returns the user metadata. The last members are left out if it would exceed S3's limit. */
    public Map<String, String> toMetadata() {
        Map<String, String> metadata = new TreeMap<>();
        metadata.put(GROUP, encode(group.name()));
        metadata.put(REGION, encode(group.region()));
        metadata.put(ACCOUNT, encode(group.account()));
        if (!start.equals(Start.UNRECORDED)) {
            metadata.put(STARTED, start.time().toString());
            metadata.put(UPGRADED, start.isUpgraded() ? "true" : "");
        }
        metadata.put(HISTORY, Long.toString(history));
        metadata.put(NEWEST_SEEN, Long.toString(newestSeen));
        metadata.put(
                RESTORED_FROM,
                Stream.of(restoredFrom, parentName())
                        .map(Provenance::encode)
                        .filter(key -> key.length() <= MAX_KEY_BYTES)
                        .findFirst()
                        .orElse(""));
        metadata.put(RETENTION, retention.current());
        metadata.put(WATCH_RETENTION, retention.ofWatch());
        metadata.put(SUSPECT, isSuspect ? "CORRUPT" : "");
        int room = MAX_BYTES
                - MEMBERS.length()
                - metadata.entrySet().stream()
                        .mapToInt(entry ->
                                entry.getKey().length() + entry.getValue().length())
                        .sum();
        List<String> fitting = new ArrayList<>();
        for (EtcdMember member : members) {
            String text = format(member);
            room -= text.length() + 1;
            if (room >= 0) {
                fitting.add(text);
            }
        }
        metadata.put(MEMBERS, String.join(",", fitting));
        metadata.values().removeIf(String::isEmpty);
        return metadata;
    }

    /** Returns true if the backup states which history it belongs to. */
    public boolean isNumbered() {
        return history != UNNUMBERED;
    }

    /** Returns {@link #restoredFrom} without its prefix, which changes if the store is copied. */
    public String parentName() {
        return restoredFrom.substring(restoredFrom.lastIndexOf('/') + 1);
    }

    /** Returns a copy with another retention policy. */
    public Provenance withRetention(RecordedPolicy policy) {
        return new Provenance(group, history, newestSeen, start, restoredFrom, members, policy, isSuspect);
    }

    /** Fills in what an earlier release left out, from an older backup or the record of the same history. */
    Provenance completedBy(Provenance older) {
        Start known = start.equals(Start.UNRECORDED) ? older.start : start;
        return new Provenance(
                group.completedBy(older.group),
                history,
                newestSeen,
                known,
                restoredFrom,
                members,
                retention,
                isSuspect);
    }

    private static Start start(Map<String, String> metadata) {
        if (!metadata.containsKey(STARTED)) {
            return Start.UNRECORDED;
        }
        try {
            return new Start(Instant.parse(metadata.get(STARTED)), metadata.containsKey(UPGRADED));
        } catch (DateTimeParseException malformed) {
            return Start.UNRECORDED;
        }
    }

    private static String format(EtcdMember member) {
        String clientUrl = member.hasStarted() ? member.clientUrls().get(0) : "";
        return String.join(
                ";",
                member.hexId(),
                encode(member.name()),
                encode(member.peerUrls().get(0)),
                encode(clientUrl));
    }

    private static Optional<EtcdMember> member(String text) {
        List<String> fields =
                Stream.of(text.split(";", -1)).map(Provenance::decode).toList();
        if (fields.size() < 4 || !fields.get(0).matches("[0-9a-f]{1,16}") || !isHttp(fields.get(2))) {
            return Optional.empty();
        }
        return Optional.of(new EtcdMember(
                Long.parseUnsignedLong(fields.get(0), 16),
                fields.get(1),
                List.of(fields.get(2)),
                isHttp(fields.get(3)) ? List.of(fields.get(3)) : List.of(),
                false));
    }

    private static boolean isHttp(String url) {
        return HttpUrls.parse(url)
                .filter(uri -> HttpUrls.isValid(uri) && uri.getPort() > 0)
                .isPresent();
    }

    private static long number(String text) {
        return text.matches("\\d{1,15}") ? Long.parseLong(text) : 0;
    }

    /** Metadata travels in HTTP headers, which allow only ASCII. Colons and slashes stay readable. */
    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("%3A", ":")
                .replace("%2F", "/");
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }
}
