package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the manual with the help text of {@code install.sh}. */
class InstallerOptionsTest {
    @Test
    void theTableHasTheOptionsOfTheHelp() throws IOException {
        String script = Files.readString(
                ToolRunner.root().resolve("lib/install/src/main/resources/io/github/rollcall/install/install.sh"));
        String table = Page.named("install-reference.md")
                .text()
                .split("# Options of the installer\n", 2)[1]
                .split("\n\n", 2)[0];

        assertThat(options(table, "\\| `")).isNotEmpty().isEqualTo(options(script, "  "));
    }

    private static List<String> options(String text, String lineStart) {
        return Pattern.compile("(?m)^" + lineStart + "(--[a-z-]+( [A-Z]+)?)")
                .matcher(text)
                .results()
                .map(option -> option.group(1))
                .toList();
    }
}
