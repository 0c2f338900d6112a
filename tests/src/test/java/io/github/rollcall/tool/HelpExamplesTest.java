package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.github.rollcall.harness.InProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that each example in {@code --help} can be pasted into a shell as it is printed. */
class HelpExamplesTest {
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");

    /** Matches the schedule and the user of a crontab line, and the launcher of a checkout. */
    private static final String PREFIX = "^(([-\\d*/,]+ +){5}root +|\\./jbang )";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "elb-presence",
                "lbmanager",
                "clustercron",
                "etcd-aws-cluster",
                "etcd-presence",
                "rollcall",
                "install",
                "publish"
            })
    void everyExampleParsesAsPrinted(String tool) {
        List<String> examples = new ArrayList<>(examples(tool, "--help"));
        subcommands(tool).forEach(subcommand -> examples.addAll(examples(tool, subcommand, "--help")));

        assertThat(examples).anyMatch(example -> example.startsWith(tool + " "));
        for (String example : examples) {
            List<String> words = WORD.matcher(example)
                    .results()
                    .map(word -> word.group().replaceAll("['\"]", ""))
                    .toList();
            // The rest of a wrongly wrapped example would be a command of its own.
            assertThat(words.get(0)).as(example).isIn(tool, "docker");
            if (words.get(0).equals(tool)) {
                assertThatCode(() -> parse(tool, words.stream().skip(1).toArray(String[]::new)))
                        .as(example)
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void aLongWordStaysOnOneLine() {
        String word = "x".repeat(20_000);

        assertThat(HelpExample.wrap("tool " + word, 30)).isEqualTo("tool \\\n    " + word + "\n");
    }

    @Test
    void aLongExampleIsContinuedBetweenItsOptions() {
        assertThat(HelpExample.wrap("  tool --all --name 'a b c d' --second value last", 30))
                .isEqualTo("  tool --all \\\n      --name 'a b c d' \\\n      --second value last\n");
    }

    /** Returns the commands that a shell reads in the examples of a help page. */
    private static List<String> examples(String tool, String... args) {
        InProcess.Run help = InProcess.script(tool).args(args).run();
        assertThat(help.exit()).as("%s", help).isZero();
        int start = help.out().indexOf("\nExample:\n");
        if (start < 0) {
            return List.of();
        }
        return help.out()
                .substring(start + "\nExample:\n".length())
                .replace("\\\n", "")
                .lines()
                .takeWhile(line -> line.startsWith("  ") && !line.matches(" {6}\\S.*"))
                .map(line -> line.strip().replaceFirst(PREFIX, ""))
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private static Set<String> subcommands(String tool) {
        Set<String> names = new TreeSet<>();
        // Two tools load their subcommands only when the command line names one.
        for (String word : List.of("--help", "jobs", "deploy")) {
            names.addAll(new CommandLine(InProcess.tool(tool).commandFor(word))
                    .getSubcommands()
                    .keySet());
        }
        return names;
    }

    private static void parse(String tool, String... args) {
        CommandLine line = new CommandLine(InProcess.tool(tool).commandFor(args));
        CommandSpec command = line.getCommandSpec();
        line.registerConverter(Duration.class, Durations::parse)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setStopAtPositional(Arguments.commandIndex(command).isPresent())
                .parseArgs(
                        Subcommands.arrange(command, Arguments.ofTool(command).normalize(args)));
    }
}
