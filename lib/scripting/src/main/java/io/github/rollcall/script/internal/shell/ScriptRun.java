package io.github.rollcall.script.internal.shell;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jshell.Diag;
import jdk.jshell.JShell;
import jdk.jshell.JShellException;
import jdk.jshell.Snippet;
import jdk.jshell.SnippetEvent;
import jdk.jshell.UnresolvedReferenceException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a JShell script and stops at its first error. JShell itself would continue with the next line and exit with 0. */
@NullMarked
public final class ScriptRun implements AutoCloseable {
    private final AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
    private final JShell shell = JShell.builder()
            .executionEngine(new SnippetProvider(thrown::set), Map.of())
            .compilerOptions("-proc:none")
            .build();

    /** The text that follows the message about a snippet that does not compile. */
    private final String hint;

    private ScriptRun(String script) {
        String libraries = script.lines()
                .filter(line -> line.startsWith("//DEPS "))
                .flatMap(line -> Stream.of(line.replaceFirst("\\s//.*", "").split("[\\s,;]+")))
                .filter(word -> word.contains(":") && !word.startsWith("io.github.rollcall:"))
                .collect(Collectors.joining(","));
        hint = libraries.isEmpty()
                ? ""
                : "; the shell does not read //DEPS, so if a library is missing, start it with jbang --deps "
                        + libraries;
    }

    /**
     * Runs a script.
     *
     * @param name the name of the script in messages
     * @return the code that the script gave to {@code /exit}, or 0
     * @throws RollcallException the script's own, or with 65 if a line does not compile, or with 70 for any other exception
     */
    public static int run(String name, String script, List<String> arguments) {
        try (ScriptRun run = new ScriptRun(script)) {
            List<ScriptReader.Part> parts = ScriptReader.read(name, script, run.shell.sourceCodeAnalysis());
            Prelude.snippets(script, arguments).forEach(snippet -> run.evaluate(name, snippet));
            for (ScriptReader.Part part : parts) {
                switch (part) {
                    case ScriptReader.Code code -> run.evaluate(code.place(), code.source());
                    case ScriptReader.Exit exit -> {
                        return run.exitCode(exit);
                    }
                }
            }
            return ExitCode.OK;
        }
    }

    /** The operating system keeps only the lowest eight bits of a code, so 256 would be reported as success. */
    private int exitCode(ScriptReader.Exit exit) {
        // The semicolon has a line of its own, because the expression may end in a comment.
        String declaration = "int $exit = " + exit.code().replaceFirst(";$", "") + "\n;";
        int code = Integer.parseInt(evaluate(exit.place(), declaration));
        if (code < 0 || code > 255) {
            throw new RollcallException(
                    ExitCode.SOFTWARE, exit.place() + ": the exit code is " + code + ": expected 0 to 255");
        }
        return code;
    }

    /** Returns the text of the snippet's value, which is empty for a statement. */
    private String evaluate(String place, String source) {
        String value = "";
        for (SnippetEvent event : shell.eval(source)) {
            if (event.causeSnippet() != null) {
                continue;
            }
            if (event.exception() != null) {
                throw failure(place, event.exception());
            }
            if (isSkipped(event)) {
                throw new RollcallException(ExitCode.DATA, place + ": " + problem(event.snippet()) + hint);
            }
            value = event.value() == null ? "" : event.value();
        }
        return value;
    }

    /** A method or a class may refer to a later declaration. Other snippets are not run if something is missing. */
    private static boolean isSkipped(SnippetEvent event) {
        return event.status() == Snippet.Status.REJECTED
                || (event.snippet().kind() == Snippet.Kind.VAR && event.status() != Snippet.Status.VALID);
    }

    private String problem(Snippet snippet) {
        String errors = shell.diagnostics(snippet)
                .filter(Diag::isError)
                .map(error -> error.getMessage(Locale.ROOT).replaceAll("\\s+", " "))
                .collect(Collectors.joining("; "));
        return errors.isEmpty() ? "the declaration refers to something that is not declared" : errors;
    }

    private RollcallException failure(String place, JShellException reported) {
        if (reported instanceof UnresolvedReferenceException unresolved) {
            return new RollcallException(
                    ExitCode.DATA,
                    place + ": " + unresolved.getSnippet().name() + " refers to something that is not declared: "
                            + shell.unresolvedDependencies(unresolved.getSnippet())
                                    .collect(Collectors.joining(", ")) + hint);
        }
        Throwable cause = thrown.get();
        return cause instanceof RollcallException failure
                ? failure
                : new RollcallException(ExitCode.SOFTWARE, place + ": " + cause, cause);
    }

    @Override
    public void close() {
        shell.close();
    }
}
