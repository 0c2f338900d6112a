package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code tests/run} with stand-ins that record its steps. Maven's stand-in writes a given {@link RunReport}. */
class RunStepsTest {
    @TempDir
    private Path clone;

    @BeforeEach
    void createClone() throws IOException {
        for (String script :
                List.of("tests/run", "tests/console.sh", "tests/modules", "lib/pom.xml", "tests/lint/scope.sh")) {
            program(script, Files.readString(ToolRunner.root().resolve(script)));
        }
        for (String file : List.of(
                "lib/commit",
                "tests/second-jdk",
                "tests/previous-release",
                "pom.xml",
                "tests/pom.xml",
                "tests/lint/exempt.txt",
                "tests/src/test/java/io/github/rollcall/checks/Linters.java")) {
            program(file, "#!/bin/sh\n");
        }
        Files.copy(ToolRunner.root().resolve("jbang-catalog.json"), clone.resolve("jbang-catalog.json"));
        program("bin/step", "#!/bin/sh\necho \"$1\" >>steps\n[ \"$1\" != \"$FAILING\" ]\n");
        program("jbang", "#!/bin/sh\necho \"$3\" >>built\necho \"$*\" >>calls\nstep jbang\n");
        program("tests/servers", "#!/bin/sh\nfor name; do step \"$name\" || exit; done\n");
        program("bin/mvn", """
                #!/bin/sh
                for option; do
                  case $option in -Drollcall.report=*) echo "$REPORT" >"${option#*=}" ;; esac
                done
                case "$*" in
                  *dryRun*) step dry-run ;;
                  *-DskipTests*) step compile ;;
                  *-Drollcall.tier=*) echo "$*"; cat output 2>/dev/null; step tests ;;
                esac
                """);
    }

    @Test
    void aTestWithoutAServerFetchesNothingAndIsCounted() throws IOException {
        Run run = run("tests/run -Dtest=A", "ran 31");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(steps()).containsExactly("dry-run", "tests");
        assertThat(run.err().lines()).last().asString().contains("passed", "31 tests");
    }

    @Test
    void aNamedTestGetsItsDownloadsFirst() throws IOException {
        run("tests/run -Dtest=A,B", "ran 1\nneeds core\nneeds terraform");

        assertThat(steps())
                .contains("etcd", "terraform")
                .doesNotContain("browser")
                .endsWith("tests");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--quick", "--rest", "--all", "--edit"})
    void anUnmatchedNameFailsBesideAMatchedOne(String option) throws IOException {
        Run run = run("tests/run -Dtest=A,Tset " + option, "ran 31\nunmatched Tset\nneeds core");

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("Tset", "FAILED").doesNotContain("passed");
        assertThat(steps()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ran 0", ""})
    void aRunWithoutATestFails(String report) {
        Run run = run("tests/run --quick", report);

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err().lines()).last().asString().contains("FAILED", "0 tests");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-Dtest=", "-Dtest=A -Dtest=B", "--edit", "--mutations -Dtest=A", "-Drollcall.servers=newst"})
    void anUnclearSelectionIsRefused(String options) {
        assertThat(run("tests/run " + options, "ran 1").exit()).isEqualTo(64);
        assertThat(clone.resolve("steps")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"compile", "jbang", "etcd", "linters"})
    void noTestRunsAfterAFailedPreparation(String step) throws IOException {
        Run run = run("FAILING=" + step + " tests/run", "ran 1");

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(steps()).contains(step).doesNotContain("tests");
    }

    @Test
    void aModuleIsSelectedByNameAndAnUnknownNameListsTheModules() throws IOException {
        Files.createDirectories(clone.resolve("lib/tools/clustercron/src/main/java"));
        Files.createDirectories(clone.resolve("lib/core/src/main/java"));

        Run unknown = run("tests/run cron", "ran 1");
        assertThat(unknown.exit()).isEqualTo(64);
        assertThat(unknown.err()).contains("'cron' is not a module", "core, clustercron");
        assertThat(clone.resolve("steps")).doesNotExist();

        Run known = run("tests/run -s settings.xml clustercron", "ran 7\njbang 2");
        assertThat(known.err().lines()).last().asString().contains("passed", "clustercron", "2 through JBang");
        assertThat(clone.resolve("tests/target/run-core.log"))
                .content()
                .contains("-s settings.xml", "-Drollcall.module=clustercron");
    }

    @Test
    void theConsoleHasEachFailureAndTheTotalsAndTheLogHasEverything() throws IOException {
        String passed = "[INFO] Running A\n[INFO] Tests run: 1, Skipped: 0, Time elapsed: 1 s -- in A\n";
        String failure = "[ERROR] B.b <<< FAILURE!\nexpected:\n[INFO] a line of the message\n\tat B.b\n";
        String totals = "[WARNING] Tests run: 3, Failures: 1, Errors: 0, Skipped: 1\n";
        Files.writeString(clone.resolve("output"), passed + failure + passed + totals);

        Run run = run("FAILING=tests tests/run", "ran 2");

        assertThat(run.out()).isEqualTo(failure + totals);
        assertThat(run.err()).contains("tests/target/run-core.log");
        assertThat(clone.resolve("tests/target/run-core.log")).content().endsWith(passed + failure + passed + totals);
    }

    @Test
    void aWholeTierCompilesTheTestsAfterTheLibraryIsInstalled() throws IOException {
        run("FAILING=jbang tests/run", "ran 1");
        assertThat(steps()).contains("jbang").doesNotContain("compile");

        run("tests/run && tests/run --quick && tests/run -Dtest=A", "ran 1");
        assertThat(clone.resolve("tests/target/run-core.log")).content().doesNotContain(" -am ");
        assertThat(clone.resolve("tests/target/run-quick.log")).content().contains(" -am ");
        assertThat(clone.resolve("tests/target/run-default.log")).content().contains(" -am ");
    }

    @Test
    void theAliasesAreBuiltButNotTheTemplate() throws IOException {
        run("tests/run", "ran 1");

        assertThat(Files.readAllLines(clone.resolve("built")))
                .contains("clustercron", "shell")
                .doesNotContain("script");
    }

    @ParameterizedTest
    @CsvSource({"'', false", "--rest, true", "--all, true"})
    void onlyTheLaterTiersBuildThePreviousRelease(String tier, boolean isBuilt) throws IOException {
        program("tests/previous-release", "#!/bin/sh\ntouch previous\n");

        run("tests/run " + tier, "ran 1");

        assertThat(Files.exists(clone.resolve("previous"))).isEqualTo(isBuilt);
    }

    @Test
    void aFailedTestFailsTheRun() {
        Run run = run("FAILING=tests tests/run", "ran 5");

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err().lines()).last().asString().contains("FAILED", "5 tests");
    }

    @Test
    void onlyTheEditLoopUsesTheClassesOfAnEditLoop() throws IOException {
        String command = Files.readAllLines(ToolRunner.root().resolve("CONTRIBUTING.md")).stream()
                .filter(line -> line.startsWith("tests/run --edit"))
                .findFirst()
                .orElseThrow();
        Path classes = Files.createDirectories(clone.resolve("lib/tools/lbmanager/target/classes"));

        assertThat(run(command + "\n" + command, "ran 1\nneeds core").exit()).isZero();
        assertThat(steps()).containsExactly("tests", "tests");
        assertThat(classes).exists();

        run("tests/run --quick", "ran 1");
        assertThat(classes).doesNotExist();

        Files.createDirectories(classes);
        run("tests/run --quick", "ran 1");
        assertThat(classes).exists();

        run("tests/run", "ran 1");
        assertThat(classes).as("classes that a whole tier has not refreshed").doesNotExist();
    }

    private List<String> steps() throws IOException {
        return Files.readAllLines(clone.resolve("steps"));
    }

    private void program(String file, String text) throws IOException {
        Files.createDirectories(clone.resolve(file).getParent());
        Programs.write(clone.resolve(file), text);
    }

    private Run run(String command, String report) {
        Run run = ToolRunner.command("sh", "-c", command)
                .env("PATH", clone.resolve("bin") + ":" + System.getenv("PATH"))
                .env("REPORT", report)
                .start(clone, "");
        run.exit();
        return run;
    }
}
