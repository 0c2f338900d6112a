package io.github.rollcall.clustercron.command;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * The last bytes of a command's output, in buffers of fixed size. The two streams are separate pipes, so much earlier output can
 * arrive after the last error message. The end of stderr is therefore always kept. Thread-safe.
 */
@NullMarked
final class OutputTail {
    /** The number of bytes that are kept. */
    static final int SIZE = 10_000;

    /** The number of bytes at the end of stderr that stdout cannot displace. */
    static final int ERROR_SIZE = 2_000;

    /** The first line of a text that lacks a part of the output. It counts towards the size. */
    static final String CUT = "[earlier output was cut]\n";

    /** Byte number n of the whole output is at index n modulo the size. */
    private final byte[] all = new byte[SIZE];

    private long total;

    /** Byte number n of stderr is at index n modulo the size. */
    private final byte[] errors = new byte[ERROR_SIZE];

    /** The number that each of these bytes has in the whole output. */
    private final long[] errorPositions = new long[ERROR_SIZE];

    private long errorTotal;

    synchronized void appendOutput(byte[] bytes, int count) {
        for (int from = Math.max(0, count - SIZE); from < count; ) {
            int index = (int) ((total + from) % SIZE);
            int length = Math.min(count - from, SIZE - index);
            System.arraycopy(bytes, from, all, index, length);
            from += length;
        }
        total += count;
    }

    synchronized void appendError(byte[] bytes, int count) {
        for (int i = Math.max(0, count - ERROR_SIZE); i < count; i++) {
            int index = (int) ((errorTotal + i) % ERROR_SIZE);
            errors[index] = bytes[i];
            errorPositions[index] = total + i;
        }
        errorTotal += count;
        appendOutput(bytes, count);
    }

    /** Returns all output if it fits. Otherwise it returns the marker, any displaced end of stderr, and the end of the output. */
    synchronized String text() {
        if (total <= SIZE) {
            return decode(all, 0, total);
        }
        long firstError = Math.max(0, errorTotal - ERROR_SIZE);
        long displaced = 0;
        while (firstError + displaced < errorTotal
                && errorPositions[(int) ((firstError + displaced) % ERROR_SIZE)] < startAfter(displaced)) {
            displaced++;
        }
        String error = decode(errors, firstError, firstError + displaced);
        String separator = error.isEmpty() || error.endsWith("\n") ? "" : "\n";
        return CUT + error + separator + decode(all, startAfter(displaced), total);
    }

    /** Returns the number of the first byte that fits after the marker, so many displaced bytes and a line break. */
    private long startAfter(long displaced) {
        return total - SIZE + CUT.length() + (displaced == 0 ? 0 : displaced + 1);
    }

    /** Decodes bytes as UTF-8. A character that the truncation split is dropped, and other invalid bytes become U+FFFD. */
    private static String decode(byte[] ring, long from, long to) {
        byte[] bytes = new byte[(int) (to - from)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ring[(int) ((from + i) % ring.length)];
        }
        int split = 0;
        while (from > 0 && split < Math.min(3, bytes.length) && (bytes[split] & 0xC0) == 0x80) {
            split++;
        }
        return new String(bytes, split, bytes.length - split, StandardCharsets.UTF_8);
    }
}
