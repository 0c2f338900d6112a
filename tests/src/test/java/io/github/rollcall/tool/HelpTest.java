package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.harness.InProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a person sees who asks for help, or mistypes. */
class HelpTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ElbPresence",
                "LbManager",
                "ClusterCron",
                "EtcdAwsCluster",
                "EtcdPresence",
                "RollcallCommand",
                "Install",
                "Publish"
            })
    void helpFitsTheTerminalAndHasAnExampleUnderTheUsage(String script) {
        InProcess.Run help = InProcess.script(script).args("--help").run();

        assertThat(help.exit()).isZero();
        assertThat(help.out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
        assertThat(help.out())
                .contains("\nOptions:\n", "\nLog:\n", "\nExit codes:\n")
                .containsPattern("\nUsage: .*\n( .*\n)*\nExample:\n")
                .doesNotContain("%%", "\n\n\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "plan", "status", "announce"})
    void aSubcommandsHelpFitsTheTerminal(String subcommand) {
        InProcess.Run help =
                InProcess.script("LbManager").args(subcommand, "--help").run();

        assertThat(help.exit()).isZero();
        assertThat(help.out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
        assertThat(help.out())
                .contains("Usage: lbmanager " + subcommand, "\nLog:\n")
                .doesNotContain("%%");
    }

    @ParameterizedTest
    @CsvSource({
        "ClusterCron, --job --slot --store --check",
        "LbManager, --check",
        "ElbPresence, --target-group --check",
        "EtcdPresence, --all --check",
        "EtcdAwsCluster, --output --check"
    })
    void theFirstScreenShowsTheCommonOptions(String script, String options) {
        String help = InProcess.script(script).args("--help").run().out();

        assertThat(String.join("\n", help.lines().limit(24).toList())).contains(options.split(" "));
    }

    @Test
    void theCommonOptionsAreListedFirst() {
        String help = InProcess.script("ClusterCron").args("--help").run().out();

        assertThat(help.substring(help.indexOf("\nOptions:")))
                .containsSubsequence("  --job=", "  --slot=", "  --store=", "--output ", "--help ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ElbPresence", "EtcdAwsCluster"})
    void theModesComeFirstAndTheSharedGroupsLast(String script) {
        String help = InProcess.script(script).args("--help").run().out();

        assertThat(help.lines().filter(line -> line.matches("\\S.*:")))
                .containsSubsequence(
                        "Options:",
                        "Instance lifecycle:",
                        "Checking the set-up:",
                        "Monitoring:",
                        "This instance:",
                        "AWS:")
                .endsWith("Log:", "Exit codes:");
        String mode = script.equals("ElbPresence") ? "  --status " : "  --watch  ";
        assertThat(help).containsSubsequence("\nModes (default: ", mode, "\nOptions:");
        assertThat(help.substring(help.indexOf("\nOptions:"))).doesNotContainPattern("(?m)^ {0,6}" + mode);
    }

    @ParameterizedTest
    @CsvSource({
        "ElbPresence, --drain-timout=5s, --drain-timeout",
        "ElbPresence, --alb, --target-group",
        "ElbPresence, --NLB=front, --target-group",
        "ElbPresence, --tg, --target-group",
        "ElbPresence, --target-group-arn, --target-group",
        "ElbPresence, --clb, --elb",
        "ClusterCron, --alb, 'alb, without hyphens'",
        "LbManager, --plan, 'plan, without hyphens'",
        "LbManager, pln, plan"
    })
    void whatIsMistypedIsSuggested(String script, String typed, String meant) {
        InProcess.Run run = InProcess.script(script).args(typed).run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).containsPattern("did you mean .*" + meant + "\\b.*\\?");
    }

    @Test
    void aToolsOwnOptionsAreNotListedWithAGroup() {
        String help = InProcess.script("EtcdPresence").args("--help").run().out();

        assertThat(help.indexOf("Publish this container"))
                .isBetween(help.indexOf("\nOptions:"), help.indexOf("\netcd:"));
    }

    @Test
    void etcdPresenceWithoutArgumentsAsksWhichContainers() {
        InProcess.Run run = InProcess.script("EtcdPresence").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("specify --container NAME or --all");
    }

    @Command(
            name = "mine",
            version = "mine 1.2",
            subcommands = {WithExample.class, WithoutExample.class})
    static final class Mine extends Tool {
        @Override
        public Integer call() {
            return ExitCode.OK;
        }
    }

    @Command(name = "with", footer = "  mine with --region eu-west-1")
    static final class WithExample extends Subcommand {}

    @Command(name = "without")
    static final class WithoutExample extends Subcommand {}

    abstract static class Subcommand extends Tool {
        @Mixin
        AwsOptions aws;

        @Option(names = "--setter-c")
        void c(String value) {}

        @Option(names = "--setter-a")
        void a(String value) {}

        @Option(names = "--setter-b")
        void b(String value) {}

        @Override
        public Integer call() {
            return ExitCode.OK;
        }
    }

    private static String mine(String... args) {
        return InProcess.of(Mine::new).args(args).run().out();
    }

    @Test
    void aUsersToolPrintsItsOwnVersion() {
        assertThat(mine("--version")).isEqualTo("mine 1.2\n");
        assertThat(mine("without", "--version")).isEqualTo("mine 1.2\n");
    }

    @Test
    void aSubcommandShowsItsOwnExampleOrNone() {
        assertThat(mine("with", "--help")).containsOnlyOnce("\nExample:\n  mine with --region eu-west-1\n");
        assertThat(mine("without", "--help")).doesNotContain("Example:").containsOnlyOnce("Variables:");
    }

    @Test
    void optionsOnSettersHaveAFixedOrder() {
        assertThat(mine("with", "--help"))
                .containsSubsequence("--setter-a", "--setter-b", "--setter-c")
                .containsSubsequence("--region", "--endpoint-url", "--aws-timeout", "--aws-retries");
    }

    @Test
    void anOptionIsNamedAsItWasTyped() {
        InProcess.Run run = InProcess.script("ElbPresence").args("--elb").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("--elb needs a value");
    }
}
