package io.github.rollcall.tool;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Wraps a command in the help so that a shell still reads it as one command. */
@NullMarked
final class HelpExample {
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)++");
    private static final String CONTINUATION = " \\";

    private HelpExample() {}

    /** Returns the command as lines with a backslash at each break. An option stays on one line with its value. */
    static String wrap(String command, int width) {
        if (command.length() <= width) {
            return command + "\n";
        }
        String indent =
                command.substring(0, command.length() - command.stripLeading().length());
        List<String> lines = new ArrayList<>();
        String line = indent;
        for (String part : parts(command)) {
            if (line.isBlank()) {
                line += part;
            } else if (line.length() + 1 + part.length() + CONTINUATION.length() <= width) {
                line += " " + part;
            } else {
                lines.add(line + CONTINUATION);
                line = indent + "    " + part;
            }
        }
        lines.add(line);
        return String.join("\n", lines) + "\n";
    }

    /** Splits a command into words, and joins each option with the word after it unless that is an option too. */
    private static List<String> parts(String command) {
        List<String> parts = new ArrayList<>();
        String previous = "";
        for (String word :
                WORD.matcher(command).results().map(MatchResult::group).toList()) {
            if (previous.startsWith("-") && !word.startsWith("-")) {
                parts.set(parts.size() - 1, previous + " " + word);
            } else {
                parts.add(word);
            }
            previous = word;
        }
        return parts;
    }
}
