package io.github.rollcall.loadbalancer;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupIpAddressTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Members of target groups that are addresses: outside the group's VPC, and of IPv6. */
class TargetGroupClientTest {
    private static final String ARN =
            "arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/api/0123456789abcdef";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String WITH_ZONE = " with AvailabilityZone=all";
    private static final Member MEMBER = new Member("192.168.7.1", 80);

    private final AwsProxy aws = AwsProxy.before(Moto.shared());

    @AfterEach
    void close() {
        aws.close();
    }

    private AwsClients clients() {
        return new AwsClients(
                new AwsClients.Settings(Moto.REGION, aws.url(), Duration.ofSeconds(30), 0),
                new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test"));
    }

    private TargetGroupClient group(TargetGroupIpAddressTypeEnum addresses) {
        TargetGroup group = TargetGroup.builder()
                .targetGroupArn(ARN)
                .targetType(TargetTypeEnum.IP)
                .ipAddressType(addresses)
                .port(80)
                .build();
        return TargetGroupClient.of(clients().client(ElasticLoadBalancingV2Client.builder()), group, null);
    }

    @Test
    void anAddressOutsideTheVpcGoesWithTheZoneThatIsDemanded() {
        String listed = AwsProxy.targetHealth(MEMBER.id(), 80, "healthy", "", "")
                .replace("</Port>", "</Port><AvailabilityZone>all</AvailabilityZone>");
        // By itself, without the zone, it would be another target.
        String all = HEALTH + " with ^(?!.*Targets\\.member)";
        aws.answer(all, 1, AwsProxy.targetHealth("192.168.7.2", 80, "healthy", "", ""));
        aws.answer(all, ALWAYS, listed);
        for (String operation : List.of("RegisterTargets", "DeregisterTargets")) {
            aws.error(operation, ALWAYS, 400, "ValidationError", "Not taken with this Availability Zone");
            aws.answer(
                    operation + WITH_ZONE, ALWAYS, "<%1$sResponse><%1$sResult/></%1$sResponse>".formatted(operation));
        }
        TargetGroupClient group = group(TargetGroupIpAddressTypeEnum.IPV4);

        group.register(List.of(MEMBER));
        assertThat(group.health(MEMBER).state()).as("not listed yet").isEqualTo(State.ABSENT);
        group.deregister(List.of(MEMBER));
        assertThat(group.health(MEMBER).state()).isEqualTo(State.IN_SERVICE);
        assertThat(group.health(new Member(MEMBER.id(), 81)).state()).isEqualTo(State.ABSENT);
        group.deregister(List.of(MEMBER));

        assertThat(aws.calls("DeregisterTargets")).isEqualTo(2);
    }

    @Test
    void anAddressIsDeregisteredWithTheZoneThatAwsLists() {
        String listed = AwsProxy.targetHealth(MEMBER.id(), 80, "healthy", "", "")
                .replace("</Port>", "</Port><AvailabilityZone>eu-west-1b</AvailabilityZone>");
        aws.answer(HEALTH, ALWAYS, listed);
        aws.answer(
                "DeregisterTargets",
                ALWAYS,
                "<DeregisterTargetsResponse><DeregisterTargetsResult/></DeregisterTargetsResponse>");

        group(TargetGroupIpAddressTypeEnum.IPV4).deregister(List.of(new Member(MEMBER.id(), null)));

        assertThat(aws.bodies("DeregisterTargets")).singleElement().asString().contains("AvailabilityZone=eu-west-1b");
    }

    @Test
    void anAddressOutsideTheVpcReturnsToItsZone() {
        aws.answer(
                HEALTH,
                ALWAYS,
                AwsProxy.targetHealth(MEMBER.id(), 80, "healthy", "", "")
                        .replace("</Port>", "</Port><AvailabilityZone>eu-west-1b</AvailabilityZone>"));
        aws.error("RegisterTargets", 1, 400, "ValidationError", "You must specify an Availability Zone");
        aws.answer(
                "RegisterTargets with AvailabilityZone",
                ALWAYS,
                "<RegisterTargetsResponse><RegisterTargetsResult/></RegisterTargetsResponse>");
        TargetGroupClient group = group(TargetGroupIpAddressTypeEnum.IPV4);
        group.health();

        group.register(List.of(MEMBER));

        assertThat(aws.bodies("RegisterTargets")).last().asString().contains("AvailabilityZone=eu-west-1b");
    }

    @Test
    void listingAllMembersSendsNoEmptyFilter() {
        aws.answer(HEALTH, ALWAYS, AwsProxy.targetHealth(MEMBER.id(), 80, "healthy", "", ""));

        group(TargetGroupIpAddressTypeEnum.IPV4).health();
        ClassicLoadBalancer.named(clients(), Moto.shared().classic()).health();

        assertThat(aws.bodies(HEALTH)).singleElement().asString().doesNotContain("Targets");
        assertThat(aws.bodies("DescribeInstanceHealth"))
                .singleElement()
                .asString()
                .doesNotContain("Instances");
    }

    @ParameterizedTest
    @CsvSource({"Elb.InternalError,true", "Target.HealthCheckDisabled,false"})
    void unavailableIsAPassingFaultUnlessChecksAreOff(String reason, boolean isTemporary) {
        aws.answer(HEALTH, ALWAYS, AwsProxy.targetHealth(MEMBER.id(), 80, "unavailable", reason, ""));

        assertThat(group(TargetGroupIpAddressTypeEnum.IPV4).health(MEMBER).isTemporarilyUnknown())
                .isEqualTo(isTemporary);
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "IPV4,10.0.0.5,-,10.0.0.5",
                "IPV4,10.0.0.5,fd00::5,10.0.0.5",
                "IPV6,10.0.0.5,fd00::5,fd00::5",
            })
    void anInstanceIsAMemberByItsAddress(
            TargetGroupIpAddressTypeEnum addresses, String privateIp, String ipv6, String member) {
        InstanceIdentity instance = new InstanceIdentity("i-1", privateIp, Moto.REGION, ipv6);

        assertThat(group(addresses).member(instance)).isEqualTo(new Member(member, null));
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {"IPV6,10.0.0.5,-,IPv6", "IPV4,-,fd00::5,IPv4", "IPV4,fd00::5,fd00::5,IPv4"})
    void anAddressOfTheOtherVersionIsNoMember(
            TargetGroupIpAddressTypeEnum addresses, String privateIp, String ipv6, String expected) {
        InstanceIdentity instance = new InstanceIdentity("i-1", privateIp, Moto.REGION, ipv6);

        assertThatThrownBy(() -> group(addresses).member(instance))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(78))
                .hasMessage("the target group needs an " + expected
                        + " address, and this instance's address is unknown; specify --private-ip");
    }

    @Test
    void anArnIsAskedForInItsOwnRegion() {
        aws.answer(HEALTH + "@eu-west-1", ALWAYS, AwsProxy.targetHealth("i-1", 80, "healthy", "", ""));

        assertThat(TargetGroupClient.health(clients(), TargetGroupClient.Ref.parse(ARN)))
                .singleElement()
                .satisfies(h -> assertThat(h.state()).isEqualTo(State.IN_SERVICE));
    }

    @Test
    void aGroupThatIsNamedWithAPortHasTheMembersOnIt() {
        aws.answer(HEALTH, ALWAYS, AwsProxy.targetHealth("i-1", 80, "healthy", "", ""));
        TargetGroup group = TargetGroup.builder()
                .targetGroupArn(ARN)
                .targetType(TargetTypeEnum.INSTANCE)
                .build();
        ElasticLoadBalancingV2Client client = clients().client(ElasticLoadBalancingV2Client.builder());

        assertThat(TargetGroupClient.of(client, group, 80).health()).hasSize(1);
        assertThat(TargetGroupClient.of(client, group, 81).health()).isEmpty();
    }

    @Test
    void targetsWithoutTheirHealthAreNoAnswer() {
        aws.answer(
                HEALTH,
                ALWAYS,
                "<DescribeTargetHealthResponse><DescribeTargetHealthResult><TargetHealthDescriptions><member><Target><Id>"
                        + MEMBER.id()
                        + "</Id></Target></member></TargetHealthDescriptions></DescribeTargetHealthResult>"
                        + "</DescribeTargetHealthResponse>");

        assertThatThrownBy(() -> group(TargetGroupIpAddressTypeEnum.IPV4).health(MEMBER))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(69))
                .hasMessage("unexpected response, not from AWS: a target without its health");
    }

    @Test
    void instancesWithoutTheirStateAreNoAnswer() {
        aws.answer(
                "DescribeInstanceHealth",
                ALWAYS,
                AwsProxy.instanceHealth("i-1", "", "", "").replace("<State></State>", ""));

        assertThatThrownBy(() -> ClassicLoadBalancer.named(clients(), "web").health(new Member("i-1", null)))
                .hasMessage("unexpected response, not from AWS: an instance without its state");
    }
}
