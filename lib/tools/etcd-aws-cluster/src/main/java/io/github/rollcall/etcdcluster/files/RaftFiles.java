package io.github.rollcall.etcdcluster.files;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.UnsafeByteOperations;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.tool.Log;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Corrects the member list of a database. etcd 3.5.1 to 3.5.19 add and remove members there, but never update them
 * (etcd-io/etcd#19557). The files do not name the patch release that wrote them, so every list is corrected.
 *
 * <p>Like a starting etcd, this class reads the newest Raft snapshot and the log entries after it. It also applies entries that are
 * not marked as committed, because a crash can lose that mark.
 */
@NullMarked
final class RaftFiles {
    /** This limit protects the heap. By default, etcd accepts requests of up to 1.5 MiB. */
    private static final int MOST_BYTES = 4 << 20;

    private static final int ENTRY_RECORD = 2;
    private static final int CONF_CHANGE_ENTRY = 1;
    private static final int ADD_VOTER = 0;
    private static final int UPDATE_NODE = 2;
    private static final Pattern ATTRIBUTES_KEY = Pattern.compile("/0/members/(\\p{XDigit}+)/attributes");

    private RaftFiles() {}

    /**
     * Returns the list with all updates, or unchanged if the files cannot be read. The files may be in use by etcd.
     *
     * @param log the files of the write-ahead log, oldest first
     */
    static EtcdMembership correct(EtcdMembership inDatabase, Path snapDir, List<Path> log) {
        try {
            Optional<Path> snapshot = newestSnapshot(snapDir);
            List<MemberUpdate> updates = new ArrayList<>();
            if (snapshot.isPresent()) {
                updates.addAll(inSnapshot(snapshot.get()));
            }
            updates.addAll(inLog(log, snapshot.map(RaftFiles::index).orElse(0L)));
            EtcdMembership cluster = inDatabase;
            for (MemberUpdate update : updates) {
                cluster = update.confirmedBy(inDatabase).applyTo(cluster);
            }
            return cluster;
        } catch (IOException | RuntimeException unreadable) {
            Log.of(snapDir.toString()).trace(unreadable);
            return inDatabase;
        }
    }

    private static Optional<Path> newestSnapshot(Path snapDir) throws IOException {
        try (Stream<Path> files = Files.list(snapDir)) {
            return files.filter(file -> file.toString().endsWith(".snap")).max(Comparator.naturalOrder());
        }
    }

    /** A file's name ends in the index of a snapshot's last entry, or of a log file's first entry. */
    private static long index(Path file) {
        String name = file.toString();
        return Long.parseLong(name.substring(name.lastIndexOf('-') + 1, name.lastIndexOf('.')), 16);
    }

    private static List<MemberUpdate> inSnapshot(Path file) throws IOException {
        JsonObject members = RaftSnapshot.members(file);
        List<MemberUpdate> updates = new ArrayList<>();
        for (String hexId : members.keySet()) {
            long id = Long.parseUnsignedLong(hexId, 16);
            JsonObject keys = children(members, hexId);
            JsonObject raft = value(keys, "raftAttributes");
            updates.add(new MemberUpdate.PeerUrls(id, strings(raft, "peerURLs")));
            // etcd omits this field if it is false.
            if (!raft.has("isLearner")) {
                updates.add(new MemberUpdate.Voting(id));
            }
            if (keys.has("attributes")) {
                updates.add(attributes(id, value(keys, "attributes")));
            }
        }
        return updates;
    }

    private static List<MemberUpdate> inLog(List<Path> log, long snapshotIndex) throws IOException {
        Path first = log.stream()
                .filter(file -> index(file) <= snapshotIndex)
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> new IOException("the write-ahead log starts after the entry " + snapshotIndex));
        NavigableMap<Long, MemberUpdate> byIndex = new TreeMap<>();
        for (Path file : log.subList(log.indexOf(first), log.size())) {
            readLogFile(file, byIndex);
        }
        return List.copyOf(byIndex.tailMap(snapshotIndex, false).values());
    }

    /** Each record follows its length, and is padded to 8 bytes. The unused end of a file is filled with zeros. */
    private static void readLogFile(Path file, NavigableMap<Long, MemberUpdate> byIndex) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            for (int length = nextLength(in); length > 0; length = nextLength(in)) {
                if (length > MOST_BYTES) {
                    in.skipNBytes(length);
                } else {
                    byte[] record = new byte[length];
                    in.readFully(record);
                    readRecord(message(record), byIndex);
                }
                in.skipNBytes(Math.floorMod(-length, Long.BYTES));
            }
        } catch (EOFException end) {
            // etcd removes the zeros from a full file.
        }
    }

    /** The upper four bytes hold only the size of the padding. */
    private static int nextLength(DataInputStream in) throws IOException {
        return (int) Long.reverseBytes(in.readLong());
    }

    private static void readRecord(ProtoMessage record, NavigableMap<Long, MemberUpdate> byIndex) {
        try {
            if (record.number(ProtoField.RECORD_TYPE) == ENTRY_RECORD) {
                ProtoMessage entry = record.message(ProtoField.RECORD_DATA);
                ProtoMessage data = entry.message(ProtoField.ENTRY_DATA);
                Optional<MemberUpdate> update =
                        entry.number(ProtoField.ENTRY_TYPE) == CONF_CHANGE_ENTRY ? inConfChange(data) : inRequest(data);
                long index = entry.number(ProtoField.ENTRY_INDEX);
                if (index > 0) {
                    // A new leader replaces uncommitted entries by writing their indexes again.
                    byIndex.tailMap(index).clear();
                    update.ifPresent(found -> byIndex.put(index, found));
                }
            }
        } catch (IOException | RuntimeException incomplete) {
            // A crash can leave a partly written record, which etcd discards too.
            Log.of("write-ahead log").trace(incomplete);
        }
    }

    private static Optional<MemberUpdate> inConfChange(ProtoMessage change) throws IOException {
        long id = change.number(ProtoField.CONF_CHANGE_MEMBER_ID);
        return switch ((int) change.number(ProtoField.CONF_CHANGE_TYPE)) {
            case ADD_VOTER -> Optional.of(new MemberUpdate.Voting(id));
            case UPDATE_NODE ->
                Optional.of(new MemberUpdate.RequestedPeerUrls(
                        id, strings(json(change.text(ProtoField.CONF_CHANGE_CONTEXT)), "peerURLs")));
            default -> Optional.empty();
        };
    }

    /** Before 3.6, a member publishes its attributes as a key of the v2 store. Later versions have a separate request. */
    private static Optional<MemberUpdate> inRequest(ProtoMessage request) throws IOException {
        if (request.text(ProtoField.V2_REQUEST_METHOD).equals("PUT")) {
            Matcher key = ATTRIBUTES_KEY.matcher(request.text(ProtoField.V2_REQUEST_PATH));
            return key.matches()
                    ? Optional.of(attributes(
                            Long.parseUnsignedLong(key.group(1), 16), json(request.text(ProtoField.V2_REQUEST_VALUE))))
                    : Optional.empty();
        }
        ProtoMessage member = request.message(ProtoField.REQUEST_SET_ATTRIBUTES);
        if (member.bytes().isEmpty()) {
            return Optional.empty();
        }
        ProtoMessage attributes = member.message(ProtoField.SET_ATTRIBUTES_VALUE);
        return Optional.of(new MemberUpdate.Attributes(
                member.number(ProtoField.SET_ATTRIBUTES_MEMBER_ID),
                attributes.text(ProtoField.ATTRIBUTES_NAME),
                attributes.texts(ProtoField.ATTRIBUTES_CLIENT_URLS)));
    }

    private static MemberUpdate attributes(long id, JsonObject json) {
        String name = json.has("name") ? json.get("name").getAsString() : "";
        return new MemberUpdate.Attributes(id, name, strings(json, "clientURLs"));
    }

    private static JsonObject children(JsonObject keys, String name) {
        return keys.getAsJsonObject(name).getAsJsonObject("Children");
    }

    private static JsonObject value(JsonObject keys, String name) {
        return json(keys.getAsJsonObject(name).get("Value").getAsString());
    }

    private static List<String> strings(JsonObject json, String name) {
        return json.has(name)
                ? json.getAsJsonArray(name).asList().stream()
                        .map(JsonElement::getAsString)
                        .toList()
                : List.of();
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static ProtoMessage message(byte[] bytes) {
        return new ProtoMessage(UnsafeByteOperations.unsafeWrap(bytes));
    }
}
