package io.github.rollcall.clustercron.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A reader that stops reading the job's output must not keep the run, and with it the job's lock, alive. */
class StalledOutputTest {
    @Test
    void theWaitForOutputEndsIfTheDestinationStalls() throws IOException {
        try (PipedInputStream neverRead = new PipedInputStream(16)) {
            PrintStream destination = new PrintStream(new PipedOutputStream(neverRead));
            OutputPump pump = OutputPump.start(
                    CompletableFuture.completedFuture(new ByteArrayInputStream(new byte[1_000])),
                    new OutputTail()::appendOutput,
                    destination);

            assertThat(assertTimeoutPreemptively(Duration.ofMinutes(1), () -> pump.drain(Duration.ofMillis(100))))
                    .as("the output is complete")
                    .isFalse();
        }
    }
}
