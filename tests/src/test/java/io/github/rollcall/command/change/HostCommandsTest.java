package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.tool.RollcallException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The input and the output of a roll's commands, with real processes. */
class HostCommandsTest {
    private static final Ec2Instance HOST = new Ec2Instance(
            "i-1",
            Ec2Instance.State.RUNNING,
            Optional.empty(),
            Optional.empty(),
            List.of(new Ec2Instance.Address("10.0.0.1", Optional.empty())),
            List.of(),
            Map.of());

    @TempDir
    private Path folder;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private HostCommands commands(CommandInput input, String line) {
        return new HostCommands(
                List.of("sh", "-c", "cd " + folder + " && " + line),
                () -> input,
                _ -> {},
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static List<String> failures(HostCommands commands, String... ids) {
        return Stream.of(ids).map(id -> commands.command(id, HOST, true)).toList().stream()
                .flatMap(work -> work.ended().join().stream())
                .map(RollcallException::getMessage)
                .toList();
    }

    private static InputStream endless() {
        return new InputStream() {
            @Override
            public int read() {
                return 'y';
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                Arrays.fill(buffer, offset, offset + length, (byte) 'y');
                return length;
            }
        };
    }

    @Test
    void everyCommandReadsAPipeFromItsStartAlsoIfOthersStopEarly() {
        byte[] bytes = new byte[1 << 20];
        new Random(1).nextBytes(bytes);
        HostCommands commands = commands(
                new CommandInput.Buffered(new ByteArrayInputStream(bytes), bytes.length),
                "if [ {} = i-1 ]; then head -c 5; else cat; fi >{}");

        assertThat(failures(commands, "i-1")).isEmpty();
        assertThat(failures(commands, "i-2", "i-3")).isEmpty();
        assertThat(failures(commands, "i-4")).isEmpty();

        assertThat(List.of("i-2", "i-3", "i-4"))
                .allSatisfy(id -> assertThat(folder.resolve(id)).hasBinaryContent(bytes));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void aFileIsReadFromTheCallersPositionWhichDoesNotMove(int limit) throws IOException {
        try (FileChannel file = FileChannel.open(Files.writeString(folder.resolve("input"), "read\nunread\n"))
                .position(5)) {
            assertThat(failures(commands(CommandInput.of(file, limit), "cat"), "i-1", "i-2"))
                    .isEmpty();

            assertThat(out.toString(StandardCharsets.UTF_8).lines())
                    .containsExactlyInAnyOrder("i-1: unread", "i-2: unread");
            assertThat(file.position()).isEqualTo(5);
        }
    }

    @Test
    void anInputThatNeverEndsBlocksNoCommandThatDoesNotNeedItsEnd() throws IOException {
        assertThat(failures(commands(new CommandInput.Buffered(endless(), 1 << 20), "head -c 3"), "i-1", "i-2"))
                .isEmpty();
        Pipe silent = Pipe.open();
        try (var _ = silent.sink()) {
            assertThat(failures(
                            commands(
                                    new CommandInput.Buffered(Channels.newInputStream(silent.source()), 1 << 20),
                                    "true"),
                            "i-1",
                            "i-2"))
                    .isEmpty();
        }
    }

    @Test
    void aCommandThatReadsBeyondTheLimitIsEndedBeforeItSeesAnEnd() {
        assertThat(failures(
                        commands(new CommandInput.Buffered(endless(), 1 << 20), "cat >part && mv part whole"), "i-1"))
                .singleElement()
                .asString()
                .contains("its input is incomplete", "at most 1 MiB");
        assertThat(folder.resolve("whole")).doesNotExist();
    }

    @Test
    void severalCommandsGetNoTerminal() {
        assertThat(failures(commands(new CommandInput.Terminal(), "wc -c"), "i-1"))
                .isEmpty();

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("i-1: 0\n");
    }

    @Test
    void theLinesOfSeveralCommandsStayWholeAndOnTheirOwnStream() {
        String line = "for i in $(seq 300); do printf 'from '; printf '{ip}\\n'; done; printf 'caf\\351' >&2; exit 3";

        assertThat(failures(commands(CommandInput.empty(), line), "10.0.0.7", "i-2"))
                .containsExactly("sh exited with 3 for 10.0.0.7", "sh exited with 3 for i-2");

        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .hasSize(600)
                .containsOnly("10.0.0.7: from 10.0.0.7", "i-2: from 10.0.0.1");
        assertThat(err.toString(StandardCharsets.ISO_8859_1).lines())
                .containsExactlyInAnyOrder("10.0.0.7: caf\u00e9", "i-2: caf\u00e9");
    }

    @Test
    void aProcessInTheBackgroundDoesNotHoldTheTurn() throws IOException {
        Path release = folder.resolve("release");
        try {
            assertThat(failures(
                            commands(
                                    CommandInput.empty(),
                                    "{ while [ -d $PWD ] && [ ! -e release ]; do sleep 0.1; done; } & printf started"),
                            "i-1"))
                    .isEmpty();

            assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("i-1: started\n");
        } finally {
            Files.createFile(release);
        }
    }

    @Test
    void aReadyCheckIsAShellLineWhoseLastOutputExplainsItsFailure() {
        HostCommands commands = commands(CommandInput.empty(), "true");

        assertThat(commands.ready("test {}/{ip} = i-1/10.0.0.1 && ! read line", "i-1", HOST)
                        .ended()
                        .join())
                .isEmpty();
        assertThat(commands.ready("echo first; printf 'refused\\033[2J\\n\\n' >&2; exit 7", "i-1", HOST)
                        .ended()
                        .join()
                        .orElseThrow())
                .hasMessageStartingWith("it exited with 7: refused")
                .hasMessageNotContaining("\033");
        assertThat(out.size() + err.size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "version2"})
    void aFileThatChangesDuringTheRollNeverReachesACommand(String later) throws IOException {
        Path path = Files.writeString(folder.resolve("input"), "version1");
        try (FileChannel file = FileChannel.open(path)) {
            HostCommands copied = commands(CommandInput.of(file, 100), "cat >{}");
            HostCommands large = commands(CommandInput.of(file, 1), "cat >{}");
            assertThat(failures(copied, "i-1")).isEmpty();
            assertThat(failures(large, "i-2")).isEmpty();

            Files.writeString(path, later);

            assertThat(failures(copied, "i-3")).isEmpty();
            assertThat(folder.resolve("i-3")).hasContent("version1");
            assertThat(failures(large, "i-4")).singleElement().asString().contains("the file has changed");
        }
    }

    @Test
    void anUnreadableFileIsNotTakenForAnEmptyInput() throws IOException {
        Path path = Files.writeString(folder.resolve("input"), "release");
        FileChannel file = FileChannel.open(path);
        file.close();

        assertThatThrownBy(() -> CommandInput.of(file, 100)).hasMessageContaining("cannot read the standard input");
    }
}
