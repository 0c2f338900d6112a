package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Report.Row;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TerminalReportTest {
    private static final String ARN =
            "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/api/5d559c0ffacb9289";
    private static final Report REPORT = new Report(List.of(
            new Row(
                    "route53/us-east-1/Z0123456789ABCDEFGHIJ/www.example.com change",
                    Finding.failed(77, "denied on " + ARN, "allow it on " + ARN)),
            new Row("clock", Finding.warning("50s behind \033[2J the clock of AWS", "synchronize the clock")),
            new Row("ping", Finding.notChecked("x".repeat(200), "send one")),
            new Row("command", Finding.ok("is executable"))));

    @ParameterizedTest
    @ValueSource(ints = {30, 61, 80, 200})
    void noLineIsTooLongAndNoTextIsLost(int columns) {
        String text = new TerminalReport(new Terminal(columns, false)).format(REPORT);

        assertThat(text.lines()).allMatch(line -> line.length() <= columns);
        assertThat(text).doesNotContain("\033").contains("FAILED", "synchronize", "executable");
        assertThat(text.replaceAll("\\s", ""))
                .contains("x".repeat(200), "remedy:sendone")
                .endsWith("remedy:allowiton" + ARN);
        assertThat(text.substring(text.indexOf("Problems:"))).contains("clock").doesNotContain("executable", "ping");
    }

    @Test
    void colorChangesNothingElse() {
        String colored = new TerminalReport(new Terminal(80, true)).format(REPORT);

        assertThat(colored).contains("\033[1;31mFAILED\033[0m", "\033[32mok\033[0m");
        assertThat(colored.replaceAll("\033\\[[\\d;]+m", ""))
                .isEqualTo(new TerminalReport(new Terminal(80, false)).format(REPORT));
    }

    @ParameterizedTest
    @CsvSource({
        "24 100, TERM, xterm, 100, true",
        "0 0, NO_COLOR, 1, 80, false",
        "24 100, NO_COLOR, '', 100, true",
        "24 100, COLUMNS, 60, 60, true",
        "24 5, COLUMNS, wide, 30, true",
        "stty: not found, TERM, dumb, 80, false"
    })
    void readsTheWidthAndTheColor(String size, String variable, String value, int columns, boolean hasColor) {
        assertThat(Terminal.of(size + "\n", Map.of(variable, value))).isEqualTo(new Terminal(columns, hasColor));
    }

    @Test
    void aReportIsReadFromItsJson() {
        assertThat(Report.parse(REPORT.json())).contains(REPORT);
        assertThat(List.of("", "{}", "usage", "{\"checks\": [{}]}"))
                .allMatch(text -> Report.parse(text).isEmpty());
    }
}
