package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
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

/** Starts a JVM through the launcher with the options of a tool's script, and reads the resulting heap sizes. */
class HeapOptionsTest {
    private static final String REPORT = " -Xlog:gc*=warning -XX:+PrintFlagsFinal -version";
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
    void aSmallHeapWorksAsIn040(String script, String options, String flag, long mebibytes) throws IOException {
        Run earlier = ToolRunner.command(JDK + "/bin/java")
                .args(optionsOf(Release.V0_4_0.file("scripts/" + script + ".java"))
                        .toArray(String[]::new))
                .args((options + REPORT).split(" "))
                .run();

        assertSize(earlier, flag, mebibytes);
        assertSize(launch(script, options), flag, mebibytes);
    }

    @ParameterizedTest
    @CsvSource({
        "ClusterCron, -Xms128m, InitialHeapSize, 128",
        "ClusterCron, -XX:MaxRAM=1g -XX:MaxRAMPercentage=50, MaxHeapSize, 512",
        "ClusterCron, -XX:MaxRAM=1g -Xmn100m, NewSize, 100",
        "LbManager, -Xmx20m, MaxHeapSize, 20",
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

    @Test
    void aSizeInAnArgumentFileWins() throws IOException {
        Path file = Files.writeString(folder.resolve("options"), "-Da=b\n-Xmx12m");

        assertSize(launch("ClusterCron", "@" + file), "MaxHeapSize", 12);
    }
}
