package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The release that {@code tests/previous-release} names. Tests of upgrades, rollbacks and mixed fleets run it beside this checkout.
 * Every method skips the calling test in a copy without git history.
 */
public final class PreviousRelease {
    private static final List<String> NAME = List.of(run("--name").strip().split(" ", 2));
    private static final Map<String, ToolRunner> COMPILED = new ConcurrentHashMap<>();

    /** The release's version, such as {@code 1.2.0}. */
    public static final String VERSION = NAME.get(0);

    private PreviousRelease() {}

    /** Returns the release's commit. */
    public static String commit() {
        String commit = NAME.get(1);
        assumeTrue(
                git("cat-file", "-e", commit + "^{commit}").exit() == 0,
                "this copy has no git history with commit " + commit + " (" + VERSION + ")");
        return commit;
    }

    /** Returns the text of a file in the release. */
    public static String file(String path) {
        ToolRunner.Run run = git("show", commit() + ":" + path);
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    /** Writes the release's files into a folder. */
    public static Path export(Path folder) {
        commit();
        run("--export", folder.toString());
        return folder;
    }

    /** Returns the merged jar of the release. Its other artifacts are then in the local repository too. */
    public static synchronized Path library() {
        commit();
        return Path.of(run().strip());
    }

    /**
     * Returns the command that starts a tool with the release's own script and library.
     *
     * @param scriptClass the script's class, such as {@code ElbPresence}
     */
    public static ToolRunner tool(String scriptClass) {
        return COMPILED.computeIfAbsent(scriptClass, name -> {
            try {
                return compile(name);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static ToolRunner compile(String scriptClass) throws IOException {
        String source = file("scripts/" + scriptClass + ".java");
        Path folder = Files.createTempDirectory("rollcall-release");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(folder)));
        Path script = Files.writeString(folder.resolve(scriptClass + ".java"), source);
        String classPath = folder + ":" + library() + ":" + dependencies();
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages, true);
        int exit = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(out, out, "-proc:none", "-cp", classPath, "-d", folder.toString(), script.toString());
        assertThat(exit).as("%s", messages).isZero();
        return ToolRunner.command(
                        Path.of(System.getProperty("java.home"), "bin/java").toString())
                .args(ToolRunner.QUICK_START.toArray(String[]::new))
                .args("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath, scriptClass);
    }

    /** Returns the tests' class path without this checkout's code. */
    private static String dependencies() {
        return Stream.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                        .split(":", -1))
                .filter(entry -> entry.endsWith(".jar"))
                .filter(jar -> !Path.of(jar).getFileName().toString().startsWith("rollcall-"))
                .collect(Collectors.joining(":"));
    }

    private static String run(String... arguments) {
        ToolRunner.Run run = ToolRunner.command(
                        ToolRunner.root().resolve("tests/previous-release").toString())
                .args(arguments)
                .start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run.out();
    }

    private static ToolRunner.Run git(String... arguments) {
        return ToolRunner.command("git", "-C", ToolRunner.root().toString())
                .args(arguments)
                .run();
    }
}
