package io.github.rollcall.clustercron.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CommandRunnerTest {
    @Test
    void aSlowCheckBeforeARetryCountsTowardsTheTimeout() {
        CommandSettings settings = new CommandSettings(
                List.of("false"), Set.of(), Optional.of(Duration.ofSeconds(2)), OptionalInt.empty(), 1, Duration.ZERO);
        Shutdown shutdown = Shutdown.byCode();

        RunResult result = new CommandRunner(settings, Optional.empty(), shutdown).run(() -> {
            shutdown.sleep(Duration.ofSeconds(2));
            return true;
        });

        assertThat(result.attempts()).isOne();
    }
}
