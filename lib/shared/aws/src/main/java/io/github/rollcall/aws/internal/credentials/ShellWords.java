package io.github.rollcall.aws.internal.credentials;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Quotes and splits words as Python's {@code shlex} does, which the AWS CLI uses for the headers of its config file. */
@NullMarked
final class ShellWords {
    private static final Pattern PART = Pattern.compile(
            "\\G(?<space>\\s*+)(?:'(?<single>[^']*+)'|\"(?<double>(?:[^\"\\\\]|\\\\.)*+)\"|(?<bare>\\\\.|[^\\s'\"\\\\]++))");

    private ShellWords() {}

    static String quote(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns the words of a text without surrounding spaces, or no words if a quote or an escape is incomplete. */
    static List<String> split(String text) {
        List<String> words = new ArrayList<>();
        Matcher part = PART.matcher(text);
        int end = 0;
        while (part.find()) {
            boolean startsWord = words.isEmpty() || !part.group("space").isEmpty();
            words.add((startsWord ? "" : words.remove(words.size() - 1)) + unquoted(part));
            end = part.end();
        }
        return end == text.length() ? words : List.of();
    }

    private static String unquoted(Matcher part) {
        if (part.group("single") != null) {
            return part.group("single");
        }
        return part.group("double") != null
                ? part.group("double").replaceAll("\\\\([\"\\\\])", "$1")
                : part.group("bare").replaceFirst("^\\\\", "");
    }
}
