package io.github.rollcall.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test has a range above the ports of outgoing connections. A second {@link PortRange} stands for another process. */
class PortsTest {
    private static final int PER_BLOCK = PortRange.BLOCK - 1;

    @TempDir
    Path folder;

    @Test
    void aRangeThatIsUsedUpFailsInsteadOfRepeatingAPort() {
        try (PortRange range = range(0, folder.resolve("cursor"))) {
            assertThat(take(range, 3 * PER_BLOCK)).doesNotHaveDuplicates();

            assertThatThrownBy(range::next).hasMessageContaining("are used up");
        }
    }

    @Test
    void processesThatRunAtOnceGetDifferentPortsEvenIfTheyCannotWriteTheCursor() {
        Path unwritable = folder.resolve("missing/cursor");
        try (PortRange parent = range(1, unwritable);
                PortRange child = range(1, unwritable)) {
            List<Integer> ofParent = take(parent, PER_BLOCK + 1);

            assertThat(take(child, PER_BLOCK)).doesNotContainAnyElementsOf(ofParent);
        }
    }

    @Test
    void thePortsOfAProcessThatHasExitedAreUsedLast() {
        Path cursor = folder.resolve("cursor");
        List<Integer> ofChild;
        try (PortRange child = range(2, cursor)) {
            ofChild = take(child, PER_BLOCK);
        }
        try (PortRange parent = range(2, cursor)) {
            assertThat(take(parent, 2 * PER_BLOCK)).doesNotContainAnyElementsOf(ofChild);
        }
    }

    @Test
    void aServerCanRestartIfItsPortIsReleasedLate() throws IOException {
        ServerSocket old = Ports.listen(1);
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS)
                .execute(() -> assertThatCode(old::close).doesNotThrowAnyException());

        try (ServerSocket restarted = new ServerSocket()) {
            restarted.bind(Ports.own("127.0.0.1", old.getLocalPort()));

            assertThat(restarted.getLocalPort()).isEqualTo(old.getLocalPort());
        }
    }

    @Test
    void aPortOnWhichAnotherProgramListensIsSkipped() throws IOException {
        try (PortRange range = range(3, folder.resolve("cursor"));
                ServerSocket other = new ServerSocket()) {
            other.bind(new InetSocketAddress("127.0.0.2", range.next() + 1));

            assertThat(range.next()).isEqualTo(other.getLocalPort() + 1);
        }
    }

    @Test
    void aListenerCannotChooseItsOwnPort() {
        int port = Ports.next();

        assertThat(Ports.own("127.0.0.2", port).getPort()).isEqualTo(port);
        assertThatThrownBy(() -> Ports.own("127.0.0.1", 0)).hasMessageContaining("port 0");
        assertThatThrownBy(() -> Ports.own("127.0.0.1", 8080)).hasMessageContaining("port 8080");
    }

    /** Returns a range of three blocks. The process ID makes a collision with a concurrent run of this class unlikely. */
    private static PortRange range(int test, Path cursor) {
        int size = 3 * PortRange.BLOCK;
        int first = 61_000 + ((int) (ProcessHandle.current().pid() % 9) * 4 + test) * size;
        return new PortRange(first, first + size, cursor);
    }

    private static List<Integer> take(PortRange range, int count) {
        return Stream.generate(range::next).limit(count).toList();
    }
}
