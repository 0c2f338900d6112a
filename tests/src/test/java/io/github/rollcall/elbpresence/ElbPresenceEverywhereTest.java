package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Tests {@code --everywhere} with moto's VPCs and EC2. The search lists a whole region, so each test starts its own moto. */
class ElbPresenceEverywhereTest extends InstanceScene {
    private static final String MAC = "02:00:00:00:00:01";

    private final String web = moto.classic();
    private final String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
    private final InProcess everywhere = elbPresence("--deregister-only", "--everywhere");

    ElbPresenceEverywhereTest() {
        super(Moto.start());
    }

    @AfterEach
    void stopMoto() {
        moto.close();
    }

    private void register(String... targets) {
        assertThat(elbPresence("--register-only").args(targets).run().exit()).isZero();
    }

    @Test
    void leavesEverythingThatHasTheInstance() {
        String other = moto.classic();
        String addresses = moto.targetGroup(TargetTypeEnum.IP);
        register("--elb", web, "--target-group", api + ":9000," + addresses);
        Run dryRun = everywhere.args("--dry-run").run();
        assertThat(dryRun.out()).contains("would deregister", "elb/" + web, "tg/" + api + ":9000");
        assertThat(moto.members(web)).containsExactly(id);

        Run run = everywhere.env("ELB_NAME", other).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).doesNotContain(other);
        assertThat(moto.members(web)).isEmpty();
        assertThat(moto.targets(api)).isEmpty();
        assertThat(moto.targets(addresses)).isEmpty();
        assertThat(everywhere.run().err()).contains("is in no load balancer");
    }

    @Test
    void theSameAddressInAnotherVpcStays() {
        String addresses = moto.targetGroup(TargetTypeEnum.IP);
        register("--target-group", addresses);
        metadata.with("/latest/meta-data/mac", MAC)
                .with("/latest/meta-data/network/interfaces/macs/" + MAC + "/vpc-id", "vpc-0abc");

        assertThat(everywhere.run().exit()).isZero();
        assertThat(moto.targets(addresses)).containsExactly(privateIp + ":8080");

        String outside = AwsProxy.targetHealth(privateIp, 8080, "healthy", "", "")
                .replace("</Port>", "</Port><AvailabilityZone>all</AvailabilityZone>");
        aws.answer("DescribeTargetHealth with .*" + addresses, ALWAYS, outside);
        assertThat(everywhere.args("--dry-run").run().out()).contains("tg/" + addresses + ":8080");
    }

    @Test
    void anAddressInSeveralVpcsIsNotGuessed() {
        String vpc = moto.ec2.createVpc(r -> r.cidrBlock("10.1.0.0/16")).vpc().vpcId();
        moto.elbv2.createTargetGroup(
                r -> r.name("other").protocol("HTTP").port(8080).vpcId(vpc).targetType(TargetTypeEnum.IP));
        register("--elb", web, "--target-group", moto.targetGroup(TargetTypeEnum.IP) + ",other");

        Run run =
                everywhere.args("--instance-id", id, "--private-ip", privateIp).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(moto.targets("other")).hasSize(1);
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void theAddressOfAnotherInstanceIsLookedUp() {
        String addresses = moto.targetGroup(TargetTypeEnum.IP);
        register("--target-group", addresses);
        InProcess remote = everywhere.args("--instance-id", id);

        Run check = remote.args("--check").run();
        assertThat(check.exit()).as("%s", check).isZero();
        assertThat(check.out()).contains("tg/" + addresses);
        assertThat(remote.args("--dry-run").run().out()).contains(privateIp);
        assertThat(moto.targets(addresses)).hasSize(1);

        Run run = remote.run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(moto.targets(addresses)).isEmpty();
    }
}
