package io.github.rollcall.checks;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lints and type-checks the files in the {@link LintScope} that are not in {@code tests/lint/exempt.txt}, and shows that each check
 * can fail.
 */
@Order(2)
class NewCodeTest {
    private final LintScope scope = LintScope.of(System.getProperties());

    @TempDir
    private Path folder;

    @Test
    void newSourcePassesErrorProneNullAwayAndXlint() throws IOException {
        PassedFiles.check("source", scope.select(CodeFiles.newSource()), files -> {
            // The demo's new files use its exempt files, which are not on the tests' class path.
            try (Stream<Path> demo = Files.list(ToolRunner.root().resolve("examples/demo"))) {
                InProcess.compile(demo.toList(), folder);
            }
            assertClean(Linters.source(files, folder));
        });
    }

    /** NullAway checks only the classes that have this annotation. On a package, it would also cover exempt files. */
    @Test
    void newSourceIsNullMarked() throws IOException {
        assertThat(CodeFiles.newSource())
                .isNotEmpty()
                .filteredOn(file -> !isNullMarked(file) && !file.endsWith("/package-info.java"))
                .isEmpty();
    }

    @Test
    void exemptSourcePassesTheChecksForFaults() throws IOException {
        assertThat(CodeFiles.exemptSource()).isNotEmpty();

        PassedFiles.check(
                "exempt", scope.select(CodeFiles.exemptSource()), files -> assertClean(Linters.exempt(files, folder)));
    }

    @Test
    void newTestsPassErrorProne() throws IOException {
        PassedFiles.check(
                "tests", scope.select(CodeFiles.newTests()), files -> assertClean(Linters.tests(files, folder)));
    }

    @Test
    void newJavadocHasItsBlockTagsAtTheStartOfALine() throws IOException {
        List<String> files = new ArrayList<>(CodeFiles.newSource());
        files.addAll(CodeFiles.newTests());

        PassedFiles.check(
                "javadoc",
                Linters.withPossibleBlockTag(scope.select(files)),
                changed -> assertClean(Linters.javadoc(changed)));
    }

    /** The scripts are checked together, because ShellCheck reads a sourced file only if that file is also an argument. */
    @Test
    void newShellScriptsPassShellCheck() throws IOException {
        List<String> scripts = CodeFiles.newShellScripts();
        if (!scope.select(scripts).isEmpty()) {
            assertClean(Linters.shell(scripts));
        }
    }

    /** A program that the tests' JVM writes itself sometimes fails with "Text file busy". */
    @Test
    void testsCreateTheirProgramsWithTheHarness() throws IOException {
        try (Stream<Path> files = Files.walk(ToolRunner.root().resolve("tests/src"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".java")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(Files.readString(file).matches("(?s).*\\.setExecutable\\(.*"))
                            .as("%s must use Programs.write", file)
                            .isFalse());
        }
    }

    @Test
    void onlyFilesFromBeforeTheChecksAreExempt() throws IOException {
        Run released = git("ls-tree", "-r", "--name-only", checksBegan());

        assertThat(CodeFiles.exempt())
                .map(CodeFiles::withoutPlace)
                .isSubsetOf(released.out().lines().map(CodeFiles::withoutPlace).toList());
    }

    @Test
    void noFileReturnsToTheExemptList() throws IOException {
        Run history = git(
                "log",
                "--format=tformat:commit",
                "--patch",
                "--unified=0",
                checksBegan() + "..HEAD",
                "--",
                CodeFiles.EXEMPT.toString());

        // A commit that moves a file deletes its line and adds another.
        Set<String> deleted = new HashSet<>();
        for (String commit : history.out().split("(?m)^commit$", -1)) {
            Set<String> added = changedLines(commit, "+");
            changedLines(commit, "-").stream().filter(not(added::contains)).forEach(deleted::add);
        }

        assertThat(deleted).isNotEmpty();
        assertThat(CodeFiles.exempt()).map(CodeFiles::withoutPlace).doesNotContainAnyElementsOf(deleted);
    }

    /** Returns the last commit without the checks. Skips the calling test in a copy without git history. */
    private static String checksBegan() {
        String commit = "1c1189c9";
        assumeTrue(
                ToolRunner.command("git", "-C", ToolRunner.root().toString(), "cat-file", "-e", commit)
                                .run()
                                .exit()
                        == 0,
                "this copy has no git history");
        return commit;
    }

    private static Set<String> changedLines(String patch, String sign) {
        return patch.lines()
                .filter(line -> line.startsWith(sign) && !line.startsWith(sign + sign))
                .map(line -> CodeFiles.withoutPlace(line.substring(1)))
                .collect(Collectors.toSet());
    }

    @Test
    void deletedAndRewrittenFilesLeaveTheExemptList() throws IOException {
        assertThat(CodeFiles.exempt())
                .filteredOn(file -> !Files.exists(ToolRunner.root().resolve(file)) || isNullMarked(file))
                .as("files to delete from %s", CodeFiles.EXEMPT)
                .isEmpty();
    }

    @Test
    @Tag(Tier.SLOW)
    void eachCheckRejectsAFaultyFile() throws IOException {
        List<String> java =
                List.of(Files.writeString(folder.resolve("Faulty.java"), """
                @org.jspecify.annotations.NullMarked
                class Faulty { /** Returns a name. @return the name */
                    String name() {
                        int count = 1;
                        return null;
                    }

                    void print(Object state) {
                        if (state instanceof String) {
                            System.out.println("text");
                        } else if (state instanceof Integer) {
                            System.out.println("number");
                        } else {
                            System.out.println("other");
                        }
                    }
                }
                """).toString());
        List<String> raw = List.of(Files.writeString(folder.resolve("Raw.java"), "interface Raw { Class type(); }")
                .toString());
        List<String> shell = List.of(Files.writeString(folder.resolve("faulty"), "#!/bin/sh\nrm $1\n")
                .toString());

        assertRejected(Linters.source(java, folder), "[NullAway]", "[IfChainToSwitch]");
        assertRejected(Linters.source(raw, folder), "[rawtypes]");
        assertRejected(Linters.tests(java, folder), "[UnusedVariable]");
        assertRejected(Linters.exempt(java, folder), "[UnusedVariable]");
        assertRejected(Linters.javadoc(Linters.withPossibleBlockTag(java)), "[JavadocBlockTagLocation]");
        assertRejected(Linters.shell(shell), "SC2086");
    }

    private static void assertClean(Run run) {
        assertThat(run.exit()).as("%s%s", run.out(), run.err()).isZero();
    }

    private static void assertRejected(Run run, String... findings) {
        assertThat(run.exit()).isNotZero();
        assertThat(run.out() + run.err()).contains(findings);
    }

    private static boolean isNullMarked(String file) {
        try {
            return Files.readAllLines(ToolRunner.root().resolve(file)).contains("@NullMarked");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Run git(String... args) {
        Run run = ToolRunner.command("git", "-C", ToolRunner.root().toString())
                .args(args)
                .run();
        assertClean(run);
        return run;
    }
}
