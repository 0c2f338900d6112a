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
    void theOptionsApplyToEveryEntryPointAndToCommands() throws IOException {
        signIn("session", VALID);
        signIn("console", VALID);
        Path script = write("script.jsh", """
                void call(Rollcall entry) { try { entry.members("elb/web"); } catch (RollcallException e) {} }
                call(rc);
                call(Rollcall.open("--region", "us-west-1"));
                call(Rollcall.open("--profile", "console"));
                var own = new HashMap<>(System.getenv());
                own.put("AWS_PROFILE", "console");
                call(Rollcall.open(own));
                rc.client(software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient.builder()).describeLoadBalancers();
                rc.run("sh", "-c", "echo $AWS_PROFILE $AWS_REGION $*", "sh", args[0], args[1]);
                """);
        Stream.generate(() -> new Fault(400, "LoadBalancerNotFound")).limit(4).forEach(faults::add);

        ToolRunner.Run run = here(ToolRunner.withoutJbang("Shell"))
                .env("AWS_PROFILE", "legacy")
                .args("--profile", "session", "--region", "eu-west-3", script.toString(), "--profile", "other")
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("session eu-west-3 --profile other\n");
        assertThat(calls)
                .map(call -> call.key() + " " + call.region())
                .containsExactly(
                        ROLE_KEY + " eu-west-3",
                        ROLE_KEY + " us-west-1",
                        "ASIACONSOLE eu-west-3",
                        "ASIACONSOLE eu-west-3",
                        ROLE_KEY + " eu-west-3");
    }

    /** The AWS CLI prefers keys in variables to the profile in AWS_PROFILE. */
    @Test
    void keysInTheEnvironmentDoNotReachACommand() throws IOException {
        write(".aws/config", "[profile prod]|region = eu-west-3");
        String script = write("script.jsh", "rc.run(\"env\")").toString();
        ToolRunner shell = here(ToolRunner.withoutJbang("Shell"))
                .env("AWS_ACCESS_KEY_ID", "AKIADEFAULT")
                .env("AWS_SECRET_ACCESS_KEY", "test");

        assertThat(shell.args("--profile=prod", script).run().out())
                .contains("AWS_PROFILE=prod")
                .doesNotContain("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");
        assertThat(shell.args(script).run().out())
                .contains("AWS_ACCESS_KEY_ID=AKIADEFAULT")
                .doesNotContain("AWS_PROFILE=");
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
