package io.github.rollcall.etcdcluster.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.NullMarked;

/**
 * Reads bytes at any position of a file through two buffers, because a walk alternates between a branch and its children. It reads
 * ahead while the positions ascend. The file is not mapped, because a disk error would then crash the JVM. Not thread-safe.
 */
@NullMarked
final class PageReader {
    private static final int PAGE_BYTES = 4096;
    private static final int BUFFER_BYTES = 16 * PAGE_BYTES;

    private final FileChannel file;
    private Window current = new Window();
    private Window other = new Window();

    PageReader(FileChannel file) {
        this.file = file;
    }

    int unsignedByte(long position) throws IOException {
        Window window = windowAt(position);
        return Byte.toUnsignedInt(window.buffer[(int) (position - window.start)]);
    }

    byte[] bytes(long position, int count) throws IOException {
        byte[] bytes = new byte[count];
        for (int done = 0; done < count; ) {
            Window window = windowAt(position + done);
            int offset = (int) (position + done - window.start);
            int available = Math.min(count - done, window.length - offset);
            System.arraycopy(window.buffer, offset, bytes, done, available);
            done += available;
        }
        return bytes;
    }

    /** Returns the bytes of a structure. bbolt uses the processor's byte order, which is little-endian on every EC2 instance. */
    ByteBuffer structure(long position, int count) throws IOException {
        return ByteBuffer.wrap(bytes(position, count)).order(ByteOrder.LITTLE_ENDIAN);
    }

    private Window windowAt(long position) throws IOException {
        return current.contains(position) ? current : moveTo(position);
    }

    private Window moveTo(long position) throws IOException {
        if (other.contains(position) || !current.isFollowedBy(position)) {
            Window previous = current;
            current = other;
            other = previous;
        }
        if (!current.contains(position)) {
            current.load(file, position);
        }
        return current;
    }

    /** A buffered range of the file. */
    private static final class Window {
        private final byte[] buffer = new byte[BUFFER_BYTES];
        private long start;
        private int length;

        boolean contains(long position) {
            return position >= start && position < start + length;
        }

        /** Returns true if the position is in one of the next two pages. */
        boolean isFollowedBy(long position) {
            return position >= start + length && position < start + length + 2 * PAGE_BYTES;
        }

        void load(FileChannel file, long position) throws IOException {
            int wanted = isFollowedBy(position) ? Math.min(2 * length + PAGE_BYTES, BUFFER_BYTES) : PAGE_BYTES;
            start = position - position % PAGE_BYTES;
            length = 0;
            while (position >= start + length) {
                int count = file.read(ByteBuffer.wrap(buffer, length, wanted - length), start + length);
                if (count < 0) {
                    throw new EOFException("the file is shorter than expected");
                }
                length += count;
            }
        }
    }
}
