package io.github.rollcall.script.internal.shell;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The snippets that run before those of the user. */
@NullMarked
final class Prelude {
    /** These are JShell's default imports and {@code java.time}. */
    private static final List<String> PACKAGES = List.of(
            "java.io",
            "java.math",
            "java.net",
            "java.nio.file",
            "java.time",
            "java.util",
            "java.util.concurrent",
            "java.util.function",
            "java.util.prefs",
            "java.util.regex",
            "java.util.stream",
            "io.github.rollcall.script");

    private Prelude() {}

    static List<String> snippets() {
        return Stream.concat(
                        PACKAGES.stream().map(name -> "import " + name + ".*;"),
                        Stream.of(
                                "import io.github.rollcall.tool.RollcallException;", "Rollcall rc = Rollcall.open();"))
                .toList();
    }

    /** Returns the declaration of {@code args}. Each argument stays text, whichever characters it contains. */
    static String arguments(List<String> arguments) {
        return arguments.stream().map(Prelude::literal).collect(Collectors.joining(", ", "String[] args = {", "};"));
    }

    /** Octal escapes are used because the compiler decodes a Unicode escape before it reads a string. */
    private static String literal(String text) {
        return text.chars()
                .mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? "\\%03o".formatted(c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
