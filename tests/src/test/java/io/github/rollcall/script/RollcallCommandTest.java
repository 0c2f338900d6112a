package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
}
