package io.github.rollcall.script;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the scripts that the manual prints. */
final class ManualBlocks {
    private ManualBlocks() {}

    /** Returns the Java blocks of a page. */
    static List<String> blocks(String page) throws IOException {
        return Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(ToolRunner.root().resolve(page)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Returns the Java blocks of the library's two pages. */
    static List<String> ofTheLibrary() throws IOException {
        return Stream.concat(blocks("docs/library.md").stream(), blocks("docs/library-reference.md").stream())
                .toList();
    }

    /** Saves the block of the library's pages that contains a text, and returns the file. */
    static Path save(String text, Path file) throws IOException {
        return Files.writeString(
                file,
                ofTheLibrary().stream()
                        .filter(block -> block.contains(text))
                        .findFirst()
                        .orElseThrow());
    }
}
