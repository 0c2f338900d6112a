package io.github.rollcall.script.internal.shell;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import jdk.jshell.tool.JavaShellToolBuilder;
import org.jspecify.annotations.NullMarked;

/** Runs JShell on the terminal, with the entry point in the variable {@code rc}. */
@NullMarked
public final class InteractiveShell {
    private static final String HELP =
            """
            The variable rc is Rollcall's entry point. Try these:
              rc.members("elb/web")      rc.unhealthy("tg/api")      rc.master("elb/web")
              rc.keys()                  rc.etcdMembers()            rc.failedJobs()
              rc = Rollcall.open("--region", "eu-west-1")
            Type rc. and press Tab to see all methods. Ctrl-C stops a wait, and /exit leaves.
            """;

    /** JShell's own modes cut a long list in the middle. */
    private static final List<String> FEEDBACK = List.of(
            "/set mode rollcall concise -quiet",
            "/set truncation rollcall 1000000",
            "/set prompt rollcall \"rollcall> \" \"     ...> \"",
            "/set feedback rollcall");

    private InteractiveShell() {}

    /** Returns the code that the user gave to {@code /exit}, or 0. */
    public static int run() throws Exception {
        Path startup = startupFile();
        try {
            System.out.print(HELP);
            // The user's own JShell settings and history are neither read nor changed.
            return JavaShellToolBuilder.builder()
                    .persistence(new HashMap<>())
                    .start(
                            "--execution",
                            SnippetProvider.NAME,
                            "--feedback",
                            "concise",
                            "--startup",
                            startup.toString());
        } finally {
            Files.deleteIfExists(startup);
        }
    }

    private static Path startupFile() {
        List<String> lines = new ArrayList<>(Prelude.snippets());
        lines.addAll(FEEDBACK);
        try {
            return Files.write(Files.createTempFile("rollcall", ".jsh"), lines);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot write the start-up file of the shell", e);
        }
    }
}
