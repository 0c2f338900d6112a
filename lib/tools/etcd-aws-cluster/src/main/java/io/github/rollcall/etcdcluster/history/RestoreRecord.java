package io.github.rollcall.etcdcluster.history;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The small object that founders store when they restore a backup. It starts the new {@link History} before that history has a
 * backup, so a second loss cannot bring back the data that the restore abandoned. Immutable.
 *
 * @param clusterId the ID of the restored cluster
 * @param revision the revision at which the restored cluster starts, at least
 * @param bump the amount that was added to the backup's revision
 * @param attempt distinguishes restores of one backup that would otherwise have the same cluster ID; the first is 1
 * @param time when the restore was completed, according to the founder's clock
 * @param prefix the prefix of the store at that time, which version 0.4.0 did not record
 * @param provenance the group, the history's number, the restored backup and the founders
 */
@NullMarked
public record RestoreRecord(
        long clusterId,
        long revision,
        long bump,
        int attempt,
        Instant time,
        Optional<String> prefix,
        Provenance provenance) {
    /** A restore raises the revision by a multiple of this number, if etcd can do so. */
    public static final long BUMP_STEP = 1_000_000_000;

    private static final Pattern NAME = Pattern.compile("restore_(\\d{1,15})_([0-9a-f]{1,16})\\.json");

    /** Returns true if an object with this name, without the prefix, is a record. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns the history that a record starts, according to its name. */
    static History.Id idOf(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException(name + " is not the name of a record");
        }
        return new History.Id(Long.parseUnsignedLong(parts.group(2), 16), Long.parseLong(parts.group(1)));
    }

    /** Returns the key of the restored file after the store was copied to a prefix, or empty if the file was not in the store. */
    Optional<String> parentBelow(String newPrefix) {
        String key = provenance.restoredFrom();
        return prefix.filter(key::startsWith).map(old -> newPrefix + key.substring(old.length()));
    }

    /** Parses a record. Returns empty if the text is not a record. */
    static Optional<RestoreRecord> parse(String json) {
        try {
            Map<String, String> fields = new HashMap<>();
            JsonParser.parseString(json)
                    .getAsJsonObject()
                    .entrySet()
                    .forEach(
                            field -> fields.put(field.getKey(), field.getValue().getAsString()));
            RestoreRecord parsed = new RestoreRecord(
                    Long.parseUnsignedLong(fields.getOrDefault("cluster", ""), 16),
                    Long.parseLong(fields.getOrDefault("revision", "")),
                    Long.parseLong(fields.getOrDefault("bump", "")),
                    Integer.parseInt(fields.getOrDefault("attempt", "")),
                    Instant.parse(fields.getOrDefault("time", "")),
                    Optional.ofNullable(fields.get("prefix")),
                    Provenance.of(fields));
            return Optional.of(parsed).filter(found -> found.provenance.isNumbered());
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    String name() {
        return "restore_" + provenance.history() + "_" + Long.toHexString(clusterId) + ".json";
    }

    String toJson() {
        JsonObject fields = new JsonObject();
        fields.addProperty("cluster", Long.toHexString(clusterId));
        fields.addProperty("revision", revision);
        fields.addProperty("bump", bump);
        fields.addProperty("attempt", attempt);
        fields.addProperty("time", time.toString());
        prefix.ifPresent(text -> fields.addProperty("prefix", text));
        provenance.toMetadata().forEach(fields::addProperty);
        // The limit for keys in user metadata does not apply here.
        fields.addProperty(Provenance.RESTORED_FROM, Provenance.encode(provenance.restoredFrom()));
        return fields + "\n";
    }
}
