package io.github.rollcall.script.internal.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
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

    /** JBang gives these methods to every {@code .jsh} script. There are few overloads, because each declaration slows the start. */
    private static final List<String> METHODS = List.of(
            "void print(Object value) { System.out.print(value); }",
            "void print(char[] text) { System.out.print(text); }",
            "void println() { System.out.println(); }",
            "void println(Object value) { System.out.println(value); }",
            "void println(char[] text) { System.out.println(text); }",
            "void printf(String format, Object... values) { System.out.printf(format, values); }",
            "void printf(Locale locale, String format, Object... values) { System.out.printf(locale, format, values); }",
            "Stream<String> lines() { return new BufferedReader(new InputStreamReader(System.in)).lines(); }",
            "Stream<String> lines(String file) throws IOException { return Files.lines(Path.of(file)); }");

    private Prelude() {}

    static List<String> snippets() {
        List<String> snippets = new ArrayList<>();
        // JShell imports this module by default.
        snippets.add("import module java.base;");
        PACKAGES.forEach(name -> snippets.add("import " + name + ".*;"));
        snippets.add("import io.github.rollcall.tool.RollcallException;");
        snippets.addAll(METHODS);
        snippets.add("Rollcall rc = Rollcall.open();");
        return snippets;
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
