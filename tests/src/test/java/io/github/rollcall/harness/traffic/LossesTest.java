package io.github.rollcall.harness.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LossesTest {
    @Test
    void theOutageIsTheLongestSeriesOfFailures() {
        List<Boolean> successes = List.of(false, true, false, false, false, true, false);

        assertThat(Losses.of(successes, 2)).isEqualTo(new Losses(7, 5, Duration.ofMillis(1_500)));
    }
}
