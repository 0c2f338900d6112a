package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the options of {@code shell}, which apply to the whole process. */
class ShellProfileTest extends SignInScene {
    @Test
    void theOptionsApplyToEveryEntryPointButNotToCommands() throws IOException {
        signIn("session", VALID);
        signIn("console", VALID);
        Path script = write(
                "script.jsh",
                """
                void call(Rollcall entry) { try { entry.members("elb/web"); } catch (RollcallException e) {} }
                call(rc);
                call(Rollcall.open("--region", "us-west-1"));
                call(Rollcall.open("--profile", "console"));
                var own = new HashMap<>(System.getenv());
                own.put("AWS_PROFILE", "console");
                call(Rollcall.open(own));
                rc.client(software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient.builder()).describeLoadBalancers();
                rc.run("true");
                rc.run("sh", "-c", "echo $AWS_PROFILE $AWS_REGION $*", "sh", args[0], args[1]);
                """);
        Stream.generate(() -> new Fault(400, "LoadBalancerNotFound")).limit(4).forEach(faults::add);

        ToolRunner.Run run = here(ToolRunner.withoutJbang("Shell"))
                .env("AWS_PROFILE", "legacy")
                .args("--profile", "session", "--region", "eu-west-3", script.toString(), "--profile", "other")
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("legacy us-east-1 --profile other\n");
        assertThat(calls)
                .map(call -> call.key() + " " + call.region())
                .containsExactly(
                        ROLE_KEY + " eu-west-3",
                        ROLE_KEY + " us-west-1",
                        "ASIACONSOLE eu-west-3",
                        "ASIACONSOLE eu-west-3",
                        ROLE_KEY + " eu-west-3");
        assertThat(run.err())
                .containsOnlyOnce(
                        "--profile 'session', and use the profile 'legacy'; to use one account, set AWS_PROFILE")
                .containsOnlyOnce("--region 'eu-west-3', and use 'us-east-1'; to use one region, set AWS_REGION");
    }

    @Test
    void optionsThatAgreeWithTheProfileOfCommandsCauseNoWarning() throws IOException {
        write(".aws/config", "[profile prod]|region = eu-west-3");

        ToolRunner.Run run = here(ToolRunner.withoutJbang("Shell"))
                .env("AWS_PROFILE", "prod")
                .env("AWS_REGION", null)
                .env("AWS_DEFAULT_REGION", null)
                .args(
                        "--profile=prod",
                        "--region=eu-west-3",
                        write("script.jsh", "rc.run(\"true\")").toString())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).isEmpty();
    }

    @Test
    void theOperatorScriptForJShellTakesTheOption() throws IOException {
        signIn("session", VALID);
        faults.add(new Fault(400, "LoadBalancerNotFound"));

        ToolRunner.Run run = here(ToolRunner.withoutJbang("Shell"))
                .args(ToolRunner.root() + "/examples/operator/who-is-master.jsh", "--profile", "session", "web")
                .run();

        assertThat(run.out()).as("%s", run).containsPattern("elb/web +\\? +not found");
        assertThat(lastKey()).isEqualTo(ROLE_KEY);
    }

    @Test
    void withAnEarlierReleaseTheOptionsAreRefused() throws IOException {
        InProcess.compile(List.of(ToolRunner.root().resolve("scripts/Shell.java")), home);
        String jars = Stream.concat(
                        Stream.of(home, Release.V0_12_0.library()),
                        ToolRunner.classPath("Shell").stream().skip(1).filter(jar -> !jar.toString()
                                .contains("/rollcall/rollcall")))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        ToolRunner shell = ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-cp", jars, "Shell");
        String script = write("script.jsh", "println(1)").toString();

        for (String option : List.of("--profile", "--region")) {
            ToolRunner.Run run = shell.args(option, "us-east-1", script).run();
            assertThat(run.exit()).as("%s", run).isEqualTo(64);
            assertThat(run.err()).contains("does not support " + option);
        }
    }
}
