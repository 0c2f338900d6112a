package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Starts scripts for a benchmark as JBang's own launcher does: it runs the command that JBang prints. */
public final class PlainJbang {
    /** The row of {@link #emptyScript} in a table. */
    public static final String EMPTY_SCRIPT = "an empty script, plain JBang";

    private static final String LAUNCHER =
            "out=$(\"$JAVA_HOME/bin/java\" -cp \"$0/*\" dev.jbang.Main \"$@\"); [ $? = 255 ] && eval \"exec $out\"";

    private PlainJbang() {}

    /** Returns a tool of the checkout's catalog. */
    public static ToolRunner tool(String alias) {
        return run(alias + "@" + ToolRunner.root().resolve("jbang-catalog.json"));
    }

    /** Returns a script that does nothing, which shows JBang's own time. */
    public static ToolRunner emptyScript() {
        try {
            Path script = Files.createDirectories(ToolRunner.commandsFolder()).resolve("Empty.java");
            return run(Files.writeString(script, "class Empty { public static void main(String... args) {} }\n")
                    .toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ToolRunner run(String script) {
        return ToolRunner.command(
                        "bash", "-c", LAUNCHER, ToolRunner.jbangsOwnJars().toString(), script)
                .env("JBANG_NO_VERSION_CHECK", "true");
    }
}
