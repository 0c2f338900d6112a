package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a script stops at its first error, with one line and that error's exit code. */
@Tag(Tier.SLOW)
class ScriptErrorsTest {
    @TempDir
    private Path folder;

    private InProcess.Run run(String script, String... args) throws IOException {
        Path file = Files.writeString(folder.resolve("task.jsh"), script);
        return InProcess.script("Shell").args(file.toString()).args(args).run();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            var x = rc.run("sh", "-c", "exit 3")                 | 65 | task.jsh:2:
            rc.run("sh", "-c", "exit 3")                         | 3  | sh exited with 3
            String first = args[0];                              | 70 | task.jsh:2: java.lang.ArrayIndexOutOfBounds
            Missing value = null;                                | 65 | task.jsh:2:
            void outer() { inner(); } outer()                    | 65 | outer refers to something that is not declared
            if (true) {                                          | 65 | task.jsh:2: the script ends in the middle
            /exit 256;                                           | 70 | task.jsh:2: the exit code is 256
            /open other.jsh                                      | 65 | only /exit is supported
            """)
    void anErrorEndsTheScript(String line, int exit, String message) throws IOException {
        InProcess.Run run = run("// A comment.\n" + line + "\nSystem.out.println(\"reached\");\n");

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message).hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "org.example:text:1, import org.example.Text;, true",
        "org.example:text:1, void use() { new Text(); } use(), true",
        "org.example:text:1, 'throw new RollcallException(65, \"own\");', false",
        "io.github.rollcall:rollcall-all:1, import org.example.Text;, false"
    })
    void aMissingLibraryLeadsToTheOptionOfJbang(String library, String line, boolean isNamed) throws IOException {
        InProcess.Run run = run("//DEPS " + library + "\n" + line + "\n");

        assertThat(run.exit()).as("%s", run).isEqualTo(65);
        assertThat(run.err().contains("jbang --deps " + library)).as("%s", run).isEqualTo(isNamed);
    }

    @Test
    void argumentsStayTextAndWindowsFilesAreRead() throws IOException {
        String hostile = "\"); System.exit(9); // \\u0022 \n ü";

        String script = """
                /* A comment
                /that is no command. */
                void first() {
                  second();
                }
                void second() { System.out.print(String.join("|", args)); }
                first()
                /exit args.length
                """;

        InProcess.Run run = run("\uFEFF" + script.replace("\n", "\r\n"), hostile, "--help");

        assertThat(run.exit()).as("%s", run).isEqualTo(2);
        assertThat(run.out()).isEqualTo(hostile + "|--help");
    }

    @Test
    void aLineThatCannotStartAStatementContinuesThePreviousOne() throws IOException {
        InProcess.Run run = run("""
                int spare = 5
                    - 2;
                var name = " web "
                    // A comment.

                    .strip();
                if (spare == 5) {
                    System.out.print("wrong");
                }
                else {
                    System.out.print(name);
                }
                int elsewhere = 0
                ++spare
                elsewhere = spare
                /exit elsewhere // A comment.
                """);

        assertThat(run.exit()).as("%s", run).isEqualTo(4);
        assertThat(run.out()).isEqualTo("web");
    }

    @Test
    void aJavaFileIsRefusedBecauseItsMainMethodWouldNotRun() throws IOException {
        Path file = Files.writeString(
                folder.resolve("Task.java"), "class Task { public static void main(String[] args) {} }");

        InProcess.Run run = InProcess.script("Shell").args(file.toString()).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("Task.java is not a JShell script");
    }

    @Test
    void aMissingScriptIsNamed() {
        InProcess.Run run =
                InProcess.script("Shell").args(folder + "/missing.jsh").run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("missing.jsh: no such file");
    }
}
