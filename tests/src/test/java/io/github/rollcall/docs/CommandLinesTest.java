package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * The blocks of commands on the pages: what can run here is run, and prints what the page shows, but for ids, figures and
 * times. What is not run has a reason here, and the options that it names exist.
 */
@Order(3)
class CommandLinesTest {
    private static final List<String> TOOLS =
            List.of("elb-presence", "lbmanager", "etcd-presence", "etcd-aws-cluster", "clustercron");

    /** Command lines amid text, whole as they can be typed: those of figures name what was measured, elsewhere it is in the tables. */
    private static final Pattern IN_TEXT =
            Pattern.compile("`(?:\\./jbang )?((?:%s) [^`\\n]*)`".formatted(String.join("|", TOOLS)));

    /** What stands for a word of the reader's. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\.\\.\\.|\\b[A-Z]{2,}\\b|[|\\[]");

    static List<Page> pages() throws IOException {
        return Page.all();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyBlockIsRunOrItIsKnownWhyNot(Page page) {
        if (!page.listed("guide").isEmpty()) {
            // That test fails if it leaves out a block.
            assertThat(ToolRunner.root()
                            .resolve("tests/src/test/java/io/github/rollcall/install/boot")
                            .resolve(page.listed("guide").get(0) + ".java"))
                    .content()
                    .contains('"' + page.name() + '"');
            return;
        }
        List<String> blocks = new ArrayList<>();
        page.blocks().forEach(block -> blocks.add(block.lines().findFirst().orElse("")));
        List<String> skipped = page.listed("skip");

        assertThat(page.listed("run")).as("listed for %s", page).isSubsetOf(blocks);
        assertThat(skipped)
                .as("listed for %s", page)
                .allMatch(start -> blocks.stream().anyMatch(block -> block.startsWith(start)));
        blocks.removeAll(page.listed("run"));
        blocks.removeIf(block -> skipped.stream().anyMatch(block::startsWith));
        assertThat(blocks)
                .as("blocks of %s to be run, or listed with the reason", page)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyOptionInABlockIsOneOfItsTool(Page page) {
        Pattern command = Pattern.compile(
                "(?:^|[ /])((?<!apt-get |dnf )install|(?<=^|^\\$ )rollcall|" + String.join("|", TOOLS) + ") (.*)");
        List<String> unknown = new ArrayList<>();
        for (String line : String.join("", page.blocks()).lines().toList()) {
            if (line.matches("docker build.*|[ -]*sh /run/install\\.sh .*")
                    || page.name().matches("figures.md|library.md")) {
                continue;
            }
            for (MatchResult found : command.matcher(line).results().toList()) {
                String options = found.group(2).split(" -- | \\| ", 2)[0];
                CommandLine tool =
                        new CommandLine(InProcess.tool(found.group(1)).commandFor(options.split(" ")));
                Pattern.compile("(?<=[\\[ (])--[a-z-]+")
                        .matcher(" " + options)
                        .results()
                        .map(MatchResult::group)
                        .filter(option -> !hasOption(tool, option))
                        .forEach(option -> unknown.add(line + ": " + option));
            }
        }
        assertThat(unknown).as("in %s", page).isEmpty();
    }

    private static boolean hasOption(CommandLine tool, String option) {
        return tool.getCommandSpec().findOption(option) != null
                || tool.getSubcommands().values().stream().anyMatch(sub -> hasOption(sub, option));
    }

    @Test
    void commandLinesInTheTextRun() throws Exception {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        TreeSet<String> lines = new TreeSet<>();
        for (Page page : pages()) {
            if (!page.name().equals("figures.md")) {
                List<String> commands = IN_TEXT.matcher(page.prose())
                        .results()
                        .map(found -> found.group(1))
                        .filter(line -> !PLACEHOLDER.matcher(line).find())
                        .toList();
                List<String> skipped = page.listed("skip-inline");
                assertThat(skipped).as("listed for %s", page).isSubsetOf(commands);
                commands.stream().filter(line -> !skipped.contains(line)).forEach(lines::add);
            }
        }
        assertThat(lines).isNotEmpty();
        try (Console console = new Console()) {
            console.loadBalancers();
            console.register(console.self());
            console.useOwnDocker();
            console.container("app", "-p", "80");
            for (String line : lines) {
                console.runWell(
                        line.replace("/usr/local/bin/backup", "true").replace("http://etcd:2379", console.etcd()));
            }
        }
    }
}
