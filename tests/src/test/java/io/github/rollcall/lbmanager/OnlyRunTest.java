package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.Tool;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command run starts without the options of the other commands. A user must not see any difference. */
class OnlyRunTest {
    /** Parses every command line with all commands. */
    @Command
    private static final class Whole extends Tool {
        @Override
        public Tool commandFor(String... args) {
            return InProcess.tool("lbmanager");
        }

        @Override
        public Integer call() {
            throw new IllegalStateException("commandFor has replaced this command");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--once", "run --once -vv", "--ha --policy owned", "-v --config-path /a"})
    void runHasOnlyItsOwnOptions(String line) {
        CommandLine root = new CommandLine(InProcess.tool("lbmanager").commandFor(line.split(" ")));

        assertThat(root.getSubcommands().keySet()).containsExactlyElementsOf(commands());
        assertThat(root.getSubcommands().get("run").getCommandSpec().optionsMap())
                .containsKey("--once");
        assertThat(root.getSubcommands().get("announce").getCommandSpec().optionsMap())
                .doesNotContainKey("--linger");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--check-unit a", "run --check-unit=a", "-check-unit a"})
    void theCheckOfAUnitKnowsAllCommands(String line) {
        Tool tool = InProcess.tool("lbmanager");

        assertThat(tool.commandFor(line.split(" "))).isSameAs(tool);
    }

    @ParameterizedTest
    @MethodSource
    void helpAndUsageErrorsAreThoseOfTheWholeTool(String line) {
        InProcess.Run expected = InProcess.of(Whole::new).args(line.split(" ")).run();

        InProcess.Run actual =
                InProcess.script("lbmanager").args(line.split(" ")).run();

        assertThat(expected.exit()).as("%s", expected).isIn(0, 64);
        assertThat(List.of(actual.exit(), actual.out(), actual.err()))
                .isEqualTo(List.of(expected.exit(), expected.out(), expected.err()));
    }

    static Stream<String> helpAndUsageErrorsAreThoseOfTheWholeTool() {
        return Stream.concat(
                Stream.of(
                        "--help",
                        "-h",
                        "-help",
                        "run --help",
                        "--once -vh",
                        "--version",
                        "plna",
                        "--once plna",
                        "run run",
                        "-- once",
                        "-",
                        "--run",
                        "--onec",
                        "--once --ha",
                        "--resync",
                        "--resync x",
                        "--from run",
                        "--yes",
                        "-yes",
                        "-linger 1s",
                        "-v PURGE --once",
                        "-v purge\r --once"),
                commands().stream().flatMap(name -> Stream.of("--" + name, "-v " + name + " --unknown")));
    }

    private static List<String> commands() {
        return List.copyOf(
                new CommandLine(InProcess.tool("lbmanager")).getSubcommands().keySet());
    }
}
