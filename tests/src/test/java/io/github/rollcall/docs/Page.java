package io.github.rollcall.docs;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A page of the manual, with its list of examples in {@code tests/src/test/resources/pages/NAME.txt}.
 *
 * <p>Each line of the list has one of these forms:
 *
 * <ul>
 *   <li>{@code run: FIRST LINE} names a code block that a test runs.
 *   <li>{@code skip: START OF FIRST LINE => REASON} names code blocks that are not run here.
 *   <li>{@code guide: CLASS} names the test in {@code install.boot} that follows every block of a guide.
 *   <li>{@code skip-inline: COMMAND => REASON} names a command in running text that is not run here.
 * </ul>
 */
record Page(String name, String text, List<String> examples) {
    static final String INDEX = "docs/README.md";

    private static final Pattern BLOCK = Pattern.compile("^```(\\w*)\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);

    /** Returns every page except the changelog. The index has the name {@code docs/README.md}. */
    static List<Page> all() throws IOException {
        List<Page> pages = new ArrayList<>();
        for (Path file : PagesTest.pages()) {
            String name = file.equals(ToolRunner.root().resolve(INDEX))
                    ? INDEX
                    : file.getFileName().toString();
            Path list = ToolRunner.root().resolve("tests/src/test/resources/pages/" + name.replace(".md", ".txt"));
            if (!name.equals("CHANGELOG.md")) {
                pages.add(new Page(
                        name, Files.readString(file), Files.exists(list) ? Files.readAllLines(list) : List.of()));
            }
        }
        return pages;
    }

    static Page named(String name) throws IOException {
        return all().stream().filter(page -> page.name.equals(name)).findFirst().orElseThrow();
    }

    /** Returns the contents of the code blocks, in order. Diagrams are not included. */
    List<String> blocks() {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> !block.group(1).equals("mermaid"))
                .map(block -> block.group(2))
                .toList();
    }

    /** Returns the first code block that has this first line. */
    String block(String firstLine) {
        return blocks().stream()
                .filter(block -> block.startsWith(firstLine + "\n"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no block that starts with: " + firstLine));
    }

    /** Returns the text outside code blocks. */
    String prose() {
        return BLOCK.matcher(text).replaceAll("");
    }

    /** Returns the entries of one kind from the list of examples, without their reasons. */
    List<String> listed(String kind) {
        return examples.stream()
                .filter(line -> line.startsWith(kind + ": "))
                .map(line -> line.substring(kind.length() + 2).replaceFirst(" => .*", ""))
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
