package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
        assertThat(environmentOfMaven(bin, setting))
                .filteredOn(variable -> variable.matches("(LANG|LC_).*"))
                .containsExactly("LANG=C.UTF-8");
    }

    @Test
    void jbangUsesTheRepositoryInHomeDespiteThePasswordFile(@TempDir Path home) throws IOException {
        assertThat(environmentOfMaven(home, "HOME=" + home)).contains("JBANG_REPO=" + home + "/.m2/repository");
    }

    /** Returns the variables that Maven and the tests inherit if the caller of tests/run sets one variable. */
    private static List<String> environmentOfMaven(Path bin, String setting) throws IOException {
        // This stand-in fails, so tests/run stops at its first call of Maven.
        Programs.write(bin.resolve("mvn"), "#!/bin/sh\nenv\nexit 3\n");
        // The script runs from a copy, because after --edit it would delete the classes of the running tests.
        Path tests = Files.createDirectory(bin.resolve("tests"));
        Files.createSymbolicLink(tests.resolve("lint"), ToolRunner.root().resolve("tests/lint"));
        Files.createSymbolicLink(tests.resolve("console.sh"), ToolRunner.root().resolve("tests/console.sh"));
        Files.createSymbolicLink(bin.resolve("lib"), ToolRunner.root().resolve("lib"));
        String script = Files.readString(ToolRunner.root().resolve("tests/run"));
        String command = Programs.write(tests.resolve("run"), script).toString();
        Run run = ToolRunner.command("env", setting, command, "--mutations")
                .env("PATH", bin + ":" + System.getenv("PATH"))
                .env("JBANG_REPO", null)
                .run();
        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        return run.err().lines().toList();
    }

    @Test
    void aTagRunsOnlyTheCoreJob() throws IOException {
        String workflow = Files.readString(ToolRunner.root().resolve(".github/workflows/test.yml"));

        assertThat(workflow.substring(workflow.indexOf("\njobs:\n")).lines())
                .filteredOn(line -> line.matches("  \\w+:|    if: .*"))
                .containsExactly(
                        "  core:",
                        "  rest:",
                        "    if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch)"
                                + " || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'");
    }
}
