package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.TrafficBalancer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Tests {@code --everywhere} and registrations on other ports. The search lists a whole region, so each test has its own. */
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
    void leavesEveryPortOfAGroup() {
        TrafficBalancer balancer = closedAfterwards(new TrafficBalancer(aws));
        register("--target-group", api + "," + api + ":9000," + api + ":9001");
        register("--target-group", api, "--instance-id", "i-0123");

        assertThat(everywhere.args("--drain-timeout", "1m").run().exit()).isZero();

        assertThat(balancer.registered()).containsExactly("i-0123:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--deregister-only", "--deregister-only --drain-timeout 1m", "--status"})
    void aRegistrationOnAnotherPortIsNamedInAWarning(String mode) {
        closedAfterwards(new TrafficBalancer(aws));
        register("--target-group", api + ":9000");

        Run run = elbPresence("--target-group", api).args(mode.split(" ")).run();

        assertThat(run.exit()).isZero();
        assertThat(run.err())
                .contains("warning: the instance is still registered on port 9000", api + ":9000")
                .doesNotContain("drained");
    }

    @Test
    void aPortThatAnotherTargetCoversCausesNoWarning() {
        closedAfterwards(new TrafficBalancer(aws));
        register("--target-group", api + ":9000");

        assertThat(elbPresence("--status", "--target-group", api + "," + api + ":9000")
                        .run()
                        .err())
                .isEmpty();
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
    void aFailingGroupDelaysNoOtherAndIsSearchedAgain() {
        register("--elb", web, "--target-group", api);
        aws.throttle("DescribeTargetHealth", ALWAYS);

        Run run = started(everywhere.args("--aws-retries", "0"));
        run.says("elb/" + web + ": deregistered").says("retrying");
        aws.heal();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(moto.targets(api)).isEmpty();
    }

    @Test
    void aRefusedSearchIsNoSuccess() {
        register("--target-group", api);
        aws.refuse("DescribeLoadBalancers", ALWAYS);

        Run run = everywhere.run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.err()).contains("the search is incomplete");
        assertThat(moto.targets(api)).isEmpty();
    }

    @Test
    void aGroupDeletedDuringTheSearchIsSkipped() {
        aws.error("DescribeTargetHealth", ALWAYS, 400, "TargetGroupNotFound", "Not found");

        moto.targetGroup(TargetTypeEnum.IP);

        Run run = everywhere.args("--instance-id", id).run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @ParameterizedTest
    @CsvSource({"--deregister-only,78", "--deregister-only --dry-run,78", "--deregister-only --check,78", "--status,0"})
    void anAddressIsNeededOnlyIfAGroupOfAddressesHasAMember(String mode, int exit) {
        String addresses = moto.targetGroup(TargetTypeEnum.IP);
        InProcess remote = elbPresence("--everywhere", "--instance-id", id).args(mode.split(" "));
        aws.error("DescribeInstances", ALWAYS, 403, "UnauthorizedOperation", "Denied");
        assertThat(remote.run().exit()).isZero();
        register("--target-group", addresses);

        Run run = remote.run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out() + run.err()).contains("--private-ip");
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
