package io.github.rollcall.tool;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Makes text from outside safe to print on one line of a terminal or log, with invisible characters made visible. */
@NullMarked
public final class Printable {
    private static final int LONGEST_QUOTE = 200;
    private static final int ZERO_WIDTH_JOINER = 0x200D;
    private static final int ZERO_WIDTH_NON_JOINER = 0x200C;

    /** Matches the user of a URL, or the user and a password that may contain any character except white space. */
    private static final Pattern CREDENTIALS = Pattern.compile("://(?:[^\\s/:]{0,1000}:\\S{0,4000}|[^\\s/]{0,4000})@");

    private Printable() {}

    /** Removes the user and the password or token from every URL in a text. Log lines, failures and findings all pass through here. */
    public static String withoutCredentials(String text) {
        return text.indexOf('@') < 0 ? text : CREDENTIALS.matcher(text).replaceAll("://");
    }

    /**
     * Replaces control and other invisible characters with escapes such as {@code \r}, {@code \n}, {@code \t} and
     * {@code \x1b}. Backslashes are left alone, so escaping a text twice does not change it again.
     */
    public static String escape(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            if (isVisible(c)) {
                shown.appendCodePoint(c);
            } else {
                for (char unit : Character.toChars(c)) {
                    shown.append(escaped(unit));
                }
            }
        }
        return shown.toString();
    }

    /** Returns a value escaped and in single quotes, for a message. A URL's credentials and text beyond 200 characters are left out. */
    public static String quote(String value) {
        // The end of the value is known here, so a password may also contain white space.
        String text = withoutCredentials(value.replaceFirst("(?s)^(\\w+://)[^/:@]*:.*@", "$1"));
        if (text.codePointCount(0, text.length()) <= LONGEST_QUOTE) {
            return "'" + escape(text) + "'";
        }
        return "'" + escape(text.substring(0, text.offsetByCodePoints(0, LONGEST_QUOTE))) + "...'";
    }

    private static boolean isVisible(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                false;
            case Character.SPACE_SEPARATOR -> c == ' ';
            // The joiners are part of ordinary words in several scripts.
            case Character.FORMAT -> c == ZERO_WIDTH_JOINER || c == ZERO_WIDTH_NON_JOINER;
            default -> true;
        };
    }

    private static String escaped(char c) {
        return switch (c) {
            case '\r' -> "\\r";
            case '\n' -> "\\n";
            case '\t' -> "\\t";
            default ->
                c < 0x80
                        ? "\\x" + HexFormat.of().toHexDigits((byte) c)
                        : "\\u" + HexFormat.of().toHexDigits(c);
        };
    }
}
