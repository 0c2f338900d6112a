package io.github.rollcall.checks;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the linters and the type checker on files. Each run exits with 0 only if it has no finding. */
final class Linters {
    private static final Path JDK = Path.of(System.getProperty("java.home"));
    private static final Path JARS = Servers.cache().resolve("linters");

    /** Fields with these annotations are set by picocli before a tool runs. */
    private static final String INJECTED =
            "picocli.CommandLine.Mixin,picocli.CommandLine.Spec,picocli.CommandLine.ParentCommand";

    /** Every default check applies except one, because a JBang script is in the default package. */
    private static final String ERROR_PRONE = "-Xplugin:ErrorProne -Xep:DefaultPackage:OFF";

    /** Flags two or more tests of one value that end with {@code else}. The check cannot see a chain without that branch. */
    private static final String IF_CHAINS = " -Xep:IfChainToSwitch:ERROR -XepOpt:IfChainToSwitch:MinChainLength=2";

    /** These checks find faults that cost a user something. Only errors fail an exempt file. */
    private static final String FAULTS = Stream.of(
                    "NonAtomicVolatileUpdate",
                    "DoubleCheckedLocking",
                    "SynchronizeOnNonFinalField",
                    "WaitNotInLoop",
                    "GuardedBy",
                    "UnsynchronizedOverridesSynchronized",
                    "DefaultCharset",
                    "IntLongMath",
                    "NarrowCalculation",
                    "UnusedVariable",
                    "UnusedMethod",
                    "MissingOverride",
                    "InvalidLink")
            .map(check -> " -Xep:" + check + ":ERROR")
            .collect(Collectors.joining());

    /** Matches an at sign and a lowercase letter after white space, unless only a comment's margin precedes them. */
    private static final Pattern TAG_AFTER_TEXT = Pattern.compile("^(?!\\s*(/\\*)?\\*?\\s*@[a-z][^@]*$).*\\s@[a-z]");

    private Linters() {}

    /** Runs Error Prone's default checks, its check for a chain of {@code if} that should be a switch, NullAway and {@code -Xlint}. */
    static Run source(List<String> files, Path classes) throws IOException {
        return javac(
                files,
                classes,
                "-Werror",
                // The three exceptions concern the class path and not the checked files.
                "-Xlint:all,-processing,-classfile,-path",
                ERROR_PRONE + IF_CHAINS + " -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true"
                        + " -XepOpt:NullAway:ExcludedFieldAnnotations=" + INJECTED);
    }

    /** Runs Error Prone's default checks. */
    static Run tests(List<String> files, Path classes) throws IOException {
        return javac(files, classes, "-Werror", ERROR_PRONE + " -Xep:NullAway:OFF");
    }

    /** Runs the checks of Error Prone that also apply to the exempt files of the library. */
    static Run exempt(List<String> files, Path classes) throws IOException {
        return javac(files, classes, ERROR_PRONE + " -XepDisableAllWarnings -Xep:NullAway:OFF" + FAULTS);
    }

    /** Returns the files in which Checkstyle can have a finding. Its parser is too slow to run it on all files. */
    static List<String> withPossibleBlockTag(List<String> files) throws IOException {
        List<String> candidates = new ArrayList<>();
        for (String file : files) {
            if (Files.readAllLines(ToolRunner.root().resolve(file)).stream().anyMatch(TAG_AFTER_TEXT.asPredicate())) {
                candidates.add(file);
            }
        }
        return candidates;
    }

    /** Runs Checkstyle. */
    static Run javadoc(List<String> files) {
        return finished(
                ToolRunner.command(JDK.resolve("bin/java").toString(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                        .args(
                                "-cp",
                                JARS + "/*",
                                "com.puppycrawl.tools.checkstyle.Main",
                                "-c",
                                "tests/lint/checkstyle.xml"),
                files);
    }

    /** Runs ShellCheck. */
    static Run shell(List<String> files) {
        String shellcheck = Servers.program("shellcheck", "shellcheck");
        assumeTrue(
                Files.isExecutable(Path.of(shellcheck)) || "true".equals(System.getenv("CI")),
                "ShellCheck is not installed, and tests/servers fetches it only on Debian");
        return finished(ToolRunner.command(shellcheck), files);
    }

    private static Run javac(List<String> files, Path classes, String... checks) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1",
                "-J-Xmn400m",
                "-J-Xms1g",
                "-J-XX:MetaspaceSize=256m"));
        ToolRunner.QUICK_START.forEach(option -> options.add("-J" + option));
        for (String name :
                List.of("api", "code", "comp", "file", "main", "model", "parser", "processing", "tree", "util")) {
            options.add("-J--add-opens=jdk.compiler/com.sun.tools.javac." + name + "=ALL-UNNAMED");
        }
        try (Stream<Path> jars = Files.list(JARS)) {
            options.add("-processorpath");
            options.add(
                    jars.map(Path::toString).filter(jar -> jar.endsWith(".jar")).collect(Collectors.joining(":")));
        }
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return finished(
                ToolRunner.command(JDK.resolve("bin/javac").toString())
                        .args(options.toArray(String[]::new))
                        .args("-proc:none", "-implicit:none", "-encoding", "UTF-8")
                        .args("-XDcompilePolicy=simple", "--should-stop=ifError=FLOW")
                        .args("-cp", classPath + ":" + classes, "-d", classes.toString())
                        .args(checks),
                withoutShellLines(files, classes.resolve("scripts")));
    }

    /** Replaces each JBang script with a copy whose first line is empty, because Error Prone takes that line for misplaced Javadoc. */
    private static List<String> withoutShellLines(List<String> files, Path copies) throws IOException {
        List<String> sources = new ArrayList<>();
        for (String file : files) {
            String text = Files.readString(ToolRunner.root().resolve(file));
            if (text.startsWith("///usr/")) {
                Path copy = Path.of(copies.toString(), file);
                Files.createDirectories(copy.getParent());
                sources.add(Files.writeString(copy, text.substring(text.indexOf('\n')))
                        .toString());
            } else {
                sources.add(file);
            }
        }
        return sources;
    }

    /** Passes the files in an argument list, and waits for the end of the run. */
    private static Run finished(ToolRunner linter, List<String> files) {
        Run run = linter.args(files.toArray(String[]::new)).start(ToolRunner.root(), "");
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }
}
