package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code ./jbang} keeps the shell's class archive. Most tests replace Java with a script, because training is slow. */
class ShellArchiveTest {
    /** The file {@code fault} selects how the training ends. The shell prints its options, and exits with 7. */
    private static final String JAVA = """
            #!/bin/bash
            cd "$(dirname "$0")/.."
            fault=$(cat fault)
            case $* in
              *ShellArchive*)
                until [[ $1 = *ShellArchive ]]; do shift; done
                echo "a warning" | tee /dev/stderr
                [ "$fault" = full ] || echo classes >"$2/archive"
                echo >>trainings
                while [ "$(cat fault)" = slow ]; do sleep 0.05; done
                ;;
              *-Xshare:on*) [ -z "$fault" ] || [ "$fault" = slow ] ;;
              *) echo "$*"; exit 7 ;;
            esac
            """;

    private static final String START = """
            set -euo pipefail
            . "$0/lib/bootstrap/command-cache.sh"
            . "$0/lib/bootstrap/shell-archive.sh"
            java=$1/bin/java remembered=$1/cache/command-shell target=shell rollcall_limits= own_options=() rest=(task.jsh)
            command="$java -XX:+UseSerialGC -classpath $1/shell.jar Shell"
            use_shell_archive
            eval "exec $command"
            """;

    private static final String OPTION = "-XX:SharedArchiveFile=";

    @TempDir
    private Path folder;

    @BeforeEach
    void createJdk() throws IOException {
        Programs.write(folder.resolve("bin/java"), JAVA);
        Files.createDirectory(folder.resolve("cache"));
        Files.createFile(folder.resolve("shell.jar"));
        Files.createFile(folder.resolve("trainings"));
        fault("");
    }

    @Test
    void theRealShellStartsFromItsArchive() throws IOException {
        Path script = Files.writeString(folder.resolve("task.jsh"), """
                println(System.getProperty("java.vm.info"))
                println(java.lang.management.ManagementFactory.getRuntimeMXBean().getInputArguments())
                /exit 7
                """);

        Run run = ToolRunner.tool("shell").args(script.toString()).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(7);
        // Java shares no classes if it rejects the archive.
        assertThat(run.out()).contains("sharing", OPTION).hasLineCount(2);
        assertThat(run.err()).isEmpty();
    }

    @Test
    void theArchiveIsCreatedAgainOnlyForAnotherJarOrJdk() throws IOException {
        assertThat(List.of(options(), options())).allMatch(options -> options.contains(OPTION));
        assertThat(trainings()).isEqualTo(1);

        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25.0.4\"\n");
        assertThat(options()).contains(OPTION);
        assertThat(trainings()).isEqualTo(2);
        assertThat(archives()).hasSize(1);

        Files.setLastModifiedTime(archives().getFirst(), FileTime.from(Instant.EPOCH));
        assertThat(options()).contains(OPTION);
        assertThat(trainings()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "damaged"})
    void aFailedTrainingIsNeitherUsedNorRepeated(String kind) throws IOException {
        fault(kind);

        assertThat(List.of(options(), options())).noneMatch(options -> options.contains(OPTION));
        assertThat(trainings()).isEqualTo(1);
    }

    @Test
    void theShellStartsIfTheCacheCannotBeWritten() throws IOException {
        Files.delete(folder.resolve("cache"));

        assertThat(options()).doesNotContain(OPTION);
    }

    @Test
    void anUnfinishedArchiveIsNotUsedAndAKilledTrainingIsRepeated() throws IOException {
        fault("slow");
        try (Run first = shell().start()) {
            Awaitility.await().atMost(Run.PATIENCE).until(() -> trainings() == 1);
            assertThat(options()).doesNotContain(OPTION);
            assertThat(trainings()).isEqualTo(1);

            // Parents are killed first, so that none of them sees its child fail.
            List<ProcessHandle> processes = Stream.concat(
                            Stream.of(first.handle()), first.handle().descendants())
                    .toList();
            processes.forEach(ProcessHandle::destroyForcibly);
        }
        assertThat(archives()).isEmpty();
        fault("");

        // A killed process holds the lock until the kernel has removed it.
        Awaitility.await().atMost(Run.PATIENCE).until(() -> options().contains(OPTION));
        try (Stream<Path> files = Files.list(folder.resolve("cache"))) {
            assertThat(files).noneMatch(Files::isDirectory);
        }
    }

    /** If this test fails, the scripts may be able to use {@code //CDS}, which passes this option. */
    @Test
    void javaReplacesTheExitCodeIfItCannotWriteAnArchiveAtExit() throws IOException {
        ToolRunner java = ToolRunner.command(JavaCommand.OWN_HOME + "/bin/java");

        assertThat(java.args("-XX:ArchiveClassesAtExit=" + folder + "/missing/archive", "-version")
                        .run()
                        .exit())
                .isEqualTo(1);
        try (Stream<Path> scripts = Files.list(ToolRunner.root().resolve("scripts"))) {
            assertThat(scripts)
                    .allSatisfy(script -> assertThat(script).content().doesNotContain("//CDS", "AutoCreateShared"));
        }
    }

    private ToolRunner shell() {
        return ToolRunner.command("bash", "-c", START, ToolRunner.root().toString(), folder.toString());
    }

    /** Runs the shell, checks that its exit code and output are its own, and returns its Java options. */
    private String options() {
        Run run = shell().run();
        assertThat(run.exit()).as("%s", run).isEqualTo(7);
        assertThat(run.errWithBuilding()).isEmpty();
        assertThat(run.out()).hasLineCount(1);
        return run.out();
    }

    private void fault(String kind) throws IOException {
        Files.writeString(folder.resolve("fault"), kind);
    }

    private int trainings() throws IOException {
        return Files.readAllLines(folder.resolve("trainings")).size();
    }

    private List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("cache"))) {
            return files.filter(file -> file.toString().endsWith(".archive")).toList();
        }
    }
}
