package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.InProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Tests which repeated options a command line may have. */
class RepeatedFlagsTest {
    static class Sample {
        @Option(names = {"-q", "--quiet"})
        boolean quiet;

        @Option(names = "-v")
        boolean[] verbose = {};

        @Option(names = "--color", negatable = true)
        boolean color;

        @Option(names = "--cache", defaultValue = "true")
        boolean cache;

        @Option(names = {"-o", "--output"})
        String output = "";

        @ArgGroup
        Mode mode = new Mode();

        @ArgGroup(exclusive = false, multiplicity = "0..*")
        List<Target> targets = new ArrayList<>();

        @Parameters(paramLabel = Tool.COMMAND)
        List<String> command = new ArrayList<>();
    }

    static class Mode {
        @Option(names = "--leave")
        boolean leave;

        @Option(names = "--watch")
        boolean watch;
    }

    static class Target {
        @Option(names = "--to", required = true)
        String name = "";

        @Option(names = "--keep")
        boolean keep;
    }

    private static List<String> parse(String commandLine) {
        CommandLine line = new CommandLine(new Sample()).setStopAtPositional(true);
        String[] words = Arguments.ofTool(line.getCommandSpec()).normalize(commandLine.split(" "));
        return line.parseArgs(Arguments.withoutRepeatedFlags(line.getCommandSpec(), words))
                .originalArgs();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --quiet -o x --quiet         | --quiet -o x
            -q --quiet -quiet            | -q
            --quiet=TRUE -q              | --quiet=TRUE
            --quiet=false --quiet=false  | --quiet=false
            -qq                          | -q
            -q -vqv                      | -q -vv
            -q -qoq                      | -q -oq
            -q -qo x                     | -q -o x
            -v -v                        | -v -v
            --no-color --no-color        | --no-color
            --leave -q --leave           | --leave -q
            -q ls -q -q                  | -q ls -q -q
            -q -- -q -q                  | -q -- -q -q
            """)
    void aRepeatedFlagCountsOnce(String commandLine, String parsed) {
        assertThat(String.join(" ", parse(commandLine))).isEqualTo(parsed);
    }

    @ParameterizedTest
    @CsvSource({
        "clean -f -f, clean -f",
        "apply -f a -f b, apply -f a -f b",
        "apply clean -f a -f b, apply clean -f a -f b",
        "clean all -f all -f, clean all -f all -f",
        "clean -f all -f -f, clean -f all -f",
        "exec -f rm -f -f, exec -f rm -f -f"
    })
    void eachSubcommandHasItsOwnFlags(String commandLine, String parsed) {
        CommandSpec root = CommandSpec.create()
                .addSubcommand("clean", withFlag().subcommandsRepeatable(true).addSubcommand("all", withFlag()))
                .addSubcommand(
                        "apply",
                        CommandSpec.create()
                                .addOption(OptionSpec.builder("-f")
                                        .type(String[].class)
                                        .build()))
                .addSubcommand(
                        "exec",
                        withFlag()
                                .addPositional(PositionalParamSpec.builder()
                                        .paramLabel(Tool.COMMAND)
                                        .index("0..*")
                                        .type(String[].class)
                                        .build()));

        assertThat(String.join(" ", Arguments.withoutRepeatedFlags(root, commandLine.split(" "))))
                .isEqualTo(parsed);
    }

    private static CommandSpec withFlag() {
        return CommandSpec.create()
                .addOption(OptionSpec.builder("-f").type(boolean.class).build());
    }

    @Test
    void eachOccurrenceOfARepeatingGroupKeepsItsFlag() {
        String commandLine = "--to a --keep --to b --keep";

        assertThat(String.join(" ", parse(commandLine))).isEqualTo(commandLine);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-o x -o x",
                "--output=x --output=x",
                "--quiet --quiet=false",
                "--quiet --quiet=maybe",
                "--cache --cache=true",
                "--color --no-color",
                "--leave --leave --watch"
            })
    void repeatedValuesAndContradictionsAreRejected(String commandLine) {
        assertThatThrownBy(() -> parse(commandLine)).isInstanceOf(ParameterException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"elb-presence", "lbmanager", "etcd-presence", "etcd-aws-cluster", "clustercron", "rollcall"})
    void everyFlagOfEveryCommandCanBeRepeated(String tool) {
        CommandSpec root = new CommandLine(InProcess.tool(tool)).getCommandSpec();
        List<CommandSpec> commands = Stream.concat(
                        Stream.of(root), root.subcommands().values().stream().map(CommandLine::getCommandSpec))
                .toList();
        for (CommandSpec command : commands) {
            for (OptionSpec option : command.options()) {
                if (option.typeInfo().isBoolean() && !option.isMultiValue()) {
                    String flag = option.longestName();
                    assertThat(Arguments.withoutRepeatedFlags(command, flag, flag))
                            .as(command.qualifiedName())
                            .containsExactly(flag);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lbmanager --accept-reset --accept-reset --version",
                "lbmanager --accept-reset plan --accept-reset --version",
                "elb-presence --status --status --version",
                "etcd-aws-cluster --watch --watch --version",
                "clustercron jobs --json --json --version"
            })
    void aToolAcceptsARepeatedFlag(String commandLine) {
        List<String> words = List.of(commandLine.split(" "));

        InProcess.Run run = InProcess.script(words.get(0))
                .args(words.subList(1, words.size()).toArray(String[]::new))
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
    }
}
