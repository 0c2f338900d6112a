package io.github.rollcall.clustercron.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.harness.Simulation;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandRunnerTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Simulation clock = new Simulation();
    private final Slot slot = Slot.at(clock.host().instant(), "report", new SlotLength.Fixed(HOUR), ZoneOffset.UTC);

    @ParameterizedTest
    @CsvSource({"599, 2", "600, 1"})
    void aSlowCheckBeforeARetryCountsTowardsTheTimeout(int seconds, int attempts) {
        RunResult result = failing(Optional.of(Duration.ofMinutes(10)))
                .run(
                        () -> {
                            clock.sleep(Duration.ofSeconds(seconds));
                            return true;
                        },
                        Optional.empty());

        assertThat(result.attempts()).isEqualTo(attempts);
    }

    @ParameterizedTest
    @CsvSource({"3599, 2, 1", "3600, 1, 1", "7199, 1, 1", "7200, 0, 75"})
    void aRunRetriesInItsSlotAndStartsInTheNextAtTheLatest(int seconds, int attempts, int exit) {
        clock.sleep(Duration.ofSeconds(seconds));

        RunResult result = failing(Optional.empty()).run(() -> true, Optional.empty());

        assertThat(result.attempts()).isEqualTo(attempts);
        assertThat(result.exit()).isEqualTo(exit);
    }

    @Test
    void theKeptOutputHasAnErrorThatMuchOutputFollows() {
        CommandSettings settings = new CommandSettings(
                List.of("sh", "-c", "echo ERROR >&2; seq 100000; exit 1"),
                Set.of(CommandSettings.Feature.KEEP_OUTPUT),
                Optional.empty(),
                124,
                0,
                Duration.ZERO);

        RunResult result = new CommandRunner(settings, Optional.empty(), clock.shutdown(), clock.host())
                .run(() -> true, Optional.empty());

        assertThat(result.output()).hasSizeLessThanOrEqualTo(OutputTail.SIZE).contains("ERROR\n", "\n99000\n");
    }

    private CommandRunner failing(Optional<Duration> timeout) {
        CommandSettings settings = new CommandSettings(List.of("false"), Set.of(), timeout, 124, 1, Duration.ZERO);
        return new CommandRunner(settings, Optional.of(slot), clock.shutdown(), clock.host());
    }
}
