package io.github.rollcall.install;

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

/** The command of a tool whose JDK is gone, with another {@code java} on the PATH. */
class LauncherTest {
    private static final String UNUSABLE =
            "java is older than Java 25, or does not start: install JDK 25 or later, or set JAVA_HOME";

    @TempDir
    private Path folder;

    private final Path jar = Path.of("lib/jars/one.jar");

    @BeforeEach
    void writeCommand() throws IOException {
        Files.createDirectories(folder.resolve(jar).getParent());
        JavaCommand command = new JavaCommand(
                Path.of("/no/such/jdk"), List.of(), List.of(Files.createFile(folder.resolve(jar))), "One");
        Launcher.write(folder, "one", "", Launcher.Location.MOVABLE, command);
        Programs.copy(folder.resolve("bin/one"), folder.resolve("bin/one"));
    }

    private Run run() {
        return ToolRunner.command(folder.resolve("bin/one").toString())
                .env("PATH", folder.toString())
                .env("JAVA_HOME", null)
                .run();
    }

    private void java(String version) throws IOException {
        writeJava(folder, version, "started");
    }

    private static void writeJava(Path bin, String version, String output) throws IOException {
        String java = """
                #!/bin/sh
                case $1 in -version | -fullversion) ;; *) echo %s; exit ;; esac
                echo 'Picked up JAVA_TOOL_OPTIONS: -Xmx1g' >&2
                echo 'openjdk full version "%s"' >&2
                """;
        Programs.write(bin.resolve("java"), java.formatted(output, version));
    }

    /** Not with 1, which is the JVM's own code, and clustercron's for "not master". */
    private void assertFails(String reason) {
        Run run = run();
        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err()).isEqualTo("one: error: " + reason + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_402", "9.0.4", "11.0.22", "17.0.10", "21.0.2", "24"})
    void aJavaThatIsTooOldIsNamed(String version) throws IOException {
        java(version);

        assertFails(UNUSABLE);
    }

    /** A version manager's wrapper behaves like this if no version is selected. */
    @Test
    void aJavaThatDoesNotReportItsVersionIsNamed() throws IOException {
        Programs.write(folder.resolve("java"), "#!/bin/sh\necho no version is set >&2\nexit 1\n");

        assertFails(UNUSABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"25", "25.0.3", "26-ea", "31"})
    void anyOtherRunsTheTool(String version) throws IOException {
        java(version);

        assertThat(run().out()).isEqualTo("started\n");
    }

    @ParameterizedTest
    @CsvSource({"17.0.10, started", "24, started", "25.0.3, own"})
    void aJdkThatWasReplacedWithAnOlderOneIsNotUsed(String version, String expected) throws IOException {
        Path release = folder.resolve("lib/runtime/release");
        writeJava(release.resolveSibling("bin"), version, "own");
        java("25");

        assertThat(run().out()).as("without a release file").isEqualTo(expected + "\n");
        for (String line : List.of("JAVA_VERSION=\"%s\"\n", "JAVA_VERSION=\"%s\"", "JAVA_VERSION=%s\n")) {
            Files.writeString(release, "IMPLEMENTOR=\"x\"\n" + line.formatted(version));
            assertThat(run().out()).as("%s", line).isEqualTo(expected + "\n");
        }
    }

    @Test
    void aJavaOrAJarThatIsMissingIsNamed() throws IOException {
        assertFails("no java: install JDK 25 or later, or set JAVA_HOME");

        Files.delete(folder.resolve(jar));

        assertFails("cannot read " + folder.resolve(jar) + ": install one again");
    }
}
