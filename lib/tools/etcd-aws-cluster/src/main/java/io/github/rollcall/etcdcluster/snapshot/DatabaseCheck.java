package io.github.rollcall.etcdcluster.snapshot;

import io.github.rollcall.etcd.internal.AlarmNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the structure of an etcd database, as {@code etcdutl snapshot status} does. The digest of a snapshot cannot replace this
 * check, because etcd computes it from the file as it is, with any damage.
 *
 * <p>The format has no checksums for the data, so changed bytes within a value are not detected.
 */
@NullMarked
public final class DatabaseCheck implements BoltTree.Visitor {
    /** A revision is stored as two big-endian numbers with an underscore between them. A deletion has one more byte. */
    private static final int REVISION_BYTES = 17;

    private static final Set<String> COMPACTION_KEYS = Set.of("scheduledCompactRev", "finishedCompactRev");
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private final PageReader file;
    private final Set<String> buckets = new HashSet<>();
    private final List<DatabaseSummary.Alarm> alarms = new ArrayList<>();
    private long revision = 1;
    private boolean hasBumpEntry;

    /** The position in the record that is being checked. */
    private long cursor;

    private DatabaseCheck(PageReader file) {
        this.file = file;
    }

    /**
     * Checks a snapshot, or a database file that no process is writing.
     *
     * @throws DamagedDatabaseException if the file is damaged or is not an etcd database
     */
    public static DatabaseSummary check(Path database) throws IOException, DamagedDatabaseException {
        try (FileChannel channel = FileChannel.open(database)) {
            return check(channel);
        }
    }

    /**
     * Returns the length of the part of a member's file that a snapshot would contain. etcd allocates at least 16 MiB in advance.
     * If that length cannot be determined, this is the size of the file, and {@link #check} reports the damage.
     */
    public static long usedBytes(FileChannel database) throws IOException {
        try {
            BoltMeta meta = BoltMeta.read(new PageReader(database), database.size());
            return meta.pages() * meta.pageSize();
        } catch (DamagedDatabaseException e) {
            return database.size();
        }
    }

    /** Checks an open file, as {@link #check(Path)} does. */
    public static DatabaseSummary check(FileChannel database) throws IOException, DamagedDatabaseException {
        PageReader file = new PageReader(database);
        DatabaseCheck check = new DatabaseCheck(file);
        new BoltTree(file, BoltMeta.read(file, database.size()), check).walk();
        for (String required : List.of("key", "meta")) {
            if (!check.buckets.contains(required)) {
                throw new DamagedDatabaseException("it lacks etcd's bucket '" + required + "'");
            }
        }
        return new DatabaseSummary(check.revision, List.copyOf(check.alarms), check.hasBumpEntry);
    }

    @Override
    public boolean enter(String bucket) {
        buckets.add(bucket);
        return true;
    }

    @Override
    public void entry(String bucket, byte[] key, long position, long length)
            throws IOException, DamagedDatabaseException {
        if (bucket.equals("key")) {
            if (key.length < REVISION_BYTES || key.length > REVISION_BYTES + 1 || key[Long.BYTES] != '_') {
                throw new DamagedDatabaseException("the entry after revision " + revision + " has no valid revision");
            }
            long own = ByteBuffer.wrap(key).getLong();
            if (!isProtobuf(position, position + length)) {
                throw new DamagedDatabaseException("the entry of revision " + own + " cannot be decoded");
            }
            revision = Math.max(revision, own);
            hasBumpEntry |= length == 0;
        } else if (bucket.equals("alarm")) {
            // The key, which precedes the value, is the whole record.
            alarms.add(alarm(position - key.length, position));
        } else if (bucket.equals("meta")
                && length == REVISION_BYTES
                && COMPACTION_KEYS.contains(new String(key, StandardCharsets.UTF_8))) {
            // A compaction can remove the entry of the last revision.
            revision = Math.max(
                    revision, ByteBuffer.wrap(file.bytes(position, Long.BYTES)).getLong());
        }
    }

    private DatabaseSummary.Alarm alarm(long start, long end) throws IOException, DamagedDatabaseException {
        long memberId = 0;
        long type = 0;
        cursor = start;
        while (cursor < end) {
            long field = varint(end) >>> 3;
            long value = varint(end);
            memberId = field == 1 ? value : memberId;
            type = field == 2 ? value : type;
        }
        if (cursor > end) {
            throw new DamagedDatabaseException("an alarm cannot be decoded");
        }
        return new DatabaseSummary.Alarm(memberId, AlarmNames.of((int) type));
    }

    /** Returns true if the bytes are a sequence of protobuf fields of the two kinds that etcd's {@code KeyValue} has. */
    private boolean isProtobuf(long start, long end) throws IOException {
        cursor = start;
        while (cursor < end) {
            long tag = varint(end);
            long number = varint(end);
            long kind = tag & 7;
            if (tag >>> 3 == 0 || cursor > end || (kind != VARINT && kind != LENGTH_DELIMITED)) {
                return false;
            }
            if (kind == LENGTH_DELIMITED) {
                if (number < 0 || number > end - cursor) {
                    return false;
                }
                cursor += number;
            }
        }
        return true;
    }

    /** Reads a number, and leaves the cursor beyond the end if the number is incomplete. */
    private long varint(long end) throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && cursor < end; shift += 7) {
            int next = file.unsignedByte(cursor++);
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        cursor = end + 1;
        return 0;
    }
}
