package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks {@code tests/run} and the workflow that calls it. */
@NullMarked
class TestCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"LANG=", "LANG=xx_XX.UTF-8", "LC_ALL=C", "LC_CTYPE=POSIX", "LC_TIME=xx_XX.UTF-8"})
    void mavenGetsTheSameLocaleFromEveryCaller(String setting, @TempDir Path bin) throws IOException {
        // This stand-in fails, so tests/run stops at its first call of Maven.
        Programs.write(bin.resolve("mvn"), "#!/bin/sh\nenv | grep -E '^(LANG|LC_)'\nexit 3\n");

        Run run = ToolRunner.command(
                        "env", setting, ToolRunner.root().resolve("tests/run").toString(), "--mutations")
                .env("PATH", bin + ":" + System.getenv("PATH"))
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(run.err().lines().filter(line -> line.matches("(LANG|LC_).*")))
                .containsExactly("LANG=C.UTF-8");
    }

    @Test
    void aTagRunsOnlyTheCoreJob() throws IOException {
        String workflow = Files.readString(ToolRunner.root().resolve(".github/workflows/test.yml"));

        assertThat(workflow.substring(workflow.indexOf("\njobs:\n")).lines())
                .filteredOn(line -> line.matches("  \\w+:|    if: .*"))
                .containsExactly(
                        "  core:",
                        "  rest:",
                        "    if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch)");
    }
}
