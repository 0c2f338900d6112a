package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real JVM cannot start, or crashes. It would exit with 1, which clustercron uses for "not this node's turn". */
class LauncherFailuresTest {
    private static final String TOOL = """
            class One {
                public static void main(String[] args) {
                    System.out.println("started");
                    long[] tooLarge = new long[args.length * 100_000_000];
                }
            }
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void writeCommand() throws IOException {
        Path classes = Files.createDirectories(folder.resolve("lib/classes"));
        InProcess.compile(List.of(Files.writeString(folder.resolve("One.java"), TOOL)), classes);
        List<String> options = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m");
        JavaCommand command = new JavaCommand(JavaCommand.OWN_HOME, options, List.of(classes), "One");
        Launcher.write(folder, "one", "", Launcher.Location.MOVABLE, command);
        Programs.copy(folder.resolve("bin/one"), folder.resolve("bin/one"));
    }

    /** Runs a script in which $1 is the installed command, and $2 is the launcher of the checkout. */
    private Run run(String script) {
        return ToolRunner.command("/bin/bash", "-c", "cd \"$0\"; " + script, folder.toString())
                .args(
                        folder + "/bin/one",
                        script.contains("$2") ? ToolRunner.tool("clustercron").words()[0] : "")
                .env("JAVA_HOME", JavaCommand.OWN_HOME.toString())
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-v 1048576", "-v 8388608", "-d 1048576"})
    void anInstalledCommandRunsWithinALimitOnMemory(String limit) {
        Run run = run("ulimit " + limit + "; exec \"$1\"");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out() + run.err()).isEqualTo("started\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ulimit -v 300000; exec \"$1\"",
                "ulimit -d 40000; exec \"$1\"",
                "ulimit -v 1048576; exec \"$2\" clustercron --version"
            })
    void aLimitThatIsTooLowIsNamed(String script) {
        Run run = run(script);

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.errWithBuilding()).contains("the limit on memory is too low");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"$1\"", "bash \"$1\"", "\"$2\" clustercron --version"})
    void aDeletedWorkingDirectoryIsNamed(String command) {
        Run run = run("mkdir old; cd old; rmdir ../old; exec " + command);

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.errWithBuilding()).contains("the working directory has been deleted");
    }

    @Test
    void aCrashLeavesNoCopyOfTheArguments() {
        Run run = run("ulimit -c 0; ROLLCALL_JAVA_OPTIONS=-XX:+CrashOnOutOfMemoryError \"$1\" hunter2");

        assertThat(run.exit()).as("%s", run).isEqualTo(134);
        assertThat(run.out()).contains("A fatal error").doesNotContain("hunter2");
        assertThat(folder).isDirectoryNotContaining("glob:**/hs_err*");
    }
}
