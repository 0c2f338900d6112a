package io.github.rollcall.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code tests/run} in a small repository with an upstream branch. Stand-ins record the calls of Maven and the downloads. */
@NullMarked
@Tag(Tier.SLOW)
class LintScopeTest {
    private static final String SOURCES = "lib/core/src/main/java/";
    private static final String LINTERS = "tests/src/test/java/io/github/rollcall/checks/Linters.java";
    private static final List<String> FILES = Stream.of("Committed", "Staged", "Edited", "Untracked", "Unchanged")
            .map(name -> SOURCES + name + ".java")
            .toList();

    @TempDir
    private Path folder;

    private Path clone;

    @BeforeEach
    void createClone() throws IOException {
        clone = folder.resolve("a clone");
        for (String script : List.of("tests/run", "tests/console.sh", "tests/lint/scope.sh", ".ci/run")) {
            program(clone.resolve(script), Files.readString(ToolRunner.root().resolve(script)));
        }
        for (String script : List.of("jbang", "lib/commit", "tests/second-jdk")) {
            program(clone.resolve(script), "#!/bin/sh\n");
        }
        program(clone.resolve("tests/servers"), "#!/bin/sh\necho \"$@\" >>\"$RECORDS/downloads\"\n");
        program(folder.resolve("bin/mvn"), """
                #!/bin/sh
                for option; do
                  case $option in -Drollcall.report=*) echo 'ran 1' >"${option#*=}" ;; esac
                done
                case "$*" in
                  *-Drollcall.tier=rest*) ;;
                  *-Drollcall.tier=*) printf '%s\\n' "$@" >"$RECORDS/tests" ;;
                  *) printf '%s\\n' "$@" >"$RECORDS/checks"; exit "${CHECKS_EXIT:-0}" ;;
                esac
                """);
        for (String file : List.of("pom.xml", "lib/pom.xml", "tests/pom.xml", "tests/lint/checkstyle.xml", LINTERS)) {
            append(file, "settings\n");
        }
        append("jbang-catalog.json", "{}\n");
        append(".gitignore", "target/\n");
        append("tests/lint/exempt.txt", SOURCES + "Old.java\n" + SOURCES + "Older.java\n");
        for (String name : List.of("Committed", "Staged", "Edited", "Old", "Older")) {
            append(SOURCES + name + ".java", "class " + name + " {}\n");
        }
        plantFault("Unchanged");
        git("init -b main && git add -A && git commit -m first && git remote add origin ../origin"
                + " && git update-ref refs/remotes/origin/main HEAD && git branch --set-upstream-to origin/main");
    }

    @Test
    void aFreshCloneNeitherDownloadsNorRunsTheJavaLinters() throws IOException {
        Run run = run("tests/run");

        assertThat(run.err())
                .contains("linting only the files that differ from origin/main (0 changed)")
                .contains("the checks of changed files");
        assertThat(linted()).isEmpty();
        assertThat(folder.resolve("checks")).doesNotExist();
        assertThat(recorded("downloads")).isNotEmpty().doesNotContain("linters");
    }

    @Test
    void aFaultFailsInACommittedAStagedAnEditedAndAnUntrackedFile() throws IOException {
        plantFault("Committed");
        git("commit -am second");
        plantFault("Staged");
        git("add -A");
        plantFault("Edited");
        plantFault("Untracked");

        assertThat(run("tests/run").err()).contains("(4 changed)");
        Run linter = Linters.source(
                linted().stream().map(file -> clone.resolve(file).toString()).toList(), folder);

        assertThat(recorded("downloads")).contains("linters");
        assertThat(linter.exit()).isNotZero();
        assertThat(linter.err().lines().filter(line -> line.contains("[NullAway]")))
                .map(line -> line.replaceFirst(".*/(\\w+)\\.java:.*", "$1"))
                .containsExactlyInAnyOrder("Committed", "Staged", "Edited", "Untracked");
    }

    @Test
    void theFormatterGetsTheChangedFilesAndCanFailTheRun() throws IOException {
        append(SOURCES + "Edited.java", "\n");
        append("examples/größe, (new)/Job.java", "\n");

        Run run = shell("CHECKS_EXIT=1 tests/run");

        assertThat(run.exit()).isEqualTo(1);
        assertThat(recorded("checks")).contains("-N");
        List<String> patterns =
                List.of(properties("checks").getProperty("spotlessFiles").split(","));
        assertThat(List.of(SOURCES + "Edited.java", "examples/größe, (new)/Job.java", SOURCES + "Unchanged.java"))
                .map(file -> patterns.stream().anyMatch((clone + "/" + file)::matches))
                .containsExactly(true, true, false);
    }

    @Test
    void theLintersGetAChangedExemptFile() throws IOException {
        append(SOURCES + "Old.java", "\n");

        run("tests/run");

        assertThat(recorded("downloads")).contains("linters");
        assertThat(LintScope.of(properties("tests")).select(List.of(SOURCES + "Old.java", SOURCES + "Older.java")))
                .containsExactly(SOURCES + "Old.java");
    }

    @ParameterizedTest
    @CsvSource({
        "CI=true tests/run, CI is true",
        "tests/run --lint-all, --lint-all is given",
        "tests/run --all, --all is given",
        ".ci/run, --lint-all is given",
        "CI=false .ci/run, --lint-all is given",
        "git branch --unset-upstream && tests/run, there is no upstream branch",
        "git checkout --detach && tests/run, there is no upstream branch",
        "git update-ref -d refs/remotes/origin/main && tests/run, there is no upstream branch",
        "rm -rf .git && tests/run, there is no upstream branch",
        "mv .git .. && tests/run, there is no upstream branch",
        "echo damaged >.git/index && tests/run, git cannot compare the files with origin/main",
        "git mv tests/lint/checkstyle.xml moved.xml && tests/run, tests/lint/checkstyle.xml differs"
    })
    void lintsEveryFile(String command, String reason) throws IOException {
        assertLintsEveryFile(run(command), reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pom.xml",
                "lib/pom.xml",
                "lib/shared/aws/pom.xml",
                "tests/pom.xml",
                "tests/run",
                "tests/lint/exempt.txt",
                "tests/lint/checkstyle.xml",
                "tests/lint/untracked.xml",
                LINTERS
            })
    void lintsEveryFileAfterAChangeOfTheSettings(String file) throws IOException {
        append(file, "\n");

        assertLintsEveryFile(run("tests/run"), file + " differs from origin/main");
    }

    @Test
    void theWorkflowLintsEveryFileWithoutTheVariableOfItsRunner() throws IOException {
        List<String> commands = Files.readAllLines(ToolRunner.root().resolve(".github/workflows/test.yml")).stream()
                .filter(line ->
                        line.contains(" tests/run") && !line.startsWith("#") && !line.endsWith("--${{ matrix.tier }}"))
                .map(line -> line.substring(line.indexOf("tests/run")))
                .toList();

        assertThat(commands).hasSize(1);
        assertLintsEveryFile(run(commands.get(0)), "--lint-all is given");
    }

    @ParameterizedTest
    @CsvSource({
        "tests/run --quick, true",
        "tests/run --quick --lint-all, false",
        "echo >>pom.xml && tests/run --quick, false"
    })
    void earlierResultsCountOnlyForTheSameSettings(String command, boolean kept) throws IOException {
        List<String> results = List.of("tests/target/passed-source.txt", "tests/target/passed-exempt.txt");
        run("tests/run --quick");
        for (String result : results) {
            append(result, "passed\n");
        }

        run(command);

        assertThat(results).map(result -> Files.exists(clone.resolve(result))).containsOnly(kept);
    }

    private void assertLintsEveryFile(Run run, String reason) throws IOException {
        assertThat(run.err()).contains("linting every file, because " + reason).doesNotContain("of changed files");
        assertThat(linted()).isEqualTo(FILES);
        assertThat(recorded("downloads")).contains("linters");
        assertThat(recorded("checks")).contains("-N").noneMatch(option -> option.startsWith("-Dspotless"));
    }

    /** Returns the files that {@link NewCodeTest} selects with the properties that Maven has received. */
    private List<String> linted() throws IOException {
        return LintScope.of(properties("tests")).select(FILES);
    }

    private Properties properties(String record) throws IOException {
        Properties properties = new Properties();
        recorded(record).stream()
                .filter(option -> option.matches("-D.*=.*"))
                .map(option -> option.substring(2).split("=", 2))
                .forEach(pair -> properties.setProperty(pair[0], pair[1]));
        return properties;
    }

    private List<String> recorded(String record) throws IOException {
        return Files.readAllLines(folder.resolve(record));
    }

    private void plantFault(String name) throws IOException {
        Path file = Files.createDirectories(clone.resolve(SOURCES)).resolve(name + ".java");
        Files.writeString(
                file, "@org.jspecify.annotations.NullMarked class " + name + " { String name() { return null; } }\n");
    }

    private void append(String file, String text) throws IOException {
        Files.createDirectories(clone.resolve(file).getParent());
        Files.writeString(clone.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static void program(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Programs.write(file, text);
    }

    private void git(String arguments) {
        run("git " + arguments);
    }

    private Run run(String command) {
        Run run = shell(command);
        assertThat(run.exit()).as("%s", run).isZero();
        return run;
    }

    private Run shell(String command) {
        return ToolRunner.command("sh", "-c", command)
                .env("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"))
                .env("HOME", folder.toString())
                .env("RECORDS", folder.toString())
                .env("GIT_AUTHOR_NAME", "test")
                .env("GIT_COMMITTER_NAME", "test")
                .env("EMAIL", "test@localhost")
                .start(clone, "");
    }
}
