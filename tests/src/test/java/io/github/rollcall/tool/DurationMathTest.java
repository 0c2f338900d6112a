package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.internal.DurationMath;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationMathTest {
    @ParameterizedTest
    @CsvSource({"PT0S, 4", "PT0.999999999S, 2000000000", "PT-1.5S, 3", "P36500D, 4", "PT1.5S, -2"})
    void theProductIsThatOfTheJdk(Duration duration, int factor) {
        assertThat(DurationMath.times(duration, factor)).isEqualTo(duration.multipliedBy(factor));
    }
}
