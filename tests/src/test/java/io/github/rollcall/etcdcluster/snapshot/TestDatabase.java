package io.github.rollcall.etcdcluster.snapshot;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Builds the smallest files that pass {@link DatabaseCheck}, for tests that need a snapshot but no etcd. */
public final class TestDatabase {
    private static final int PAGE = 4096;

    private TestDatabase() {}

    /** Returns a database with one entry at the revision. Page 2 lists the buckets, and page 3 holds the entry. */
    public static byte[] of(long revision, int valueBytes) {
        int overflow = (valueBytes + 64) / PAGE;
        int pages = 4 + overflow;
        ByteBuffer file = ByteBuffer.allocate(pages * PAGE).order(ByteOrder.LITTLE_ENDIAN);
        for (int id = 0; id < 2; id++) {
            page(file, id, 0x04, 0, 0);
            file.putInt(0xED0CDAED).putInt(2).putInt(PAGE).putInt(0);
            file.putLong(2).putLong(0).putLong(-1).putLong(pages).putLong(id);
            long hash = 0xcbf29ce484222325L;
            for (int i = file.position() - 56; i < file.position(); i++) {
                hash = (hash ^ Byte.toUnsignedLong(file.get(i))) * 0x100000001b3L;
            }
            file.putLong(hash);
        }

        page(file, 2, 0x02, 2, 0);
        file.putInt(1).putInt(32).putInt(3).putInt(16);
        file.putInt(1).putInt(16 + 3 + 16).putInt(4).putInt(32);
        file.put("key".getBytes(StandardCharsets.UTF_8)).putLong(3).putLong(0);
        file.put("meta".getBytes(StandardCharsets.UTF_8)).putLong(0).putLong(0);
        file.putLong(0).putShort((short) 0x02);

        page(file, 3, 0x02, 1, overflow);
        file.putInt(0).putInt(16).putInt(17).putInt(5 + valueBytes);
        file.putLong(Long.reverseBytes(revision)).put((byte) '_').putLong(0);
        file.put((byte) 0x2a);
        for (int i = 0; i < 4; i++) {
            file.put((byte) ((valueBytes >>> (7 * i) & 0x7f) | (i < 3 ? 0x80 : 0)));
        }
        byte[] value = new byte[valueBytes];
        new Random(valueBytes).nextBytes(value);
        return file.put(value).array();
    }

    /** Returns a database as {@link #of} does, with a CORRUPT alarm for a member whose ID is below 128. */
    public static byte[] withAlarm(long revision, int memberId) {
        return withEntry(revision, "alarm", new byte[] {0x08, (byte) memberId, 0x10, 2}, "");
    }

    /** Returns a database as {@link #of} does, with one more bucket. That bucket is inline and has one entry. */
    public static byte[] withEntry(long revision, String bucket, byte[] key, String value) {
        ByteBuffer inline =
                ByteBuffer.allocate(48 + key.length + value.length()).order(ByteOrder.LITTLE_ENDIAN);
        inline.position(24).putShort((short) 0x02).putShort((short) 1).putInt(0);
        inline.putInt(0).putInt(16).putInt(key.length).putInt(value.length());
        inline.put(key).put(value.getBytes(StandardCharsets.US_ASCII));
        Map<String, byte[]> buckets = new TreeMap<>(Map.of(bucket, inline.array()));
        buckets.put("key", ByteBuffer.allocate(16).put(0, (byte) 3).array());
        buckets.put("meta", ByteBuffer.allocate(32).put(24, (byte) 0x02).array());

        ByteBuffer file = ByteBuffer.wrap(of(revision, 1)).order(ByteOrder.LITTLE_ENDIAN);
        page(file, 2, 0x02, buckets.size(), 0);
        int offset = 16 * buckets.size();
        for (Map.Entry<String, byte[]> entry : buckets.entrySet()) {
            file.putInt(1).putInt(offset).putInt(entry.getKey().length()).putInt(entry.getValue().length);
            offset += entry.getKey().length() + entry.getValue().length - 16;
        }
        buckets.forEach((name, content) ->
                file.put(name.getBytes(StandardCharsets.US_ASCII)).put(content));
        return file.array();
    }

    /** Returns the snapshot of a database. */
    public static byte[] withDigest(byte[] database) {
        byte[] bytes = Arrays.copyOf(database, database.length + 32);
        System.arraycopy(SnapshotDigest.sha256().digest(database), 0, bytes, database.length, 32);
        return bytes;
    }

    private static void page(ByteBuffer file, int id, int flags, int count, int overflow) {
        file.position(id * PAGE);
        file.putLong(id).putShort((short) flags).putShort((short) count).putInt(overflow);
    }
}
