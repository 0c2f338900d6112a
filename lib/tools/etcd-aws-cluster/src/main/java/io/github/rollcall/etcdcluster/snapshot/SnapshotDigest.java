package io.github.rollcall.etcdcluster.snapshot;

import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Verifies a snapshot while it is streamed. A complete snapshot is a database whose size is a multiple of 512 bytes, followed by
 * the SHA-256 digest of that database. Not thread-safe.
 */
@NullMarked
public final class SnapshotDigest extends OutputStream {
    /** The length of the digest at the end of a snapshot. */
    public static final int DIGEST_BYTES = 32;

    private static final int SECTOR_BYTES = 512;

    /** The JVM uses the processor's SHA instructions only after a number of calls, which small slices reach sooner. */
    private static final int SLICE_BYTES = 4096;

    private final MessageDigest sha256 = sha256();

    /** Holds the last bytes seen. They are not hashed until more follow, because they may be the digest itself. */
    private final byte[] tail = new byte[DIGEST_BYTES];

    private long size;

    /** Starts at the beginning of a snapshot. */
    public SnapshotDigest() {}

    /** Returns a new instance of the algorithm that etcd uses for snapshots. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns true if a complete snapshot can have this size. etcd applies the same test before a restore. */
    public static boolean isPossibleSize(long bytes) {
        return bytes > SECTOR_BYTES && bytes % SECTOR_BYTES == DIGEST_BYTES;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int held = (int) Math.min(size, DIGEST_BYTES);
        int excess = Math.max(0, held + length - DIGEST_BYTES);
        int fromTail = Math.min(held, excess);
        int fromBytes = excess - fromTail;
        sha256.update(tail, 0, fromTail);
        for (int done = 0; done < fromBytes; done += SLICE_BYTES) {
            sha256.update(bytes, offset + done, Math.min(SLICE_BYTES, fromBytes - done));
        }
        System.arraycopy(tail, fromTail, tail, 0, held - fromTail);
        System.arraycopy(bytes, offset + fromBytes, tail, held - fromTail, length - fromBytes);
        size += length;
    }

    /** Returns the digest in hexadecimal, or empty if the snapshot is truncated or damaged. Call this once, at the end. */
    public Optional<String> verified() {
        return isPossibleSize(size) && MessageDigest.isEqual(sha256.digest(), tail)
                ? Optional.of(HexFormat.of().formatHex(tail))
                : Optional.empty();
    }
}
