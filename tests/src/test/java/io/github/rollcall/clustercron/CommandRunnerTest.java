package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandRunnerTest {
    @Test
    void aSlowCheckBeforeARetryCountsTowardsTheTimeout() {
        CronOptions options = ThrottledFleetTest.options(
                "--retries=1", "--retry-delay=PT0S", "--timeout=PT2S", "elb", "web", "false");
        Shutdown shutdown = Shutdown.byCode();

        RunResult result = new CommandRunner(options, Optional.empty(), shutdown).run(() -> {
            shutdown.sleep(Duration.ofSeconds(2));
            return true;
        });

        assertThat(result.attempts()).isOne();
    }
}
