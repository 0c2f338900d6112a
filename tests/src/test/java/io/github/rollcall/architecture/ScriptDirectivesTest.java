package io.github.rollcall.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that formatting has not damaged the JBang directives of a script. */
class ScriptDirectivesTest {
    /** The formatter wraps long comments, and JBang silently ignores the second line of a wrapped directive. */
    @Test
    void noDirectiveOfAScriptIsWrapped() throws IOException {
        for (String folder : List.of("scripts", "examples", "tests/bench.d", "tests/release.d")) {
            for (Path script : Parsed.files(folder)) {
                assertThat(Files.readAllLines(script))
                        .as("lines of %s", script)
                        .noneMatch(line -> line.startsWith("// -"));
            }
        }
    }
}
