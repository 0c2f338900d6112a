package io.github.rollcall.script.internal.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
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

    /** Returns the snippets of an interactive shell. */
    static List<String> snippets() {
        return snippets(METHODS);
    }

    /** Returns the snippets of a script. Each declaration takes a run of the compiler, so those that it never names are omitted. */
    static List<String> snippets(String script, List<String> arguments) {
        List<String> snippets = snippets(
                METHODS.stream().filter(method -> names(script, nameOf(method))).toList());
        if (names(script, "args")) {
            snippets.add(arguments(arguments));
        }
        return snippets;
    }

    private static List<String> snippets(List<String> methods) {
        List<String> snippets = new ArrayList<>();
        // JShell imports this module by default.
        snippets.add("import module java.base;");
        PACKAGES.forEach(name -> snippets.add("import " + name + ".*;"));
        snippets.add("import io.github.rollcall.tool.RollcallException;");
        snippets.addAll(methods);
        snippets.add("Rollcall rc = Rollcall.open();");
        return snippets;
    }

    private static String nameOf(String method) {
        return method.substring(method.indexOf(' ') + 1, method.indexOf('('));
    }

    /** Returns true if the script may use this name. A name after a dot is a member, and a Unicode escape can spell any name. */
    private static boolean names(String script, String name) {
        return Pattern.compile("(?<![\\w.])" + name + "(?!\\w)|\\\\u")
                .matcher(script)
                .find();
    }

    /** Returns the declaration of {@code args}. Each argument stays text, whichever characters it contains. */
    private static String arguments(List<String> arguments) {
        return arguments.stream().map(Prelude::literal).collect(Collectors.joining(", ", "String[] args = {", "};"));
    }

    /** Octal escapes are used because the compiler decodes a Unicode escape before it reads a string. */
    private static String literal(String text) {
        return text.chars()
                .mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? "\\%03o".formatted(c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
