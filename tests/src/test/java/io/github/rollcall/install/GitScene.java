package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that need a git repository with this checkout's sources. */
abstract class GitScene {
    @TempDir
    Path folder;

    /** Runs a shell script in a folder and returns its output. */
    static String sh(Path in, String script) {
        Run run = ToolRunner.command("sh", "-ec", script).start(in, "");
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out().strip();
    }

    /** Keeps a command's git from compressing the jars of a publication again, which takes about 10 seconds for each push. */
    static ToolRunner withoutCompression(ToolRunner command) {
        return command.env("GIT_CONFIG_COUNT", "2")
                .env("GIT_CONFIG_KEY_0", "core.compression")
                .env("GIT_CONFIG_VALUE_0", "0")
                .env("GIT_CONFIG_KEY_1", "pack.window")
                .env("GIT_CONFIG_VALUE_1", "0");
    }

    /** Creates a repository whose branch {@code main} has one commit with the sources of the working tree. */
    Path fork() throws IOException {
        Path fork = Files.createDirectory(folder.resolve("fork"));
        Library.copyCheckout(fork, "scripts");
        sh(fork, """
                git init -q -b main
                git config user.name Test
                git config user.email test@example.com
                git add -A
                git commit -q -m sources
                """);
        return fork;
    }
}
