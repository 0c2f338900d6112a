package io.github.rollcall.etcdcluster.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Visits every page of a bbolt file and applies the rules of bbolt's own consistency check: each page has the right number and
 * type, belongs to one tree only, and holds keys that are in order. It needs one bit of memory per page. Not thread-safe.
 */
@NullMarked
final class BoltTree {
    /** Receives the content of the top-level buckets. */
    interface Visitor {
        /** Returns true if the content of a top-level bucket is to be visited. */
        boolean enter(String bucket);

        /** The value is not read, because it can be large. It is at this position of the file. */
        void entry(String bucket, byte[] key, long position, long length) throws IOException, DamagedDatabaseException;
    }

    /** The size of a page header, of an element and of a bucket header. */
    private static final int HEADER_BYTES = 16;

    private static final int BRANCH_PAGE = 0x01;
    private static final int LEAF_PAGE = 0x02;
    private static final int FREELIST_PAGE = 0x10;
    private static final int BUCKET_ELEMENT = 0x01;
    private static final int META_PAGES = 2;
    private static final int MAX_KEY_BYTES = 32_768;
    private static final int MAX_DEPTH = 64;

    /** A freelist with this count stores its real count in the first entry. */
    private static final int LONG_FREELIST = 0xffff;

    /** A page with its overflow pages, or a small bucket that is stored within a value of the page with this ID. */
    private record Node(long id, int flags, int count, long start, long end) {}

    /** The bucket that a node belongs to, which is null for the root bucket, and the node's depth in the file. */
    private record Place(@Nullable String bucket, int depth) {
        Place below() {
            return new Place(bucket, depth + 1);
        }

        Place inside(String name) {
            return new Place(bucket == null ? name : bucket + "/" + name, depth + 1);
        }
    }

    private final PageReader file;
    private final BoltMeta meta;
    private final Visitor visitor;
    private final BitSet seen = new BitSet();

    BoltTree(PageReader file, BoltMeta meta, Visitor visitor) {
        this.file = file;
        this.meta = meta;
        this.visitor = visitor;
    }

    /** Visits the buckets that the visitor selects. */
    void walkBuckets() throws IOException, DamagedDatabaseException {
        walk(page(meta.root()), new Place(null, 0), null, null);
    }

    /** Also checks that every page is used or free, so the visitor must select all buckets. */
    void walk() throws IOException, DamagedDatabaseException {
        walkBuckets();
        if (meta.freelist() != BoltMeta.NO_FREELIST) {
            claimFreePages(page(meta.freelist()));
            int lost = seen.nextClearBit(META_PAGES);
            if (lost < meta.pages()) {
                throw damaged(lost, "is neither used nor free");
            }
        }
    }

    /** All keys of the node must be at least the lower bound, and less than the upper bound. A null bound is open. */
    private void walk(Node node, Place place, byte @Nullable [] lower, byte @Nullable [] upper)
            throws IOException, DamagedDatabaseException {
        boolean isBranch = node.flags == BRANCH_PAGE;
        if ((!isBranch && node.flags != LEAF_PAGE) || (isBranch && node.count == 0) || place.depth > MAX_DEPTH) {
            throw damaged(node.id, "is not a valid branch or leaf");
        }
        long first = node.start + HEADER_BYTES;
        checkWithin(node, first + (long) node.count * HEADER_BYTES);
        ByteBuffer elements = file.structure(first, node.count * HEADER_BYTES);
        byte[] previous = null;
        for (int i = 0; i < node.count; i++) {
            int element = i * HEADER_BYTES;
            long keyPosition = first + element + Integer.toUnsignedLong(elements.getInt(element + (isBranch ? 0 : 4)));
            byte[] key = key(node, keyPosition, elements.getInt(element + (isBranch ? 4 : 8)));
            if ((previous != null && Arrays.compareUnsigned(key, previous) <= 0)
                    || (i == 0 && lower != null && Arrays.compareUnsigned(key, lower) < 0)
                    || (i == node.count - 1 && upper != null && Arrays.compareUnsigned(key, upper) >= 0)) {
                throw damaged(node.id, "has keys that are out of order");
            }
            if (!isBranch) {
                long length = Integer.toUnsignedLong(elements.getInt(element + 12));
                value(node, place, elements.getInt(element), key, keyPosition + key.length, length);
            } else if (previous != null) {
                // A child is visited when the next key, which is its upper bound, is known.
                walk(page(elements.getLong(element - HEADER_BYTES + 8)), place.below(), previous, key);
            }
            previous = key;
        }
        if (isBranch) {
            walk(page(elements.getLong((node.count - 1) * HEADER_BYTES + 8)), place.below(), previous, upper);
        }
    }

    private byte[] key(Node node, long position, int length) throws IOException, DamagedDatabaseException {
        if (length <= 0 || length > MAX_KEY_BYTES) {
            throw damaged(node.id, "has a key of an impossible length");
        }
        checkWithin(node, position + length);
        return file.bytes(position, length);
    }

    private void value(Node node, Place place, int flags, byte[] key, long position, long length)
            throws IOException, DamagedDatabaseException {
        checkWithin(node, position + length);
        if ((flags & BUCKET_ELEMENT) == 0) {
            if (place.bucket == null) {
                throw damaged(node.id, "has a value outside a bucket");
            }
            visitor.entry(place.bucket, key, position, length);
            return;
        }
        String name = new String(key, StandardCharsets.UTF_8);
        if (place.bucket != null || visitor.enter(name)) {
            walk(rootOfBucket(node, position, position + length), place.inside(name), null, null);
        }
    }

    private Node rootOfBucket(Node parent, long start, long end) throws IOException, DamagedDatabaseException {
        if (end - start < HEADER_BYTES) {
            throw damaged(parent.id, "has an incomplete bucket");
        }
        long root = file.structure(start, Long.BYTES).getLong(0);
        if (root != 0) {
            return page(root);
        }
        if (end - start < 2L * HEADER_BYTES) {
            throw damaged(parent.id, "has an incomplete bucket");
        }
        return node(parent.id, file.structure(start + HEADER_BYTES, HEADER_BYTES), start + HEADER_BYTES, end);
    }

    private Node page(long id) throws IOException, DamagedDatabaseException {
        claim(id);
        long start = id * meta.pageSize();
        ByteBuffer header = file.structure(start, HEADER_BYTES);
        if (header.getLong(0) != id) {
            throw damaged(id, "has an invalid header");
        }
        long overflow = Integer.toUnsignedLong(header.getInt(12));
        for (long next = id + 1; next <= id + overflow; next++) {
            claim(next);
        }
        return node(id, header, start, start + (overflow + 1) * meta.pageSize());
    }

    private static Node node(long id, ByteBuffer header, long start, long end) {
        return new Node(
                id, Short.toUnsignedInt(header.getShort(8)), Short.toUnsignedInt(header.getShort(10)), start, end);
    }

    private void claimFreePages(Node list) throws IOException, DamagedDatabaseException {
        if (list.flags != FREELIST_PAGE) {
            throw damaged(list.id, "is not a list of free pages");
        }
        long position = list.start + HEADER_BYTES;
        long count = list.count;
        if (count == LONG_FREELIST) {
            count = file.structure(position, Long.BYTES).getLong(0);
            position += Long.BYTES;
        }
        for (long i = 0; i < count; i++, position += Long.BYTES) {
            checkWithin(list, position + Long.BYTES);
            claim(file.structure(position, Long.BYTES).getLong(0));
        }
    }

    /** Records the use of a page. Because no page is accepted twice, a damaged file cannot cause an endless walk. */
    private void claim(long id) throws DamagedDatabaseException {
        if (id < META_PAGES || id >= meta.pages()) {
            throw damaged(id, "is referenced but does not exist");
        }
        if (seen.get((int) id)) {
            throw damaged(id, "is referenced twice");
        }
        seen.set((int) id);
    }

    private static void checkWithin(Node node, long end) throws DamagedDatabaseException {
        if (end > node.end) {
            throw damaged(node.id, "has an element that does not fit into it");
        }
    }

    private static DamagedDatabaseException damaged(long page, String fault) {
        return new DamagedDatabaseException("page " + Long.toUnsignedString(page) + " " + fault);
    }
}
