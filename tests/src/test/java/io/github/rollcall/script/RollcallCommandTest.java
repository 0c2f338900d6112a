package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Runs the subcommands that change a fleet against moto, through the script's own command line. */
class RollcallCommandTest {
    @Test
    void aHostIsTakenOutByItsNameAndPutBackFromAnotherHome(@TempDir Path homes) {
        try (Moto moto = Moto.start()) {
            String web = moto.classic();
            String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
            List<String> ids =
                    List.of(moto.instance().instanceId(), moto.instance().instanceId());
            for (String id : ids) {
                moto.elb.registerInstancesWithLoadBalancer(
                        request -> request.loadBalancerName(web).instances(one -> one.instanceId(id)));
                moto.elbv2.registerTargets(
                        request -> request.targetGroupArn(moto.arn(api)).targets(one -> one.id(id)));
            }
            moto.ec2.createTags(request -> request.resources(ids.getFirst())
                    .tags(tag -> tag.key("Name").value("web-3")));
            InProcess rollcall = InProcess.script("RollcallCommand").aws(moto.url());

            InProcess.Run out = rollcall.env("HOME", homes + "/first")
                    .args("take-out", "web-3", "--reason", "bad disk & <café>", "--aws-timeout=60s")
                    .run();
            assertThat(out.exit()).as("%s", out).isZero();
            assertThat(List.of(moto.members(web), moto.targets(api)))
                    .allSatisfy(members -> assertThat(members).hasSize(1));

            InProcess.Run back = rollcall.env("HOME", homes + "/second")
                    .args("put-back", "web-3", "--aws-timeout=60s")
                    .run();
            assertThat(back.exit()).as("%s", back).isZero();
            assertThat(back.out()).contains("is back; it was cordoned by", "bad disk & <café>");
            assertThat(List.of(moto.members(web), moto.targets(api)))
                    .allSatisfy(members -> assertThat(members).hasSize(2));
        }
    }

    /** The roll's timeout is longer than the test's, so a roll that waits fails the test. */
    @Test
    void aRollThatHasNotBegunDoesNotWaitForAnUnreachableAws(@TempDir Path home) {
        InProcess.Run run = InProcess.script("RollcallCommand")
                .env("HOME", home.toString())
                .args("roll", "asg/web", "--timeout=1h", "--", "true")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
    }

    /** The input is larger than the buffer of a pipe, and is not valid text. */
    @ParameterizedTest
    @ValueSource(strings = {"exec \"$@\" <input", "cat input | \"$@\""})
    void aRollGivesItsWholeInputToTheCommandOfEveryHost(String redirection, @TempDir Path folder) throws IOException {
        byte[] input = new byte[300_000];
        new Random(1).nextBytes(input);
        Files.write(folder.resolve("input"), input);
        // These addresses belong to no instance, so the roll does not wait for cordons.
        List<String> hosts = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");
        // A roll reads every load balancer of its region, and the shared moto has hundreds.
        try (Moto moto = Moto.start()) {
            String api = moto.targetGroup(TargetTypeEnum.IP);
            for (String host : hosts) {
                moto.elbv2.registerTargets(
                        request -> request.targetGroupArn(moto.arn(api)).targets(one -> one.id(host)));
            }

            try (ToolRunner.Run run = ToolRunner.withoutJbang("RollcallCommand")
                    .aws(moto.url())
                    .env("XDG_STATE_HOME", folder.toString())
                    .args("roll", "--aws-timeout=60s", "tg/" + api, "--", "sh", "-c", "cat >{}")
                    .under("sh", "-c", redirection, "sh")
                    .start(folder, "")) {
                assertThat(run.exit()).as("%s", run).isZero();
            }
        }

        assertThat(hosts).allSatisfy(host -> assertThat(folder.resolve(host)).hasBinaryContent(input));
    }
}
