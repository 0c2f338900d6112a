package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.Finding.Result;
import io.github.rollcall.check.internal.Report.Row;
import io.github.rollcall.tool.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Formats a report for a person. It ends with the warnings and then the failures, because the end stays on the screen. Pure. */
@NullMarked
record TerminalReport(Terminal terminal) {
    private static final int INDENT = Result.NOT_CHECKED.toString().length() + 2;

    String format(Report report) {
        StringBuilder text = new StringBuilder();
        report.rows().forEach(row -> text.append(row(row, row.finding().result() == Result.NOT_CHECKED)));
        text.append('\n');
        wrap(report.summary(), terminal.columns())
                .forEach(line -> text.append(line).append('\n'));
        List<Row> problems = Stream.of(Result.WARNING, Result.FAILED)
                .flatMap(result ->
                        report.rows().stream().filter(row -> row.finding().result() == result))
                .toList();
        if (!problems.isEmpty()) {
            text.append("\nProblems:\n");
            problems.forEach(row -> text.append('\n').append(row(row, true)));
        }
        return text.toString();
    }

    private String row(Row row, boolean showsRemedy) {
        Finding finding = row.finding();
        int width = terminal.columns() - INDENT;
        List<String> lines = wrap(row.check() + ": " + finding.detail(), width);
        if (showsRemedy && !finding.remedy().isEmpty()) {
            lines.addAll(wrap("remedy: " + finding.remedy(), width));
        }
        return label(finding.result()) + String.join("\n" + " ".repeat(INDENT), lines) + "\n";
    }

    /** A failure is in capitals, so that it also stands out without color. */
    private String label(Result result) {
        String word = result == Result.FAILED ? "FAILED" : result.toString();
        String color = switch (result) {
            case OK -> "32";
            case WARNING -> "33";
            case FAILED -> "1;31";
            case NOT_CHECKED -> "36";
        };
        return (terminal.hasColor() ? "\033[" + color + "m" + word + "\033[0m" : word)
                + " ".repeat(INDENT - word.length());
    }

    private static List<String> wrap(String text, int width) {
        List<String> lines = new ArrayList<>();
        String rest = Printable.escape(text).strip();
        while (rest.length() > width) {
            int end = lineEnd(rest, width);
            lines.add(rest.substring(0, end).stripTrailing());
            rest = rest.substring(end).stripLeading();
        }
        lines.add(rest);
        return lines;
    }

    /** A line ends at a space. Only a word that is longer than a line, such as an ARN, is split after a slash or a colon. */
    private static int lineEnd(String text, int width) {
        int space = text.lastIndexOf(' ', width);
        if (space > 0) {
            return space;
        }
        int separator = Math.max(text.lastIndexOf('/', width - 1), text.lastIndexOf(':', width - 1));
        if (separator > 0) {
            return separator + 1;
        }
        return Character.isLowSurrogate(text.charAt(width)) ? width - 1 : width;
    }
}
