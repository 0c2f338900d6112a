package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reasons are those of systemd 252. {@code WrappedServerBootTest} gets them from systemd. */
class RejectedValuesTest {
    private static final String FILE = "/lib/systemd/system/app.service";

    private static UnitFile service(String text) {
        return new UnitFile("app.service", List.of()).with(FILE, text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '`',
            textBlock =
                    """
            LimitNOFILE=9 # x > Failed to parse resource value, ignoring: 9 # x > ``
            MemoryMax=1G ; x > Invalid memory limit '1G ; x', ignoring: Invalid argument > ``
            Nice= > Failed to parse nice priority '', ignoring: Invalid argument > ``
            UMask= > `Failed to parse mode value, ignoring: ` > ``
            Foo=bar > Unknown key 'Foo' in section [Service], ignoring. > ``
            Nice=7 > Unknown key 'Foo' in section [Service], ignoring. > Nice=7
            MemoryLimit=1G > Unit uses MemoryLimit=; please use MemoryMax= instead. > MemoryLimit=1G
            ReadWritePaths=/a/x # x /b > path is not absolute, ignoring: #|path is not absolute, ignoring: x > ReadWritePaths=/a/x /b
            ReadWritePaths=x y > path is not absolute, ignoring: x|path is not absolute, ignoring: y > ``
            Environment=A=b # x > Invalid environment assignment, ignoring: #|Invalid environment assignment, ignoring: x > Environment="A=b"
            Environment=A=b don't > Invalid syntax, ignoring: A=b don't > Environment="A=b"
            Environment="a b" > Invalid environment assignment, ignoring: a b > ``
            Environment= > `` > Environment=
            """)
    void theCopyHasOnlyWhatSystemdApplies(String line, String reasons, String property) {
        String log = Stream.of(reasons.split("\\|", -1))
                .map(reason -> FILE + ":2: " + reason)
                .collect(Collectors.joining("\n"));

        UnitFile unit = new RejectedValues(service("[Service]\n" + line), log).accepted();

        assertThat(UnitCopy.properties(unit, Map.of())).isEqualTo(property.isEmpty() ? List.of() : List.of(property));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.conf", "b.conf", "missing.conf"})
    void aCommentWithThePathOfADropInStartsNoFile(String named) {
        String folder = "/etc/systemd/system/app.service.d/";
        UnitFile unit = service("[Service]\nExecStart=/bin/old\n")
                .with(folder + "a.conf", "[Service]\nRestart=\n")
                .with(
                        folder + "b.conf",
                        "# %1$s\n[Service]\nExecStart=\nFoo=0\n\n# %1$s\nExecStart=/bin/new\n"
                                .formatted(folder + named));

        RejectedValues rejected = new RejectedValues(
                unit,
                folder + "a.conf:2: Failed to parse service restart specifier, ignoring: \n" + folder
                        + "b.conf:4: Unknown key 'Foo' in section [Service], ignoring.");

        assertThat(rejected.accepted().values("ExecStart")).containsExactly("/bin/new");
        assertThat(rejected.warning().orElseThrow().detail())
                .startsWith("systemd ignores Restart= in %1$sa.conf, Foo= in %1$sb.conf, because".formatted(folder));
    }

    @Test
    void aReasonAppliesOnlyToItsOwnLineAndFile() {
        String dropIn = "/etc/systemd/system/app.service.d/own.conf";
        UnitFile unit = service("[Service]\n# A comment\nKillMode=mixed\nNice=1\n")
                .with(dropIn, "[Service]\nKillMode=process \\\n  secret\n");

        RejectedValues rejected = new RejectedValues(
                unit,
                dropIn + ":3: Failed to parse kill mode specification, ignoring: process    secret\n"
                        + "/lib/systemd/system/other.service:4: Unknown key 'Foo' in section [Service], ignoring.\n");

        assertThat(rejected.accepted().values("KillMode")).containsExactly("mixed");
        assertThat(rejected.accepted().values("Nice")).containsExactly("1");
        assertThat(rejected.warning().orElseThrow().detail())
                .startsWith("systemd ignores KillMode= in " + dropIn + ", because")
                .doesNotContain("secret");
        assertThat(new RejectedValues(unit, "").warning()).isEmpty();
    }
}
