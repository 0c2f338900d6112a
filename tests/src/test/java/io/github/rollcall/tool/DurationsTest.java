package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "500ms,500",
        "30s,30000",
        "5m,300000",
        "1h,3600000",
        "7,7000",
        "1d,86400000",
        "1h30m,5400000",
        "1m5ms,60005",
        "' 2s ',2000"
    })
    void areReadAsOperatorsWriteThem(String text, long millis) {
        assertThat(Durations.parse(text)).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "5 s", "-1s", "1.5s", "30m1h", "1h30", "1s1s", "99999999999s", "٣s"})
    void anythingElseSaysWhatWasExpected(String text) {
        assertThatThrownBy(() -> Durations.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "' is not a duration: expected a number with ms, s, m, h or d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"999999999h", "999999999m"})
    void whatNoClockCountsIsAHundredYears(String text) {
        assertThat(Durations.parse(text)).isEqualTo(Duration.ofHours(1_000_000));
    }

    @ParameterizedTest
    @CsvSource({"350,350ms", "1234,1.2s", "9000,9s", "90000,90s", "12700,13s", "300000,5m"})
    void areWrittenForPeople(long millis, String text) {
        assertThat(Durations.format(Duration.ofMillis(millis))).isEqualTo(text);
    }
}
