package io.github.rollcall.command.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;

/** Tests the names that the commands which change a fleet accept. */
class NamesTest {
    private final StrictAws aws = StrictAws.inRealTime();
    private final AwsClients clients = aws.clients("operator", 0);
    private final HostNames hosts = new HostNames(clients, new CordonStore(clients, Timeline.system()));

    @AfterEach
    void stop() {
        aws.close();
    }

    private static void assertFails(ThrowingCallable call, int exit, String text) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(exit));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop",
                "shop:443",
                "alb/shop",
                "nlb/us-east-1/shop",
                "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/net/shop/0123456789abcdef"
            })
    void aLoadBalancerWithTargetGroupsIsNoFleet(String name) {
        aws.targetGroup("cart").behind("net/shop");
        aws.targetGroup("search").behind("net/shop");
        aws.targetGroup("other");

        assertFails(() -> FleetNames.resolve(name, clients), 78, "name one of its target groups: tg/cart, tg/search");
    }

    @ParameterizedTest
    @CsvSource({"web, tg/web", "alb/web, tg/web", "nlb/web:80, tg/web:80", "old, elb/old", "alb/missing, tg/missing"})
    void aTargetGroupOrClassicLoadBalancerWinsOverALoadBalancerOfTheSameName(String name, String fleet) {
        aws.targetGroup("web").behind("app/old");
        aws.targetGroup("api").behind("app/web");
        aws.classic("old");

        assertThat(FleetNames.resolve(name, clients)).isEqualTo(fleet);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip-10-0-0-2.ec2.internal",
                "IP-10-0-0-2.EC2.Internal.",
                "arn:aws:ec2:us-east-1:123456789012:instance/i-2",
                "arn:aws-us-gov:ec2:us-east-1:123456789012:instance/i-2"
            })
    void aHostCanBeItsDnsNameOrItsArn(String name) {
        aws.instance("i-1").addresses("10.0.0.1");
        aws.instance("i-2").addresses("10.0.0.2");
        aws.instance("i-3").addresses("10.0.0.2").state("terminated");

        assertThat(hosts.resolve(name).id()).isEqualTo("i-2");
    }

    @Test
    void aNameTagWinsOverADnsName() {
        aws.instance("i-1").addresses("10.0.0.1");
        aws.instance("i-2").tag(Map.of("Name", "ip-10-0-0-1.ec2.internal"));

        assertThat(hosts.resolve("ip-10-0-0-1.ec2.internal").id()).isEqualTo("i-2");
    }

    @Test
    void aWildcardAnAmbiguousDnsNameAndAnotherRegionSelectNoHost() {
        aws.instance("i-1").addresses("10.0.0.1");
        aws.instance("i-2").addresses("10.0.0.2");
        aws.instance("i-3").addresses("10.0.0.2").inVpc("vpc-2");

        assertFails(() -> hosts.resolve("ip-10-0-0-1.ec2.*"), 78, "there is no host");
        assertFails(() -> hosts.resolve("ip-10-0-0-2.ec2.internal"), 78, "is ambiguous");
        assertFails(() -> hosts.resolve("arn:aws:ec2:eu-west-1:123456789012:instance/i-1"), 64, "--region eu-west-1");
    }

    @Test
    void theCandidatesForAnUnknownHostAreReadInPages() {
        IntStream.range(0, 600).forEach(i -> aws.instance("i-0" + i));
        aws.instance("i-9").tag(Map.of("Name", "web-3"));

        assertFails(
                () -> hosts.resolve("wep-3"),
                78,
                "a host is an instance ID or ARN, a private address, a private DNS name or a Name tag;"
                        + " the region has i-9 (web-3), ");
        assertThat(aws.calls("DescribeInstances"))
                .map(call -> (DescribeInstancesRequest) call.request())
                .filteredOn(request -> request.maxResults() != null)
                .hasSize(2);
    }
}
