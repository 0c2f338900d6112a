package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Report.Row;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reasons are those of systemd 252. {@code WrappedServerBootTest} gets them from systemd. */
class IgnoredLinesTest {
    private static List<Row> rows(String log) {
        return new IgnoredLines(ExampleUnits.of("app.service", ""), log).rows();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', quoteCharacter = '`', textBlock = """
            unit values   > Failed to parse resource value, ignoring: 9 # secret
            unit values   > Invalid memory limit 'secret', ignoring: Invalid argument
            unit values   > Unknown key 'Foo' in section [Service], ignoring.
            unit values   > Invalid syntax, ignoring: PASSWORD=it's-secret
            unit sections > Assignment outside of section. Ignoring.
            unit sections > Unknown section 'service'. Ignoring.
            unit sections > Unknown key 'Environment' in section [Unit], ignoring.
            """)
    void anIgnoredLineIsNamedWithoutItsValue(String check, String reason) {
        assertThat(rows("/app.service:2: " + reason + "\n")).singleElement().satisfies(row -> {
            assertThat(row.check()).isEqualTo(check);
            assertThat(row.finding().result()).hasToString("warning");
            assertThat(row.finding().detail())
                    .contains("line 2 of /app.service")
                    .doesNotContain("secret");
        });
    }

    @Test
    void otherMessagesCauseNoWarning() {
        assertThat(rows("""
                        /other.service:4: Unknown key 'Foo' in section [Service], ignoring.
                        /app.service:2: Unit uses MemoryLimit=; please use MemoryMax= instead.
                        """)).isEmpty();
    }
}
