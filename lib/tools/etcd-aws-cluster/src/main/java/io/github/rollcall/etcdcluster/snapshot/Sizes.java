package io.github.rollcall.etcdcluster.snapshot;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Formats sizes for tables and messages. */
@NullMarked
public final class Sizes {
    private static final double KIB = 1024;
    private static final double MIB = KIB * KIB;
    private static final double GIB = MIB * KIB;

    private Sizes() {}

    /**
     * Formats a size with a binary unit and no space, so that it is one field of a table.
     *
     * @param bytes the size in bytes
     * @return text such as {@code 20.0KiB} or {@code 1.5GiB}
     */
    public static String format(long bytes) {
        if (bytes >= GIB) {
            return String.format(Locale.ROOT, "%.1fGiB", bytes / GIB);
        }
        return bytes >= MIB
                ? String.format(Locale.ROOT, "%.1fMiB", bytes / MIB)
                : String.format(Locale.ROOT, "%.1fKiB", bytes / KIB);
    }
}
