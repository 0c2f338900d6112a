package io.github.rollcall.tool.internal;

import org.jspecify.annotations.NullMarked;

/** The Levenshtein distance, which finds typing errors in names. */
@NullMarked
public final class EditDistance {
    private EditDistance() {}

    /** Returns the number of characters that must be inserted, deleted or replaced to turn one text into the other. */
    public static int between(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j < row.length; j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
