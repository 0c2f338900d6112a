package io.github.rollcall.aws.internal.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * A range of bytes in an open file. It uses positional I/O, so several ranges of one file can be transferred concurrently.
 *
 * @param file the open file
 * @param start the offset of the first byte
 * @param length the number of bytes
 */
@NullMarked
public record FileRange(FileChannel file, long start, long length) {
    static final int BUFFER_BYTES = 128 * 1024;

    /** Splits the range into consecutive parts. Only the last part can be shorter than the given length. */
    List<FileRange> split(long partLength) {
        List<FileRange> parts = new ArrayList<>();
        for (long offset = 0; offset < length; offset += partLength) {
            parts.add(new FileRange(file, start + offset, Math.min(partLength, length - offset)));
        }
        return parts;
    }

    /** Writes the content of the range to a stream. */
    public void copyTo(OutputStream out) throws IOException {
        copyTo(out, bytes -> {});
    }

    /** Writes the content of the range to a stream, and adds the bytes to a counter. */
    public void copyTo(OutputStream out, LongConsumer counter) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = open(new PartProgress(counter))) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
            }
        }
    }

    /** Writes bytes at an offset within the range. */
    void write(long offset, ByteBuffer bytes) throws IOException {
        for (long position = start + offset; bytes.hasRemaining(); ) {
            checkNotInterrupted();
            position += file.write(bytes, position);
        }
    }

    /** The SDK ends an attempt with an interrupt. Using the file after an interrupt would close it for the next attempt too. */
    private static void checkNotInterrupted() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Returns a stream that reads the range from its start. Closing the stream does not close the file. */
    InputStream open(PartProgress progress) {
        return new InputStream() {
            private long offset;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int from, int wanted) throws IOException {
                if (offset == length) {
                    return -1;
                }
                checkNotInterrupted();
                int count = file.read(
                        ByteBuffer.wrap(bytes, from, (int) Math.min(wanted, length - offset)), start + offset);
                if (count < 0) {
                    throw new EOFException("the file is shorter than expected");
                }
                offset += count;
                progress.reached(offset);
                return count;
            }
        };
    }
}
