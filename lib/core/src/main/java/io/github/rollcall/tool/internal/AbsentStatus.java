package io.github.rollcall.tool.internal;

import org.jspecify.annotations.NullMarked;

/**
 * The status that a daemon reports to systemd while a notice applies. {@code hand-over.sh} and {@code --check-unit} recognize it by its
 * first word, also in a running process of the previous release.
 */
@NullMarked
public final class AbsentStatus {
    private static final String FIRST_WORD = "absent";

    private AbsentStatus() {}

    /** Returns the status for the description of a notice. */
    public static String of(String notice) {
        return FIRST_WORD + " " + notice;
    }

    /** Returns true if the status is a result of {@link #of}. */
    public static boolean matches(String status) {
        return status.startsWith(FIRST_WORD);
    }
}
