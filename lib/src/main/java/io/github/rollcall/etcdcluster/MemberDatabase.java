package io.github.rollcall.etcdcluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The members that a member's database ({@code member/snap/db}) has: what it knew of its cluster when it ended. The file is
 * bbolt's, a B+ tree of pages ({@code page.go} and {@code bucket.go} of go.etcd.io/bbolt); nothing but the pages on
 * the way to the bucket {@code members} is read, however large the file.
 */
final class MemberDatabase {
    /** Of a page, of an element in it and of a bucket, in bytes. */
    private static final int HEADER = 16;

    private static final int BRANCH = 0x01;
    private static final int LEAF = 0x02;
    private static final int DEEPEST = 16;
    /** In bytes; the usual ones have 4 KiB, or 64 on some arm64. */
    private static final int LONGEST_PAGE = 1 << 18;
    /** The member list fills a few pages. A damaged tree can refer to the same pages and values any number of times. */
    private static final int MOST_PAGES = 64;

    private static final int MOST_BYTES = 2 << 20;

    private final FileChannel file;
    private final int pageSize;
    private int pagesRead;
    private long bytesRead;

    private MemberDatabase(FileChannel file, int pageSize) {
        this.file = file;
        this.pageSize = pageSize;
    }

    /** Reads them, one JSON object each; may be done while etcd runs. @throws RuntimeException when the file is not understood */
    static List<String> members(Path db) throws IOException {
        try (FileChannel file = FileChannel.open(db)) {
            ByteBuffer first = read(file, HEADER);
            int pageSize = first.getInt(8);
            ByteBuffer second = read(file, pageSize + HEADER);
            // Each transaction writes one of the two in turn, with its number.
            ByteBuffer newest = first.getLong(48) > second.getLong(48) ? first : second;
            return new MemberDatabase(file, pageSize).members(newest.getLong(16));
        }
    }

    private List<String> members(long root) throws IOException {
        ByteBuffer bucket = elements(page(root), 0).get("members");
        if (bucket == null) {
            return List.of();
        }
        long ownRoot = bucket.getLong(0);
        // A small one has its only page within.
        ByteBuffer page = ownRoot != 0 ? page(ownRoot) : slice(bucket, HEADER, bucket.limit() - HEADER);
        return elements(page, 0).values().stream()
                .map(json -> StandardCharsets.UTF_8.decode(json).toString())
                .toList();
    }

    private ByteBuffer page(long id) throws IOException {
        if (++pagesRead > MOST_PAGES) {
            throw new IllegalStateException("the member list has more than " + MOST_PAGES + " pages");
        }
        return read(file, id * pageSize);
    }

    /** A page and more. Not mapped: where a disk fails, that ends in an error of the JVM. */
    private static ByteBuffer read(FileChannel file, long position) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(LONGEST_PAGE).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining() && file.read(bytes, position + bytes.position()) > 0) {
            // The next part, if it came in parts.
        }
        return bytes.flip();
    }

    /** The keys and values of a page and those below it. */
    private Map<String, ByteBuffer> elements(ByteBuffer page, int depth) throws IOException {
        int flags = page.getShort(8);
        if (depth > DEEPEST || (flags & (BRANCH | LEAF)) == 0) {
            throw new IllegalStateException("the pages of the database do not form a tree");
        }
        Map<String, ByteBuffer> all = new HashMap<>();
        for (int i = 1; i <= Short.toUnsignedInt(page.getShort(10)); i++) {
            int element = i * HEADER;
            if ((flags & BRANCH) != 0) {
                all.putAll(elements(page(page.getLong(element + 8)), depth + 1));
            } else {
                int key = element + page.getInt(element + 4);
                int keySize = page.getInt(element + 8);
                int valueSize = page.getInt(element + 12);
                bytesRead += (long) HEADER + keySize + valueSize;
                if (bytesRead > MOST_BYTES) {
                    throw new IllegalStateException("the member list has more than " + MOST_BYTES + " bytes");
                }
                String name =
                        StandardCharsets.UTF_8.decode(page.slice(key, keySize)).toString();
                all.put(name, slice(page, key + keySize, valueSize));
            }
        }
        return all;
    }

    private static ByteBuffer slice(ByteBuffer bytes, int from, int length) {
        return bytes.slice(from, length).order(ByteOrder.LITTLE_ENDIAN);
    }
}
