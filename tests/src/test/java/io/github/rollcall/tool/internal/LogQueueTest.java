package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogQueueTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final List<String> written = new CopyOnWriteArrayList<>();

    private LogQueue started(int capacity, Duration patience) {
        LogQueue queue = new LogQueue(capacity, patience);
        queue.onDropped(count -> written.add("dropped " + count));
        queue.start();
        return queue;
    }

    private void write(LogQueue queue, int line) {
        queue.submit(1, () -> written.add("line " + line));
    }

    @Test
    void aLineIsWrittenBeforeItsCallerContinues() {
        LogQueue queue = started(3, LONG);

        for (int line = 0; line < 100; line++) {
            Thread.currentThread().interrupt();
            write(queue, line);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(written).hasSize(line + 1).endsWith("line " + line);
        }
    }

    @Test
    void aStuckReaderGetsTheCountAndTheNewestLines() {
        LogQueue queue = started(3, Duration.ofMillis(10));
        CompletableFuture<Boolean> isStuck = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        queue.submit(1, () -> {
            isStuck.complete(true);
            resumed.join();
        });
        isStuck.join();

        IntStream.range(0, 100_000).forEach(line -> write(queue, line));
        queue.flush(Duration.ofMillis(10));
        assertThat(written).isEmpty();

        resumed.complete(true);
        queue.flush(LONG);
        assertThat(written).containsExactly("dropped 99997", "line 99997", "line 99998", "line 99999");
    }
}
