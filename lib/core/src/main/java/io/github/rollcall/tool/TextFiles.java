package io.github.rollcall.tool;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Reads small text files in UTF-8, with the byte order mark and the line endings that common editors produce. */
@NullMarked
public final class TextFiles {
    /** The size limit for configuration files, keys and certificates, in bytes (1 MiB). */
    public static final int DEFAULT_LIMIT = 1024 * 1024;

    private TextFiles() {}

    /**
     * Reads a file of at most {@link #DEFAULT_LIMIT} bytes, as {@link #read(Path, int)} does.
     *
     * @throws IOException if the file does not exist or cannot be read
     */
    public static String read(Path file) throws IOException {
        return read(file, DEFAULT_LIMIT);
    }

    /**
     * Reads a file in UTF-8. The byte order mark is removed, and all line endings become {@code \n}.
     * A byte that is not valid UTF-8 becomes U+FFFD, so that a comment in another encoding does no harm.
     * Check the parts that you use with {@link #isDecoded}.
     *
     * @param limit the largest accepted size in bytes
     * @throws IOException if the file does not exist or cannot be read
     * @throws RollcallException with {@link ExitCode#DATA} and the file's name, if it is too large or is not text
     */
    public static String read(Path file, int limit) throws IOException {
        return text(file.toString(), readBytes(file, limit));
    }

    /**
     * Decodes the content of a file as {@link #read(Path, int)} does.
     *
     * @param name the file's name for the message
     */
    public static String text(String name, byte[] content) {
        String text = decode(content);
        if (text.indexOf('\0') >= 0) {
            throw new RollcallException(ExitCode.DATA, name + " is not a text file in UTF-8; save it as UTF-8");
        }
        return text;
    }

    /**
     * Reads the bytes of a file. A device or pipe is read only up to the limit.
     *
     * @param limit the largest accepted size in bytes
     * @throws IOException if the file does not exist or cannot be read
     * @throws RollcallException with {@link ExitCode#DATA} and the file's name, if it is too large
     */
    public static byte[] readBytes(Path file, int limit) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(limit);
            if (in.read() >= 0) {
                throw new RollcallException(ExitCode.DATA, file + " is larger than the limit of " + size(limit));
            }
            return bytes;
        }
    }

    /** Decodes bytes as {@link #read(Path, int)} does, but does not reject binary data. */
    public static String decode(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        // Files that were concatenated have a byte order mark at the start of a later line.
        String lines = text.replace("\r\n", "\n").replace('\r', '\n').replace("\n\uFEFF", "\n");
        return lines.startsWith("\uFEFF") ? lines.substring(1) : lines;
    }

    /** Returns true if this part of a file was valid UTF-8. */
    public static boolean isDecoded(String text) {
        return text.indexOf('\uFFFD') < 0;
    }

    private static String size(int bytes) {
        if (bytes % (1024 * 1024) == 0) {
            return bytes / (1024 * 1024) + " MiB";
        }
        return bytes % 1024 == 0 ? bytes / 1024 + " KiB" : bytes + " bytes";
    }
}
