package io.github.rollcall.etcd;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.NullMarked;

/** The smallest snapshot that passes the checks of a backup, for {@link CannedEtcd}. It is a bbolt file with two empty buckets. */
@NullMarked
final class CannedSnapshot {
    private static final int PAGE_BYTES = 512;
    private static final int PAGES = 3;
    private static final int ROOT_PAGE = 2;
    private static final int DIGEST_BYTES = 32;

    /** The size of a page header, of an element and of a bucket header. */
    private static final int HEADER_BYTES = 16;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final long NO_FREELIST = -1;
    private static final short LEAF_PAGE = 0x02;
    private static final int BUCKET_ELEMENT = 0x01;

    private CannedSnapshot() {}

    static byte[] bytes() {
        ByteBuffer file = ByteBuffer.allocate(PAGES * PAGE_BYTES + DIGEST_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        writeMetaPage(file);
        writeRootPage(file, "key", "meta");
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            sha256.update(file.array(), 0, PAGES * PAGE_BYTES);
            return file.put(PAGES * PAGE_BYTES, sha256.digest()).array();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void writeMetaPage(ByteBuffer file) {
        file.position(HEADER_BYTES)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(PAGE_BYTES)
                .putInt(0);
        file.putLong(ROOT_PAGE).putLong(0).putLong(NO_FREELIST).putLong(PAGES).putLong(0);
        long fnv1a = 0xcbf29ce484222325L;
        for (int i = HEADER_BYTES; i < file.position(); i++) {
            fnv1a = (fnv1a ^ Byte.toUnsignedLong(file.get(i))) * 0x100000001b3L;
        }
        file.putLong(fnv1a);
    }

    /** Each bucket is stored inline, as a bucket header followed by an empty leaf. */
    private static void writeRootPage(ByteBuffer file, String... buckets) {
        file.position(ROOT_PAGE * PAGE_BYTES);
        file.putLong(ROOT_PAGE)
                .putShort(LEAF_PAGE)
                .putShort((short) buckets.length)
                .putInt(0);
        int entry = file.position() + buckets.length * HEADER_BYTES;
        for (String name : buckets) {
            int distance = entry - file.position();
            file.putInt(BUCKET_ELEMENT).putInt(distance).putInt(name.length()).putInt(2 * HEADER_BYTES);
            file.put(entry, name.getBytes(StandardCharsets.US_ASCII));
            file.putShort(entry + name.length() + HEADER_BYTES + Long.BYTES, LEAF_PAGE);
            entry += name.length() + 2 * HEADER_BYTES;
        }
    }
}
