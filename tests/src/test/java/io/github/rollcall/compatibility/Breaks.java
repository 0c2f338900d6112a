package io.github.rollcall.compatibility;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** The deliberate breaks since the previous release, which {@code tests/breaks.txt} lists. */
final class Breaks {
    private static final String LIBRARY = "library ";

    private Breaks() {}

    /** Returns the removed or changed members of the library, as {@code TYPE#NAME} or {@code TYPE}. */
    static List<String> ofLibrary() throws IOException {
        return lines().stream()
                .filter(line -> line.startsWith(LIBRARY))
                .map(line -> line.substring(LIBRARY.length()))
                .toList();
    }

    /** Returns the removed lines of {@link Interfaces}. */
    static List<String> ofTools() throws IOException {
        return lines().stream().filter(line -> !line.startsWith(LIBRARY)).toList();
    }

    private static List<String> lines() throws IOException {
        return Files.readAllLines(ToolRunner.root().resolve("tests/breaks.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }
}
