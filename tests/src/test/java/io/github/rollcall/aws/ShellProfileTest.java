package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Path;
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
}
