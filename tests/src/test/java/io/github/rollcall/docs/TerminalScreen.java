package io.github.rollcall.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a terminal shows after a program's output. It knows the sequences that move the cursor up, erase and switch wrapping, and ignores colors. */
final class TerminalScreen {
    private static final Pattern TOKEN = Pattern.compile("\033\\[([0-9;?]*)([A-Za-z])|.", Pattern.DOTALL);
    private static final int CELL_WIDTH = 8;
    private static final int LINE_HEIGHT = 19;
    private static final int MARGIN = 16;

    private final List<StringBuilder> lines = new ArrayList<>(List.of(new StringBuilder()));
    private final int columns;
    private boolean wraps = true;
    private int row;
    private int column;

    TerminalScreen(int columns) {
        this.columns = columns;
    }

    /** Applies output that has passed through a terminal, so that each line ends with CR and LF. */
    TerminalScreen print(String output) {
        Matcher token = TOKEN.matcher(output);
        while (token.find()) {
            if (token.group(2) != null) {
                control(token.group(2), token.group(1));
            } else {
                put(token.group());
            }
        }
        return this;
    }

    private void control(String command, String argument) {
        switch (command) {
            case "A" -> row -= argument.isEmpty() ? 1 : Integer.parseInt(argument);
            case "K" -> eraseFrom(argument.equals("2") ? 0 : column);
            case "J" -> {
                eraseFrom(column);
                lines.subList(row + 1, lines.size()).clear();
            }
            case "m" -> {}
            case "l", "h" -> wraps = command.equals("h");
            default -> throw new IllegalArgumentException("unknown escape sequence: " + argument + command);
        }
    }

    private void eraseFrom(int start) {
        lines.get(row).setLength(Math.min(start, lines.get(row).length()));
    }

    private void put(String character) {
        switch (character) {
            case "\r" -> column = 0;
            case "\n" -> {
                if (++row == lines.size()) {
                    lines.add(new StringBuilder());
                }
            }
            default -> {
                if (column == columns && wraps) {
                    print("\r\n");
                }
                column = Math.min(column, columns - 1);
                StringBuilder line = lines.get(row);
                line.repeat(' ', Math.max(0, column - line.length())).replace(column, ++column, character);
            }
        }
    }

    String text() {
        return String.join("\n", lines).replaceAll("(?m) +$", "").stripTrailing();
    }

    /** Returns a picture in which the first lines, which are the command, have their own color. */
    String svg(int commandLines) {
        List<String> shown = text().lines().toList();
        StringBuilder svg = new StringBuilder(
                """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d"
                  font-family="ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="13">
                <rect width="100%%" height="100%%" rx="8" fill="#161b22"/>
                """.formatted(columns * CELL_WIDTH + 2 * MARGIN, shown.size() * LINE_HEIGHT + 2 * MARGIN));
        for (int i = 0; i < shown.size(); i++) {
            svg.append("<text x=\"%d\" y=\"%d\" fill=\"%s\" xml:space=\"preserve\">%s</text>\n"
                    .formatted(
                            MARGIN,
                            MARGIN + (i + 1) * LINE_HEIGHT - 5,
                            i < commandLines ? "#7ee787" : "#e6edf3",
                            shown.get(i).replace("&", "&amp;").replace("<", "&lt;")));
        }
        return svg + "</svg>\n";
    }
}
