package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.tool.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that a variable means the same in every unit that has it. */
class UnitVariablesTest {
    private static final Map<String, String> REQUIRED =
            Map.of("KEY", "elb/us-east-1/web/multiple", "PRESENCE", "--all", "SERVER", "/bin/true");

    /** The units by the variables that their commands use. */
    private static final Map<String, Set<String>> UNITS = new TreeMap<>();

    @BeforeAll
    static void readTheUnits() throws IOException {
        try (Stream<Path> files = Files.list(ToolRunner.root().resolve("examples/systemd"))) {
            for (String name : files.map(file -> file.getFileName().toString()).toList()) {
                Pattern.compile("\\$\\{?([A-Z_]+)")
                        .matcher(String.join(" ", UnitFile.shipped(name).words("ExecStart")))
                        .results()
                        .forEach(use -> UNITS.computeIfAbsent(use.group(1), _ -> new TreeSet<>())
                                .add(name));
            }
        }
    }

    @Test
    void theTableHasEveryVariableThatSeveralUnitsUse() {
        assertThat(UNITS.keySet())
                .filteredOn(variable -> UNITS.get(variable).size() > 1)
                .containsExactly("LEAVE_ON", "OPTIONS", "ROLLCALL_DRAIN_TIMEOUT", "ROLLCALL_HTTP", "ROLLCALL_OPTIONS");
        assertThat(UNITS.get("LEAVE_ON")).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LEAVE_ON |                                           | scale-in,spot
            LEAVE_ON | ''                                        | scale-in,spot
            LEAVE_ON | ' '                                       | scale-in,spot
            LEAVE_ON | none                                      | ''
            LEAVE_ON | Spot                                      | spot
            LEAVE_ON | spot, scale-in                            | scale-in,spot
            LEAVE_ON | ' rebalance ,maintenance '                | maintenance,rebalance
            LEAVE_ON | spot scale-in                             | refused
            LEAVE_ON | *                                         | refused
            LEAVE_ON | spot,$(false)                             | refused
            OPTIONS  | ''                                        | scale-in,spot
            OPTIONS  | --leave-on none                           | ''
            OPTIONS  | --leave-on "none, spot" --leave-on=rebalance | rebalance,spot
            """)
    void aVariableMeansTheSameInEveryUnit(String variable, String value, String notices) throws IOException {
        for (String unit : UNITS.get(variable)) {
            assertThat(notices(UnitFile.shipped(unit), value == null ? Map.of() : Map.of(variable, value)))
                    .as(unit)
                    .isEqualTo(notices);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLCALL_DRAIN_TIMEOUT, 3m, --drain-timeout|3m",
        "ROLLCALL_DRAIN_TIMEOUT, $(false) *, --drain-timeout|$(false) *",
        "ROLLCALL_HTTP, [::]:9000, --http|[::]:9000",
        "ROLLCALL_OPTIONS, -v \"a b\" * ;, -v|a b|*|;"
    })
    void aValueReachesTheToolAsTextAndAnEmptyOneChangesNothing(String variable, String value, String arguments)
            throws IOException {
        for (String name : UNITS.get(variable)) {
            UnitFile unit = UnitFile.shipped(name);

            assertThat(unit.toolCommand(Map.of(variable, value))).containsSequence(arguments.split("\\|"));
            assertThat(parsedOptions(unit, Map.of(variable, ""))).isEqualTo(parsedOptions(unit, Map.of()));
        }
    }

    /** systemd tags each command with its program's name, unless the unit sets one tag for all, including those of a drop-in. */
    @ParameterizedTest
    @CsvSource({"elb-presence@.service", "server-with-presence.service", "lbmanager.service", "etcd-watch.service"})
    void everyCommandKeepsItsOwnJournalTag(String name) throws IOException {
        assertThat(UnitFile.shipped(name).text())
                .contains("\nExecStart=/usr/local/bin/")
                .doesNotContain("SyslogIdentifier=");
    }

    private static List<String> parsedOptions(UnitFile unit, Map<String, String> settings) {
        List<String> words = unit.toolCommand(settings);
        CommandLine tool = new CommandLine(InProcess.tool(words.get(0)));
        // The unit of lbmanager uses its default subcommand.
        Stream<String> subcommand = Stream.of("run").filter(tool.getSubcommands()::containsKey);
        CommandLine.ParseResult parsed = tool.registerConverter(Duration.class, Durations::parse)
                .parseArgs(Stream.concat(subcommand, words.stream().skip(1)).toArray(String[]::new));
        CommandLine.ParseResult last = parsed.hasSubcommand() ? parsed.subcommand() : parsed;
        return last.matchedOptions().stream()
                .map(option -> option.longestName() + option.stringValues())
                .toList();
    }

    /** Runs the unit's command, and lets the real tool parse the arguments that arrive. */
    private static String notices(UnitFile unit, Map<String, String> line) {
        Map<String, String> settings = new TreeMap<>(REQUIRED);
        settings.putAll(line);
        List<String> words = unit.toolCommand(settings);
        CommandLine tool =
                new CommandLine(InProcess.tool(words.get(0))).registerConverter(Duration.class, Durations::parse);
        List<CommandLine> parsed;
        try {
            parsed = tool.parseArgs(words.subList(1, words.size()).toArray(String[]::new))
                    .asCommandLineList();
        } catch (CommandLine.ParameterException e) {
            assertThat(e).hasMessageContaining("--leave-on");
            return "refused";
        }
        return leaveOptions(parsed.get(parsed.size() - 1).getCommandSpec()).findFirst().orElseThrow().reasons().stream()
                .map(String::valueOf)
                .sorted()
                .collect(Collectors.joining(","));
    }

    private static Stream<LeaveOptions> leaveOptions(CommandSpec command) {
        return command.userObject() instanceof LeaveOptions options
                ? Stream.of(options)
                : command.mixins().values().stream().flatMap(UnitVariablesTest::leaveOptions);
    }
}
