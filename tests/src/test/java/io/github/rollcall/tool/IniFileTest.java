package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.IniFile.Setting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IniFileTest {
    private static String value(String text) {
        return IniFile.parse("f.ini", text.replace('|', '\n'))
                .get("cache", "name")
                .map(Setting::value)
                .orElse("absent");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '`',
            value = {
                "[cache]|name = a#b;c > a#b;c",
                "[cache]|name = \"a # b\" # c > a # b",
                "[cache]|name = http://a=b > http://a=b",
                "[cache]|name = a|[cache]|name = b > b",
                "[cache]|name = a|[other]|name = b > a",
                "[other]|name = b > absent",
                "[DEFAULT]|name = b|[cache] > b",
                "[cache]|name = a|[DEFAULT]|name = b > a"
            })
    void valuesAreRead(String text, String expected) {
        assertThat(value(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '`',
            value = {
                "name = hunter2 > line 1: expected a [section] header",
                "[cache]|hunter2 > line 2: expected [section] or name = value",
                "[cache|name = a > line 1: expected a section header",
                "[cache]|name = \"hunter2 > line 2: name has a quote",
                "[cache]|name = a|  other = hunter2 > line 2: name continues on the next line",
                "[cache]|name = hunter2\uFFFD > line 2: name is not valid UTF-8"
            })
    void aMistakeIsLocatedButNotQuoted(String text, String message) {
        assertThatThrownBy(() -> value(text))
                .isInstanceOf(RollcallException.class)
                .hasMessageStartingWith("f.ini")
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void theFirstHeaderCanBeOptional() {
        assertThat(IniFile.parse("f.ini", "name = a", "cache").get("cache", "name"))
                .map(Setting::value)
                .contains("a");
    }
}
