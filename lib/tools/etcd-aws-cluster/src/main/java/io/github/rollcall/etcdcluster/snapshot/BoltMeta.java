package io.github.rollcall.etcdcluster.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The content of a meta page. A bbolt file starts with two of them, and the valid one with the later transaction applies.
 *
 * @param pageSize the size of a page in bytes
 * @param root the page of the bucket that contains all others
 * @param freelist the page that lists the free pages, or {@link #NO_FREELIST}
 * @param pages the number of pages in use, including free ones
 * @param transaction the number of the transaction that wrote the meta page
 */
@NullMarked
record BoltMeta(int pageSize, long root, long freelist, long pages, long transaction) {
    /** etcd normally stores no list, and treats every unreachable page as free. */
    static final long NO_FREELIST = -1;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int PAGE_HEADER_BYTES = 16;
    private static final int CHECKSUM_OFFSET = 56;
    private static final int BYTES = CHECKSUM_OFFSET + Long.BYTES;
    private static final int MIN_PAGE_BYTES = 512;
    private static final int MAX_PAGE_BYTES = 1 << 20;

    static BoltMeta read(PageReader file, long length) throws IOException, DamagedDatabaseException {
        Optional<BoltMeta> first = at(file, 0, length);
        Optional<BoltMeta> second = Optional.empty();
        for (int size = MIN_PAGE_BYTES; size <= MAX_PAGE_BYTES && second.isEmpty(); size *= 2) {
            int position = size;
            // The page size is known only if the first meta page is valid.
            if (first.isEmpty() || first.get().pageSize == position) {
                second = at(file, position, length).filter(meta -> meta.pageSize == position);
            }
        }
        BoltMeta meta = Stream.concat(first.stream(), second.stream())
                .max(Comparator.comparingLong(BoltMeta::transaction))
                .orElseThrow(() -> new DamagedDatabaseException("it has no valid meta page"));
        if (meta.pages < 0 || meta.pages > Math.min(length / meta.pageSize, Integer.MAX_VALUE)) {
            throw new DamagedDatabaseException("it is shorter than its " + meta.pages + " pages");
        }
        return meta;
    }

    private static Optional<BoltMeta> at(PageReader file, long position, long length) throws IOException {
        if (position + PAGE_HEADER_BYTES + BYTES > length) {
            return Optional.empty();
        }
        ByteBuffer meta = file.structure(position + PAGE_HEADER_BYTES, BYTES);
        int pageSize = meta.getInt(8);
        boolean isValid = meta.getInt(0) == MAGIC
                && meta.getInt(4) == VERSION
                && meta.getLong(CHECKSUM_OFFSET) == fnv1a(meta)
                && pageSize >= MIN_PAGE_BYTES
                && pageSize <= MAX_PAGE_BYTES;
        return isValid
                ? Optional.of(
                        new BoltMeta(pageSize, meta.getLong(16), meta.getLong(32), meta.getLong(40), meta.getLong(48)))
                : Optional.empty();
    }

    private static long fnv1a(ByteBuffer meta) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < CHECKSUM_OFFSET; i++) {
            hash = (hash ^ Byte.toUnsignedLong(meta.get(i))) * 0x100000001b3L;
        }
        return hash;
    }
}
