package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --retries} and {@code --retry-delay}. */
class RetriesTest extends JobScene {
    private static final String FAILS = "echo >>ran; exit 3";

    @Test
    void aFailedCommandIsRepeatedUntilItSucceeds() throws IOException {
        String thirdTime = "echo >>ran; echo try; [ $(wc -l <ran) = 3 ]";

        Run run = job("--job a --slot 438000h --keep-output --retries 5 --retry-delay 10ms", thirdTime)
                .run();

        assertThat(run.exit()).isZero();
        assertThat(lines("ran")).hasSize(3);
        assertThat(history("a")).singleElement().asString().contains("\"attempts\":3", "try\\ntry\\ntry\\n");
    }

    @Test
    void theLastExitCodeCountsAndEtcdIsNotNeeded() throws IOException {
        etcd.kill();

        assertThat(job("--retries 2 --retry-delay 0", "echo >>ran; exit $(wc -l <ran)")
                        .run()
                        .exit())
                .isEqualTo(3);
        assertThat(lines("ran")).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"--timeout 1h, the end of --timeout", "--job a --slot 1h, the end of the slot"})
    void noRetryStartsAfterTheTimeoutOrTheSlot(String limit, String reason) throws IOException {
        Run run = job("-v --retries 2 --retry-delay 61m " + limit, FAILS).run();

        assertThat(run.exit()).isEqualTo(3);
        assertThat(run.err()).contains("not retried", reason);
        assertThat(lines("ran")).hasSize(1);
    }

    @Test
    void theTimeoutCoversAllAttemptsTogether() throws IOException {
        Run run = job("--retries 1000 --retry-delay 0 --timeout 3s", "echo >>ran; sleep 1; exit 3")
                .run();

        assertThat(run.exit()).isIn(3, 124);
        assertThat(lines("ran")).hasSizeLessThanOrEqualTo(4);
    }

    @Test
    void aSignalDuringTheDelayEndsTheRetries() throws IOException {
        Run run = closedAfterwards(job("-v --retries 2 --retry-delay 1h", FAILS).start())
                .says("failed; retrying");

        assertThat(run.signal("TERM").exit()).isEqualTo(3);
        assertThat(lines("ran")).hasSize(1);
    }

    @Test
    void aCommandThatASignalStoppedIsNotRepeated() {
        Run run = startLongJob("--job a --retries 2 --retry-delay 0");

        assertThat(run.signal("TERM").exit()).isEqualTo(143);
        assertThat(history("a")).singleElement().asString().contains("\"attempts\":1");
    }

    @Test
    void aPauseEndsTheRetries() throws IOException {
        String failsOnRequest = "echo >>ran; until [ -e finish ]; do sleep 0.1; done; exit 3";
        Run run = closedAfterwards(job("-v --job a --retries 2 --retry-delay 0", failsOnRequest)
                        .start())
                .says("started");

        control("pause", "a");
        Files.createFile(folder.resolve("finish"));

        assertThat(run.exit()).isEqualTo(3);
        assertThat(lines("ran")).hasSize(1);
    }
}
