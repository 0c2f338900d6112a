package io.github.rollcall.script.internal.shell;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import jdk.jshell.tool.JavaShellToolBuilder;
import org.jspecify.annotations.NullMarked;

/** Runs JShell on the terminal, with the entry point in the variable {@code rc}. */
@NullMarked
public final class InteractiveShell {
    private static final String HELP = """
            The variable rc is Rollcall's entry point. Try these:
              rc.members("elb/web")      rc.unhealthy("tg/api")      rc.master("elb/web")
              rc.keys()                  rc.etcdMembers()            rc.failedJobs()
              rc = Rollcall.open("--region", "eu-west-1")
            Type rc. and press Tab to see all methods. Ctrl-C stops a wait, and /exit leaves.
            """;

    /** JShell's own feedback modes cut a long list in the middle. They are defined too late to be copied, so this one is complete. */
    private static final String FEEDBACK = """
            /set mode rollcall -quiet
            /set prompt rollcall 'rollcall> ' '     ...> '
            /set truncation rollcall 1000000
            /set format rollcall pre '|  '
            /set format rollcall post '%n'
            /set format rollcall errorpre '|  '
            /set format rollcall errorpost '%n'
            /set format rollcall errorline '{post}{pre}    {err}'
            /set format rollcall display ''
            /set format rollcall display '{name} ==> {value}{post}' ok-primary-expression,varvalue,assignment,varinit
            /set format rollcall display '{pre}{name} needs {unresolved}{errors}{post}' defined,notdefined
            """;

    private InteractiveShell() {}

    /** Returns the code that the user gave to {@code /exit}, or 0. */
    public static int run() throws Exception {
        Path startup = temporaryFile(Prelude.snippets());
        // JShell defines its feedback modes after the start-up file has run, so these commands need a file of their
        // own.
        Path feedback = temporaryFile(FEEDBACK.lines().toList());
        try {
            System.out.print(HELP);
            // The user's own JShell settings and history are neither read nor changed.
            return JavaShellToolBuilder.builder()
                    .persistence(new HashMap<>())
                    .start(
                            "--execution",
                            SnippetProvider.NAME,
                            "--feedback",
                            "rollcall",
                            "--startup",
                            startup.toString(),
                            feedback.toString());
        } finally {
            Files.deleteIfExists(startup);
            Files.deleteIfExists(feedback);
        }
    }

    private static Path temporaryFile(List<String> lines) {
        try {
            return Files.write(Files.createTempFile("rollcall", ".jsh"), lines);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot write the start-up file of the shell", e);
        }
    }
}
