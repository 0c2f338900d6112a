package io.github.rollcall.etcdcluster.backup.internal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.NullMarked;

/**
 * Reads bytes at any position of a file through a buffer of one page. The file is not mapped, because a disk error would then
 * crash the JVM. Not thread-safe.
 */
@NullMarked
final class PageReader {
    private static final int BUFFER_BYTES = 4096;

    private final FileChannel file;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private long start;
    private int length;

    PageReader(FileChannel file) {
        this.file = file;
    }

    int unsignedByte(long position) throws IOException {
        return Byte.toUnsignedInt(buffer[load(position)]);
    }

    byte[] bytes(long position, int count) throws IOException {
        byte[] bytes = new byte[count];
        for (int done = 0; done < count; ) {
            int offset = load(position + done);
            int available = Math.min(count - done, length - offset);
            System.arraycopy(buffer, offset, bytes, done, available);
            done += available;
        }
        return bytes;
    }

    /** Returns the bytes of a structure. bbolt uses the processor's byte order, which is little-endian on every EC2 instance. */
    ByteBuffer structure(long position, int count) throws IOException {
        return ByteBuffer.wrap(bytes(position, count)).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Makes the buffer contain the position, and returns its index in the buffer. */
    private int load(long position) throws IOException {
        if (position < start || position >= start + length) {
            start = position - position % BUFFER_BYTES;
            length = 0;
            while (position >= start + length) {
                int count = file.read(ByteBuffer.wrap(buffer, length, BUFFER_BYTES - length), start + length);
                if (count < 0) {
                    throw new EOFException("the file is shorter than expected");
                }
                length += count;
            }
        }
        return (int) (position - start);
    }
}
