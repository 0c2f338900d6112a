package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EtcdRetryTest {
    private final Shutdown shutdown = Shutdown.byCode();
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void aSlowFirstAttemptDoesNotUseUpTheRetries() {
        assertThat(EtcdRetry.within(Duration.ofMillis(50), shutdown).get(this::timeOutOnce))
                .isEqualTo(2);
    }

    @Test
    void withoutTimeThereIsOneAttempt() {
        assertThatThrownBy(() -> EtcdRetry.within(Duration.ZERO, shutdown).get(this::timeOutOnce))
                .hasMessage("timed out");
        assertThat(attempts).hasValue(1);
    }

    private int timeOutOnce() {
        if (attempts.incrementAndGet() == 1) {
            shutdown.sleep(Duration.ofMillis(100));
            throw new RollcallException(ExitCode.UNAVAILABLE, "timed out");
        }
        return attempts.get();
    }
}
