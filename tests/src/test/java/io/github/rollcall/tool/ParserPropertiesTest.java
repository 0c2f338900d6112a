package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.rollcall.aws.RegionNames;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.IniFile.Setting;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Properties of the shared parsers, on seeded random input and on very long input. */
class ParserPropertiesTest {
    private final Random random = new Random(29);

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String text(String alphabet, int longest) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(longest); i >= 0; i--) {
            text.append(alphabet.charAt(random.nextInt(alphabet.length())));
        }
        return text.toString();
    }

    @Test
    void aDurationIsTheSumOfItsParts() {
        List<String> units = List.of("d", "h", "m", "s", "ms");
        long[] millis = {86_400_000, 3_600_000, 60_000, 1_000, 1};
        for (int run = 0; run < 2_000; run++) {
            int present = 1 + random.nextInt(31);
            StringBuilder text = new StringBuilder();
            long expected = 0;
            for (int unit = 0; unit < units.size(); unit++) {
                if ((present >> unit & 1) == 1) {
                    int number = random.nextInt(1_000);
                    text.append(number).append(units.get(unit));
                    expected += number * millis[unit];
                }
            }
            assertThat(Durations.parse(text.toString())).as("%s", text).hasMillis(expected);
        }
    }

    @Test
    void anyTextIsAUsableDurationOrAClearError() {
        for (int run = 0; run < 5_000; run++) {
            String text = text("0199999dhms .-", 14);
            try {
                assertThat(Durations.parse(text)).isBetween(Duration.ZERO, Duration.ofNanos(Long.MAX_VALUE / 2));
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageStartingWith("'" + text + "' is not a duration");
            }
        }
    }

    @Test
    void anIniFileMeansTheSameHoweverItIsSaved() {
        for (int run = 0; run < 500; run++) {
            String newline = pick("\n", "\r\n");
            String indent = pick("", "  ", "\t");
            Map<String, String> expected = new HashMap<>();
            StringBuilder file = new StringBuilder(pick("", "\uFEFF") + pick("[cache]", "[ Cache ] ; c") + newline);
            for (int i = random.nextInt(6); i >= 0; i--) {
                String name = text("ab_", 3);
                String value = "/" + text("xyü/=:#;\\%[", 12);
                String quote = pick("", "\"", "'");
                expected.put(name, value);
                file.append(pick("", newline, "  # a = b" + newline))
                        .append(indent + pick(name, name.toUpperCase(Locale.ROOT)) + pick("=", " = ", ":\t"))
                        .append(quote + value + quote + pick("", " ", " # it's", "\t; \"c\"") + newline);
            }
            byte[] bytes = file.toString().getBytes(StandardCharsets.UTF_8);

            IniFile ini = IniFile.parse("f.ini", TextFiles.decode(bytes));

            expected.forEach((name, value) -> assertThat(ini.get("cache", name).map(Setting::value))
                    .as("%s", file)
                    .contains(value));
        }
    }

    @Test
    void anyTextIsAnIniFileOrAnErrorWithALine() {
        for (int run = 0; run < 5_000; run++) {
            String text = "[a]\n" + text("[]=:#;\"' \t\n\na", 30);
            Throwable error = catchThrowable(() -> IniFile.parse("f.ini", text)
                    .sections()
                    .forEach(section -> section.settings().values().forEach(Setting::value)));
            if (error != null) {
                assertThat(error).isInstanceOf(RollcallException.class).hasMessageMatching("f.ini.* line \\d+: .*");
            }
        }
    }

    @Test
    void escapedTextIsOneLineAndStable() {
        for (int run = 0; run < 2_000; run++) {
            String escaped = Printable.escape(text("a\\\r\n\0\u001b\u0085\u2028\u202e\uD83D\uDE00", 10));

            assertThat(escaped).doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}]");
            assertThat(Printable.escape(escaped)).isEqualTo(escaped);
        }
    }

    /** Quadratic time would be hours at this length, so the timeout only ends a test that has already failed. */
    @ParameterizedTest
    @ValueSource(strings = {" ", "a", "-a", ":", "1", "1h", "\n", "'", "[a]\n", "a=\n ", "/"})
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void veryLongInputNeedsNoDeepStackOrQuadraticTime(String unit) {
        String text = "us" + unit.repeat(1_000_000 / unit.length()) + "!";

        assertThat(RegionNames.isValid(text)).isFalse();
        assertThat(RegionNames.expectation(text)).isEqualTo("a region such as us-east-1");
        assertThat(IpAddress.canonical(text.substring(2))).isNull();
        assertThat(catchThrowable(() -> Durations.parse(text.substring(2))).getMessage())
                .hasSizeLessThan(600);
        assertThat(IniFile.parse("f.ini", "[a]\nb=" + text + "=").sections()).isNotEmpty();
        assertThat(LogLine.of(Log.Format.text, Level.FINER, "s", text, "k", text)
                        .toString())
                .hasLineCount(1);
        assertThat(InProcess.logOf(() -> {
                    OutageLog outage = new OutageLog(Log.of("s"));
                    outage.failed(new RollcallException(ExitCode.CONFIG, text));
                    outage.failed(new RollcallException(ExitCode.CONFIG, text));
                }))
                .hasLineCount(1);
    }
}
