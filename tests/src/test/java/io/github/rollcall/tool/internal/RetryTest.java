package io.github.rollcall.tool.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryTest {
    private final List<Duration> pauses = new ArrayList<>();
    private int attempts;

    private Retry simulated(Retry retry) {
        return retry.clock(() -> pauses.stream().mapToLong(Duration::toNanos).sum(), pauses::add);
    }

    private Retry everySecond() {
        return simulated(Retry.withDelays((failure, failures) -> Duration.ofSeconds(1)));
    }

    private int attemptsOf(Retry retry, int exit) {
        attempts = 0;
        assertThatThrownBy(() -> retry.run(() -> {
                    throw new RollcallException(exit, "attempt " + ++attempts);
                }))
                .hasMessage("attempt " + attempts);
        return attempts;
    }

    @Test
    void doublesTheDelayUpToTheLongest() {
        Retry retry = simulated(Retry.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(4)));

        assertThat(attemptsOf(retry.atMost(80), ExitCode.UNAVAILABLE)).isEqualTo(80);
        assertThat(pauses.get(0).toMillis()).isBetween(500L, 1_000L);
        assertThat(pauses.subList(2, 79)).allMatch(pause -> pause.toMillis() >= 2_000 && pause.toMillis() <= 4_000);
    }

    @Test
    void retriesOnlyTransientFailuresByDefault() {
        assertThat(attemptsOf(everySecond(), ExitCode.REFUSED)).isOne();
        assertThat(attemptsOf(everySecond().when(failure -> true).atMost(3), ExitCode.REFUSED))
                .isEqualTo(3);
    }

    @Test
    void requestsShareTheTimeLimit() {
        Retry retry = everySecond().within(Duration.ofSeconds(5));

        assertThat(attemptsOf(retry, ExitCode.TEMPORARY)).isEqualTo(6);
        assertThat(attemptsOf(retry, ExitCode.TEMPORARY)).isOne();
        assertThat(attemptsOf(retry.atLeast(3), ExitCode.TEMPORARY)).isEqualTo(3);
    }

    @Test
    void givesUpWhenThePauseIsCutShort() {
        assertThat(attemptsOf(everySecond().clock(() -> 0, pause -> false), ExitCode.TEMPORARY))
                .isOne();
    }
}
