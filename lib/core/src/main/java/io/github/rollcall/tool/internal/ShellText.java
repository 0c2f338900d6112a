package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.Printable;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The first word of a command, if it is not a program but text for a shell, such as {@code PGPASSWORD=example} or a whole line in
 * quotes. Such text may contain a secret, so only its beginning is kept.
 *
 * @param shown the text before the first equals sign or white space
 * @param hasWindowsLineEnding whether the rest of the word is only a carriage return
 */
@NullMarked
public record ShellText(String shown, boolean hasWindowsLineEnding) {
    /** Returns empty if the word has no equals sign and no white space, or has them only in the name of an existing file or folder. */
    public static Optional<ShellText> of(String word, SearchPath path) {
        int first = -1;
        int last = -1;
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            if (c == '=' || Character.isWhitespace(c) || Character.isSpaceChar(c)) {
                first = first < 0 ? i : first;
                last = i;
            }
        }
        return first < 0 || mayBePath(word, last, path)
                ? Optional.empty()
                : Optional.of(new ShellText(
                        word.substring(0, first), word.substring(first).equals("\r")));
    }

    private static boolean mayBePath(String word, int lastSeparator, SearchPath path) {
        int endOfFolder = word.indexOf('/', lastSeparator);
        try {
            return endOfFolder < 0
                    ? !path.candidates(word).isEmpty()
                    : Files.isDirectory(Path.of(word.substring(0, endOfFolder)));
        } catch (InvalidPathException notInThisLocale) {
            // The system may still find the program.
            return true;
        }
    }

    /** Returns the part of the word that a message may show, in quotes. */
    public String quoted() {
        return Printable.quote(hasWindowsLineEnding ? shown + "\r" : shown);
    }

    /** Returns what is wrong with the word, and what to do. */
    public String remedy() {
        return hasWindowsLineEnding
                ? "the first word ends with a carriage return, so save the file with Unix line endings"
                : "the first word contains '=' or white space, so write env NAME=VALUE COMMAND, or sh -c 'COMMAND'";
    }

    /** Returns the error for an attempt to start this word. */
    public String startFailure() {
        return "cannot start " + quoted() + ": no such command; " + remedy();
    }
}
