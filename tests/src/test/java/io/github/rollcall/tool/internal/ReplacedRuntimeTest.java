package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;

/** A tool starts processes after its Java runtime was replaced, and these processes see no difference. */
@Tag(Tier.SLOW)
@Tag("each-jdk")
class ReplacedRuntimeTest {
    private static final Path JDK = Path.of(System.getProperty("java.home"));
    private static final String SPAWN = "-Djdk.lang.Process.launchMechanism=POSIX_SPAWN";

    @TempDir
    Path folder;

    /** Waits for its standard input, and then prints what its children inherit. */
    @Command(name = "parent")
    static final class Parent extends Tool {
        public static void main(String... args) {
            // The tools read the environment first, in AwsClients.prepare.
            var _ = System.getenv();
            Tool.main(new Parent(), args);
        }

        @Override
        public Integer call() throws IOException, InterruptedException {
            System.err.println("waiting");
            var _ = System.in.read();
            for (String line :
                    List.of("grep SigBlk /proc/self/status", "ls /proc/self/fd", "cat /proc/self/limits", "env")) {
                ChildProcess.start(List.of(line.split(" ", -1))).process().waitFor();
            }
            return 0;
        }
    }

    @Test
    void aToolStartsProcessesAfterItsRuntimeIsGone() throws IOException {
        assumeTrue(
                !Files.readAllLines(Path.of("/proc/sys/vm/overcommit_memory")).contains("2"));

        try (Run run = afterRemovingTheRuntime()) {
            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).contains("SigBlk");
        }
    }

    @Test
    void theUsersOwnMechanismIsKept() throws IOException {
        try (Run run = afterRemovingTheRuntime(SPAWN)) {
            assertThat(run.exit()).as("%s", run).isEqualTo(126);
            assertThat(run.err()).contains("cannot start a process");
        }
    }

    @Test
    void aChildInheritsTheSameAsWithTheDefaultOfTheJdk() {
        try (Run chosen = parent(JDK).run();
                Run standard = parent(JDK, SPAWN).run()) {
            assertThat(chosen.out())
                    .contains("SigBlk", "\n0\n1\n2\n", "Max open files", "AWS_REGION=")
                    .isEqualTo(standard.out());
        }
    }

    private Run afterRemovingTheRuntime(String... options) throws IOException {
        Path runtime = copyOfTheRuntime();
        Run run = parent(runtime, options).startWithOpenInput().says("waiting");
        Files.move(runtime, folder.resolve("removed"));
        return run.type("\n");
    }

    /** Copies the files from which Java derives its home, and links the others. */
    private Path copyOfTheRuntime() throws IOException {
        Path runtime = folder.resolve("runtime");
        for (String file : List.of("bin/java", "lib/libjli.so", "lib/server/libjvm.so")) {
            Files.createDirectories(runtime.resolve(file).getParent());
            Programs.copy(JDK.resolve(file), runtime.resolve(file));
        }
        for (String parent : List.of("", "lib", "lib/server")) {
            try (Stream<Path> files = Files.list(JDK.resolve(parent))) {
                for (Path file : files.toList()) {
                    Path link = runtime.resolve(JDK.relativize(file));
                    if (!Files.exists(link)) {
                        Files.createSymbolicLink(link, file);
                    }
                }
            }
        }
        return runtime;
    }

    private static ToolRunner parent(Path runtime, String... options) {
        return ToolRunner.command(runtime.resolve("bin/java").toString(), "-XX:TieredStopAtLevel=1")
                .args(options)
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(Parent.class.getName());
    }
}
