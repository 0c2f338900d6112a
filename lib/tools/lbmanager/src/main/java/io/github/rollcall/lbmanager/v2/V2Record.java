package io.github.rollcall.lbmanager.v2;

import com.google.common.primitives.Longs;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The importer's record of one v2 key. It is stored as {@code INDEX DIRECTORY COPY}. Up to format version 8, it has only the index.
 *
 * @param index the index at which the key was set in v2
 * @param directory the {@link V2Directory#id} of the key's directory, or an empty string if it was not recorded
 * @param copy the revision of the copy if the record was written after it, and otherwise 0
 */
@NullMarked
record V2Record(long index, String directory, long copy) {
    private static final String DELETED = "deleted";

    /** Returns the record of a copy whose v2 key has vanished together with its directory. */
    static V2Record ofLostKey(long copy) {
        return new V2Record(0, DELETED, copy);
    }

    /** A part that is not a number counts as 0, which matches no key. */
    static V2Record parse(String value) {
        String[] parts = value.split(" ", -1);
        return parts.length == 3
                ? new V2Record(number(parts[0]), parts[1], number(parts[2]))
                : new V2Record(number(value), "", 0);
    }

    private static long number(String text) {
        return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
    }

    boolean isOfLostKey() {
        return directory.equals(DELETED);
    }

    String value() {
        return index + " " + directory + " " + copy;
    }
}
