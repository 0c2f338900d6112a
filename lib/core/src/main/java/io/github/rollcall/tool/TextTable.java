package io.github.rollcall.tool;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Rows in aligned columns with a head, as {@code --status} prints them. Not thread-safe. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    /** @param head the names of the columns, by custom in capitals */
    public TextTable(String... head) {
        rows.add(List.of(head));
    }

    /** Adds a row of as many cells as the head has; a cell that is null or empty shows as {@code -}. */
    public TextTable row(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            String text = cell == null ? "" : Printable.escape(cell.toString()).strip();
            row.add(text.isEmpty() ? "-" : text);
        }
        rows.add(row);
        return this;
    }

    /** The table, each line ended, two spaces between columns and none at the end of a line. */
    @Override
    public String toString() {
        String line = IntStream.range(0, rows.get(0).size())
                .map(c ->
                        rows.stream().mapToInt(row -> row.get(c).length()).max().orElse(0))
                .mapToObj(width -> "%-" + width + "s")
                .collect(Collectors.joining("  "));
        return rows.stream()
                .map(row -> line.formatted(row.toArray()).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }
}
