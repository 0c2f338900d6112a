package io.github.rollcall.script.internal.shell;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import jdk.jshell.SourceCodeAnalysis;
import jdk.jshell.SourceCodeAnalysis.Completeness;
import jdk.jshell.SourceCodeAnalysis.CompletionInfo;
import org.jspecify.annotations.NullMarked;

/** Splits a script into snippets as JShell does: a snippet ends at the first line at which it is complete. */
@NullMarked
final class ScriptReader {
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
            pending = takeComplete(pending + line + "\n", place, analysis, parts);
        }
        if (!pending.isEmpty()) {
            throw new RollcallException(ExitCode.DATA, place + ": the script ends in the middle of a statement");
        }
        return parts;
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
