package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import com.bertramlabs.plugins.hcl4j.HCLParser;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.StandInAutoScaling;
import io.github.rollcall.install.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Tests that the Terraform web group, its user data and its IAM policy fit each other and the tool. */
class WebGroupRecipeTest extends InstanceScene {
    private final String terraform = example("terraform/web/main.tf");
    private final String policy = example("terraform/web/policy.json");
    private final String userData = example("cloud-init/elb-presence-hooks.yaml");
    private final String unit = example("systemd/elb-presence@.service");

    WebGroupRecipeTest() throws IOException {
        super(Moto.shared());
    }

    private static String example(String path) throws IOException {
        return Files.readString(ToolRunner.root().resolve("examples").resolve(path));
    }

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private String hook(String transition) {
        return all("name += \"(\\w+)\"\n +lifecycle_transition = \"autoscaling:" + transition, terraform)
                .get(0);
    }

    @Test
    void terraformParsesAndDefinesEverythingThatItUses() throws Exception {
        Map<?, ?> parsed = new HCLParser().parse(terraform, true);

        assertThat(Set.copyOf(all("var\\.(\\w+)", terraform))).isEqualTo(((Map<?, ?>) parsed.get("variable")).keySet());
        assertThat(all("\\b(aws_\\w+\\.\\w+)", terraform))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(terraform).contains("\"" + name.replace(".", "\" \"") + "\" {"));
        assertThat(all("\\$\\{(\\w+)}", policy))
                .hasSize(2)
                .allSatisfy(name -> assertThat(terraform).containsPattern("\n +" + name + " += "));
        assertThat(userData).contains(all("file\\(var.user_data\\), \"([^\"]+)\"", terraform));
        assertThat(Integer.valueOf(
                        all("deregistration_delay = (\\d+)", terraform).get(0)))
                .isLessThan(Integer.valueOf(all("DRAIN_TIMEOUT:-(\\d+)s", unit).get(0)));
    }

    @Test
    void theUnitCompletesBothHooksWithExactlyThePolicysActions() {
        StandInAutoScaling group = closedAfterwards(new StandInAutoScaling(id, metadata))
                .launchHook(hook("EC2_INSTANCE_LAUNCHING"))
                .terminationHook(hook("EC2_INSTANCE_TERMINATING"))
                .launch();
        aws.with(group);
        String[] options = new UnitFile(unit)
                .toolCommand(Map.of("OPTIONS", all("OPTIONS=(.*)", userData).get(0))).stream()
                        .skip(1)
                        .toArray(String[]::new);
        Run run = started(elbPresence(options).env("TARGET_GROUP", moto.targetGroup(TargetTypeEnum.INSTANCE)));
        eventually(() -> group.state().equals("InService"));

        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));
        run.says("out of service");
        group.terminate();
        eventually(() -> group.state().equals("Terminating:Proceed"));

        // AWS itself makes the EC2 calls on behalf of the role.
        Set<String> allowed =
                JsonParser.parseString(policy).getAsJsonObject().getAsJsonArray("Statement").asList().stream()
                        .filter(statement -> !statement
                                .getAsJsonObject()
                                .get("Sid")
                                .getAsString()
                                .equals("OptionalAttachmentCheck"))
                        .flatMap(statement -> statement.getAsJsonObject().getAsJsonArray("Action").asList().stream())
                        .map(action -> action.getAsString())
                        .filter(action -> !action.startsWith("ec2:") || action.equals("ec2:DescribeInstances"))
                        .map(action -> action.substring(action.indexOf(':') + 1))
                        .collect(Collectors.toSet());
        assertThat(Set.copyOf(all("\\bAction=(\\w+)", String.join("\n", aws.bodies(AwsProxy.ANY)))))
                .isEqualTo(allowed);
    }
}
