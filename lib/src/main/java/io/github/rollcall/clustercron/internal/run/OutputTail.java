package io.github.rollcall.clustercron.internal.run;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** The last bytes of a command's output, in a buffer of fixed size. Thread-safe. */
@NullMarked
final class OutputTail {
    /** The number of bytes that are kept. */
    static final int SIZE = 10_000;

    private final byte[] buffer = new byte[SIZE];
    private int length;
    private boolean isTruncated;

    synchronized void append(byte[] bytes, int count) {
        int added = Math.min(count, SIZE);
        int kept = Math.min(length, SIZE - added);
        isTruncated |= kept < length || added < count;
        System.arraycopy(buffer, length - kept, buffer, 0, kept);
        System.arraycopy(bytes, count - added, buffer, kept, added);
        length = kept + added;
    }

    /** Decodes the bytes as UTF-8. A character that the truncation split is dropped, and other invalid bytes become U+FFFD. */
    synchronized String text() {
        int from = 0;
        while (isTruncated && from < 3 && (buffer[from] & 0xC0) == 0x80) {
            from++;
        }
        return new String(buffer, from, length - from, StandardCharsets.UTF_8);
    }
}
