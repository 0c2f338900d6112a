package io.github.rollcall.etcdcluster.backup.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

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
