package io.github.rollcall.script.internal.shell;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import jdk.jshell.SourceCodeAnalysis;
import jdk.jshell.SourceCodeAnalysis.Completeness;
import jdk.jshell.SourceCodeAnalysis.CompletionInfo;
import org.jspecify.annotations.NullMarked;

/** Splits a script into snippets. A snippet ends at the first line at which it is complete, unless the next line continues it. */
@NullMarked
final class ScriptReader {
    /** A line that starts like this belongs to the statement before it. JShell would run that statement without the line. */
    private static final Pattern CONTINUATION =
            Pattern.compile("(else|catch|finally)\\b|[.?:&|*%]|/\\s|\\+(?!\\+)|-(?!-)");

    sealed interface Part {
        /** Returns the file and the first line of the part, for messages. */
        String place();
    }

    record Code(String place, String source) implements Part {}

    /** The command {@code /exit}, with the expression of its exit code. */
    record Exit(String place, String code) implements Part {}

    private ScriptReader() {}

    /**
     * Reads the whole script, so that nothing runs if its end is missing.
     *
     * @throws RollcallException if the last snippet is incomplete, or if the script has a command other than {@code /exit}
     */
    static List<Part> read(String name, String script, SourceCodeAnalysis analysis) {
        List<Part> parts = new ArrayList<>();
        List<String> lines = script.lines().toList();
        String pending = "";
        String place = name;
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index);
            if (pending.isEmpty()) {
                place = name + ":" + (index + 1);
                if (line.strip().matches("/[^/*].*")) {
                    parts.add(command(place, line.strip()));
                    continue;
                }
            }
            pending += line + "\n";
            if (!isContinued(lines, index)) {
                pending = takeComplete(pending, place, analysis, parts);
            }
        }
        if (!pending.isEmpty()) {
            throw new RollcallException(ExitCode.DATA, place + ": the script ends in the middle of a statement");
        }
        return parts;
    }

    /** Returns true if the next line that is neither empty nor a line comment continues the line with this index. */
    private static boolean isContinued(List<String> lines, int index) {
        for (String line : lines.subList(index + 1, lines.size())) {
            String text = line.strip();
            if (!text.isEmpty() && !text.startsWith("//")) {
                return CONTINUATION.matcher(text).lookingAt();
            }
        }
        return false;
    }

    /** Adds the complete snippets at the start of the text, and returns the rest. */
    private static String takeComplete(String text, String place, SourceCodeAnalysis analysis, List<Part> parts) {
        String rest = text;
        while (true) {
            CompletionInfo first = analysis.analyzeCompletion(rest);
            Completeness state = first.completeness();
            if (state == Completeness.EMPTY) {
                return "";
            }
            if (state == Completeness.DEFINITELY_INCOMPLETE || state == Completeness.CONSIDERED_INCOMPLETE) {
                return rest;
            }
            parts.add(new Code(place, first.source()));
            rest = first.remaining();
        }
    }

    private static Part command(String place, String line) {
        String[] words = line.split("\\s+", 2);
        if (!words[0].equals("/exit")) {
            throw new RollcallException(
                    ExitCode.DATA, place + ": " + words[0] + " cannot be used in a script; only /exit is supported");
        }
        return new Exit(place, words.length == 1 ? "0" : words[1]);
    }
}
