package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a JVM through the launcher with the options of a tool's script, and reads the resulting heap sizes. */
class HeapOptionsTest {
    private static final String REPORT = " -Xlog:gc*=warning -XX:+PrintFlagsFinal -version";
    private static final String FUNCTIONS =
            "lib/install/src/main/resources/io/github/rollcall/install/caller-environment.sh";
    private static final Path JDK = Path.of(System.getProperty("java.home"));

    @TempDir
    private Path folder;

    private static List<String> optionsOf(String script) {
        return script.lines()
                .filter(line -> line.startsWith("//RUNTIME_OPTIONS "))
                .flatMap(line -> Stream.of(line.split(" +")).skip(1))
                .toList();
    }

    private Run launch(String script, String userOptions) throws IOException {
        Path jar =
                Files.createFile(Files.createDirectories(folder.resolve("lib")).resolve("one.jar"));
        List<String> options = optionsOf(Files.readString(ToolRunner.root().resolve("scripts/" + script + ".java")));
        Launcher.write(
                folder, "one", "", Launcher.Location.MOVABLE, new JavaCommand(JDK, options, List.of(jar), "One"));
        Files.createSymbolicLink(folder.resolve("lib/runtime"), JDK);
        Programs.copy(folder.resolve("bin/one"), folder.resolve("bin/one"));
        return ToolRunner.command(folder.resolve("bin/one").toString())
                .env("ROLLCALL_JAVA_OPTIONS", userOptions + REPORT)
                .run();
    }

    /** Returns what the shell functions of all launchers make of {@code -Xmn24m}, without starting a JVM. */
    private static String fitted(String userOptions) {
        Run run = ToolRunner.command(
                        "sh",
                        "-euc",
                        ". \"$0\"; read_own_options; fit_heap -Xmn24m; printf %s \"$rollcall_heap\"",
                        ToolRunner.root().resolve(FUNCTIONS).toString())
                .env("ROLLCALL_JAVA_OPTIONS", userOptions)
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).isEmpty();
        return run.out();
    }

    private static void assertSize(Run run, String flag, long mebibytes) {
        assertThat(run.exit()).as(run.err()).isZero();
        assertThat(run.out().lines().filter(line -> line.contains("[warning]"))).isEmpty();
        assertThat(run.out().lines().filter(line -> line.contains(" " + flag + " ")))
                .singleElement()
                .asString()
                .contains("= " + (mebibytes << 20) + " ");
    }

    @ParameterizedTest
    @CsvSource({
        "ClusterCron, -Xms8m, InitialHeapSize, 8",
        "ClusterCron, -Xmx12m, MaxHeapSize, 12",
        "ElbPresence, -Xmx12m, MaxHeapSize, 12",
        "EtcdAwsCluster, -XX:MaxHeapSize=12m, MaxHeapSize, 12"
    })
    void aSmallHeapWorks(String script, String options, String flag, long mebibytes) throws IOException {
        assertSize(launch(script, options), flag, mebibytes);
    }

    @ParameterizedTest
    @CsvSource({
        "ClusterCron, -Xms128m, InitialHeapSize, 128",
        "ClusterCron, -XX:MaxRAM=1g -XX:MaxRAMPercentage=50, MaxHeapSize, 512",
        "ClusterCron, -XX:MaxRAM=1g -Xmn100m, NewSize, 100",
        "LbManager, -Xmx20m, MaxHeapSize, 20",
        "LbManager, -XX:MaxRAM=100m, MaxHeapSize, 50",
        "LbManager, -XX:MaxRAM=1g -XX:InitialRAMPercentage=25, InitialHeapSize, 256",
        "LbManager, -XX:MinHeapFreeRatio=40, NewSize, 24"
    })
    void theUsersSizeWins(String script, String options, String flag, long mebibytes) throws IOException {
        assertSize(launch(script, options), flag, mebibytes);
    }

    @ParameterizedTest
    @CsvSource({
        "ClusterCron, -Xms8m, MaxHeapSize, 64",
        "ClusterCron, -XX:MaxMetaspaceSize=64m, NewSize, 12",
        "LbManager, -XX:MaxRAM=1000m -Xms64m, MaxHeapSize, 600"
    })
    void theToolsOtherLimitsStay(String script, String options, String flag, long mebibytes) throws IOException {
        assertSize(launch(script, options), flag, mebibytes);
    }

    @ParameterizedTest
    @CsvSource({"LbManager, -Xmx256m, 24, 256", "ClusterCron, -Xmx128m, 12, 128"})
    void aLargeMaximumKeepsTheYoungGeneration(String script, String options, long young, long maximum)
            throws IOException {
        Run run = launch(script, options);

        assertSize(run, "MaxNewSize", young);
        assertSize(run, "MaxHeapSize", maximum);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xmx128m",
                "-Xmx128M",
                "-Xmx0128m",
                "-Xmx1g",
                "-Xmx1T",
                "-Xmx131072k",
                "-Xmx134217728",
                "-Xmx128m -Xmx256m",
                "-Da=b -Xmx256m -Xss2m"
            })
    void aMaximumOfAtLeast128MebibytesKeepsTheYoungGeneration(String options) {
        assertThat(fitted(options)).isEqualTo("-Xmn24m");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xmx127m",
                "-Xmx131071k",
                "-Xmx134217727",
                "-Xmx",
                "-Xmxg",
                "-Xmx99999999999999999999m",
                "-Xmx256m -Xmx12m",
                "-Xms8m -Xmx256m",
                "-Xmx256m -Xmn100m",
                "-Xmx256m -XX:NewRatio=3",
                "-Xmx256m -XX:MaxNewSize=8m",
                "-Xmx256m -XX:MaxHeapSize=12m",
                "-Xmx256m -XX:InitialRAMPercentage=1"
            })
    void anyOtherSizeReplacesTheYoungGeneration(String options) {
        assertThat(fitted(options)).isEmpty();
    }

    /** Plain JBang appends the user's options to those of the script, so an -Xms in the script would stop Java. */
    @Test
    void lbmanagerAcceptsASmallMaximumWithoutTheLauncher() throws IOException {
        Run run = ToolRunner.command(JDK + "/bin/java")
                .args(optionsOf(Files.readString(ToolRunner.root().resolve("scripts/LbManager.java")))
                        .toArray(String[]::new))
                .args("-Xmx28m", "-version")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void aLargeMaximumInAnArgumentFileKeepsTheYoungGeneration() throws IOException {
        Path file = Files.writeString(folder.resolve("options"), "# -Xms8m\r\n-Xmx256m\r\n");

        assertThat(fitted("@" + file)).isEqualTo("-Xmn24m");
        assertThat(fitted("@" + file + " -Xmx12m")).isEmpty();
    }

    @Test
    void aSizeInAnArgumentFileWins() throws IOException {
        Path file = Files.writeString(folder.resolve("options"), "-Da=b\n-Xmx12m");

        assertSize(launch("ClusterCron", "@" + file), "MaxHeapSize", 12);
    }
}
