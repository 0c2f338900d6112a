package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the shell offers what JBang gives every {@code .jsh} script. */
@Tag(Tier.SLOW)
class JshPreludeTest {
    private static final String SCRIPT = """
            //DEPS io.github.rollcall:rollcall:VERSION
            print(1); print('c'); print(2.5f); print(new char[] {'a', 'b'}); println()
            println("x"); println(true); println(List.of(BigDecimal.ONE)); println(new char[] {'c', 'd'})
            printf("%s %d%n", args[0], 7L); printf(Locale.GERMANY, "%.1f%n", 1.5)
            lines().map(String::toUpperCase).forEach(line -> println(line))
            println(lines(args[0]).count())
            """;

    @TempDir
    private Path folder;

    private String output() throws IOException {
        Path script = Files.writeString(folder.resolve("print.jsh"), SCRIPT.replace("VERSION", ToolRunner.version()));
        Run run = ToolRunner.tool(script.toString()).args("hosts").start(folder, "from stdin\n");
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @Test
    void aScriptCanPrintAndReadLines() throws IOException {
        Files.writeString(folder.resolve("hosts"), "one\ntwo\n");
        String expected = "1c2.5ab\nx\ntrue\n[1]\ncd\nhosts 7\n1,5\nFROM STDIN\n2\n";

        assertThat(output()).isEqualTo(expected);
    }

    @Test
    void aNameIsFoundAfterAnyCharacterAndInAUnicodeEscape() throws IOException {
        for (String line : List.of("/**/print(args.length)", "if (true)\nprint\n(0)", "pr\\u0069nt(0)")) {
            Path script = Files.writeString(folder.resolve("name.jsh"), "{" + line + ";}\n");

            InProcess.Run run =
                    InProcess.script("Shell").args(script.toString()).run();

            assertThat(run.out()).as("%s", run).isEqualTo("0");
        }
    }

    @Test
    @Tag("each-jdk")
    void aScriptMayDeclareTheSameNamesItself() throws IOException {
        Path script = Files.writeString(folder.resolve("own.jsh"), """
                void println(Object line) { System.out.print("> " + line); }
                List<String> lines(String text) { return List.of(text.split(",")); }
                var lines = lines("a,b")
                println(lines.get(1))
                """);

        InProcess.Run run = InProcess.script("Shell").args(script.toString()).run();

        assertThat(run.out()).as("%s", run).isEqualTo("> b");
    }
}
