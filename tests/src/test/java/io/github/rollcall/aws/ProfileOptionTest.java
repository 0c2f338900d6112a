package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.tomakehurst.wiremock.http.Fault;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** Tests {@code --profile}, and the users' tools that had an option of that name first. */
class ProfileOptionTest extends SignInScene {
    @Command(name = "own")
    static final class Own extends Tool {
        @Mixin
        AwsOptions aws;

        @Option(names = "--profile")
        String profile;

        @Override
        public Integer call() {
            System.out.print(profile + " " + aws.clients().cacheScope().length());
            return 0;
        }
    }

    @Command(name = "wrapper")
    static final class Wrapper extends Tool {
        @Mixin
        AwsOptions aws;

        @Unmatched
        List<String> others;

        @Override
        public Integer call() {
            System.out.print(others);
            return 0;
        }
    }

    @Command(name = "other")
    static class Other extends Tool {
        @Mixin
        AwsOptions aws;

        @Option(names = "--arg")
        String argument;

        @Override
        public Integer call() {
            System.out.print(argument);
            return 0;
        }
    }

    @Command(name = "negated")
    static final class Negated extends Other {
        @Option(names = "--no-profile", negatable = true)
        boolean isProfiling;
    }

    @Command(name = "runner")
    static final class Runner extends Tool {
        @Mixin
        AwsOptions aws;

        @Mixin
        Transformed transformed;

        @Option(names = "--exec", arity = "1..*")
        List<String> words;

        @Override
        public Integer call() {
            System.out.print(words);
            return 0;
        }
    }

    @Command(modelTransformer = Transformed.class)
    static final class Transformed implements CommandLine.IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            return command.addOption(OptionSpec.builder("--extra").build());
        }
    }

    static final class NoTool {
        @Mixin
        AwsOptions aws;

        @CommandLine.Parameters
        List<String> words;
    }

    @ParameterizedTest
    @ValueSource(strings = {"--arg=--profile=prod", "--arg --profile=prod"})
    void theNameCanBeTheValueOfAnotherOption(String line) {
        InProcess.Run run = InProcess.of(Other::new).args(line.split(" ", -1)).run();

        assertThat(run.out()).as("%s", run).isEqualTo("--profile=prod");
    }

    @Test
    void aToolKeepsTheWordsOfItsCommand() {
        InProcess.Run run = InProcess.of(Runner::new)
                .args("--exec", "aws", "s3", "ls", "--profile", "prod")
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("[aws, s3, ls, --profile, prod]");
    }

    @Test
    void aMixinKeepsItsModelTransformer() {
        InProcess.Run run = InProcess.of(Runner::new).args("--extra").run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void aNegatedNameIsTakenToo() {
        InProcess.Run run = InProcess.of(Negated::new).args("--profile").run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void aProgramWithItsOwnParserKeepsAllItsWords() {
        NoTool program = new NoTool();

        new CommandLine(program)
                .registerConverter(Duration.class, Durations::parse)
                .setUnmatchedOptionsArePositionalParams(true)
                .parseArgs("aws", "s3", "ls", "--profile", "backup");

        assertThat(program.words).containsExactly("aws", "s3", "ls", "--profile", "backup");
    }

    @Test
    void aToolKeepsItsOwnOption() {
        assertThat(InProcess.of(Own::new).args("--profile", "fast").run().out()).isEqualTo("fast 16");
        assertThat(InProcess.of(Wrapper::new).args("--profile", "fast").run().out())
                .isEqualTo("[--profile, fast]");
    }

    @Test
    void theOptionOverridesTheVariablesOfAnotherIdentity() throws IOException {
        write(".aws/credentials", "[prod]|" + keys("AKIAPROD"));
        write(
                ".aws/config",
                "[profile prod]|region = eu-west-3|[profile role]|role_arn = a/b|credential_source = Environment");
        InProcess probe = probe().env("AWS_PROFILE", "missing")
                .env("AWS_ACCESS_KEY_ID", "AKIAVARIABLE")
                .env("AWS_SECRET_ACCESS_KEY", SECRET)
                .env("AWS_WEB_IDENTITY_TOKEN_FILE", "/missing")
                .env("AWS_ROLE_ARN", "a/web");

        assertThat(probe.args("--profile", "prod").run().out()).isEqualTo("eu-west-3");
        assertThat(probe.env("AWS_REGION", "us-east-2")
                        .args("--profile=role")
                        .run()
                        .out())
                .isEqualTo("us-east-2");
        assertThat(callers()).containsExactly(ELB + " AKIAPROD", "AssumeRole AKIAVARIABLE", ELB + " ASIAb");
    }

    @Test
    void aMissingOrEmptyProfileIsRefused() {
        InProcess.Run missing = probe("--profile", "prdo").run();
        assertThat(missing.exit()).isEqualTo(78);
        assertThat(missing.err()).contains("--profile is 'prdo'");
        assertThat(probe("--profile", "").run().exit()).isEqualTo(64);
        assertThat(calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ElbPresence", "EtcdPresence", "EtcdAwsCluster", "ClusterCron", "LbManager", "RollcallCommand"})
    void everyToolHasTheOptionWhereItHasARegion(String script) {
        CommandLine tool = new CommandLine(InProcess.tool(script));
        List<CommandLine> commands = tool.getSubcommands().isEmpty()
                ? List.of(tool)
                : List.copyOf(tool.getSubcommands().values());

        assertThat(commands.stream().map(command -> command.getCommandSpec().optionsMap()))
                .filteredOn(options -> options.containsKey("--region"))
                .isNotEmpty()
                .allMatch(options -> options.containsKey("--profile"));
    }

    @Test
    void clustercronTellsTheProfileFromASubcommandAndFromTheJobsArguments() {
        InProcess tool = InProcess.script("ClusterCron")
                .env("CLUSTERCRON_STORE", "s3://bucket/jobs")
                .args("--aws-retries=0");

        assertThat(tool.args("--profile", "prod", "jobs").run().err()).contains("--profile is 'prod'");
        assertThat(tool.args("--instance-id=i-1", "--profile", "jobs", "elb", "web")
                        .run()
                        .err())
                .contains("--profile is 'jobs'");
        assertThat(tool.args(
                                "--instance-id=i-1",
                                "--on-error=run",
                                "-o",
                                "elb",
                                "web",
                                "sh",
                                "-c",
                                "exit $#",
                                "sh",
                                "--profile",
                                "prod")
                        .run()
                        .exit())
                .isEqualTo(2);
    }

    @Test
    void theEntryPointTakesTheOption() throws IOException {
        write(".aws/credentials", "[prod]|" + keys("AKIAPROD"));
        faults.add(new Fault(400, "LoadBalancerNotFound"));
        Map<String, String> variables =
                Map.of("HOME", home.toString(), "AWS_REGION", "us-east-1", "AWS_ENDPOINT_URL", url());

        assertThatThrownBy(() -> Rollcall.open(variables, "--profile", "prod").members("elb/web"))
                .hasMessageContaining("not found");
        assertThat(lastKey()).isEqualTo("AKIAPROD");
    }
}
