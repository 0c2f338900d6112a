package io.github.rollcall.command.change;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.ByteArrayInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.zip.CRC32;
import org.jspecify.annotations.NullMarked;

/** The standard input of a roll. Every command reads it from its start. Thread-safe. */
@NullMarked
public sealed interface CommandInput {
    /** This much of a pipe is kept for the later commands. */
    int MOST_BYTES = 64 << 20;

    /** The input is a terminal, which only one command at a time can use. */
    record Terminal() implements CommandInput {}

    /** The input can be read any number of times. */
    sealed interface Repeatable extends CommandInput {
        /**
         * Fills a buffer from a position, and returns the number of bytes, or -1 at the end. It can wait for the input's writer.
         *
         * @throws IOException if the rest of the input is unavailable
         */
        int read(long position, byte[] buffer) throws IOException;
    }

    /** A large file is read in place. Each command must get the bytes that the first one got. */
    final class InPlace implements Repeatable {
        private final FileChannel file;
        private final long start;
        private final long size;
        private final Map<Long, Long> checksums = new ConcurrentHashMap<>();

        private InPlace(FileChannel file) throws IOException {
            this.file = file;
            start = file.position();
            size = file.size();
        }

        @Override
        public int read(long position, byte[] buffer) throws IOException {
            int count = file.read(ByteBuffer.wrap(buffer), start + position);
            CRC32 checksum = new CRC32();
            checksum.update(buffer, 0, Math.max(count, 0));
            if (file.size() != size
                    || checksums.computeIfAbsent(position, _ -> checksum.getValue()) != checksum.getValue()) {
                throw new IOException("the file has changed during the roll");
            }
            return count;
        }
    }

    /** A pipe is read only as far as a command has got, so an input that never ends blocks nothing. */
    final class Buffered implements Repeatable {
        private final InputStream source;
        private final int limit;
        private final ConcurrentNavigableMap<Long, byte[]> parts = new ConcurrentSkipListMap<>();
        private volatile long length;
        private boolean hasEnded;

        Buffered(InputStream source, int limit) {
            this.source = source;
            this.limit = limit;
        }

        @Override
        public int read(long position, byte[] buffer) throws IOException {
            if (position >= length && !fill(position, buffer.length)) {
                return -1;
            }
            Map.Entry<Long, byte[]> part = Objects.requireNonNull(parts.floorEntry(position));
            int offset = (int) (position - part.getKey());
            int count = Math.min(buffer.length, part.getValue().length - offset);
            System.arraycopy(part.getValue(), offset, buffer, 0, count);
            return count;
        }

        private int readSource(byte[] part) throws IOException {
            try {
                return source.read(part);
            } catch (IOException e) {
                // nohup leaves an input that cannot be read at all.
                if (length > 0) {
                    throw e;
                }
                return -1;
            }
        }

        /** Returns false at the end of the input. */
        private synchronized boolean fill(long position, int size) throws IOException {
            if (position >= length && length <= limit && !hasEnded) {
                byte[] part = new byte[size];
                int count = readSource(part);
                hasEnded = count < 0;
                if (count > 0) {
                    parts.put(length, Arrays.copyOf(part, count));
                    length += count;
                }
            }
            if (position >= length && length > limit) {
                throw new IOException("a pipe can give each command at most " + (limit >> 20)
                        + " MiB; redirect the input from a file");
            }
            return position < length;
        }
    }

    /** Returns an input that has already ended. */
    static CommandInput empty() {
        return new Buffered(InputStream.nullInputStream(), MOST_BYTES);
    }

    /** Returns the rest of a file, and leaves the caller's position in it. A file within the limit is copied, so that it may change. */
    static CommandInput of(FileChannel file, int limit) {
        try {
            return copyOrInPlace(file, limit);
        } catch (IOException e) {
            throw new RollcallException(
                    ExitCode.USAGE, "cannot read the standard input: " + RollcallException.reason(e), e);
        }
    }

    private static CommandInput copyOrInPlace(FileChannel file, int limit) throws IOException {
        long start = file.position();
        if (file.size() - start > limit) {
            return new InPlace(file);
        }
        ByteBuffer rest = ByteBuffer.allocate((int) Math.max(0, file.size() - start));
        for (int count = 1; count > 0; ) {
            count = file.read(rest, start + rest.position());
        }
        return new Buffered(new ByteArrayInputStream(rest.array(), 0, rest.position()), limit);
    }

    /** Returns the standard input of this process. It never waits for a writer. */
    static CommandInput ofProcess() {
        // System.console() also depends on the standard output.
        if (ChildProcess.start(List.of("/bin/sh", "-c", "test -t 0")).ended().join() == 0) {
            return new Terminal();
        }
        FileInputStream in = new FileInputStream(FileDescriptor.in);
        try {
            // A device or a file of /proc has no size.
            return in.getChannel().position() < in.getChannel().size()
                    ? of(in.getChannel(), MOST_BYTES)
                    : new Buffered(in, MOST_BYTES);
        } catch (IOException notSeekable) {
            return new Buffered(in, MOST_BYTES);
        }
    }
}
