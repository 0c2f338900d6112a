package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MetadataServer;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Keeps an instance out and brings it back under systemd. A unit maintains one of its registrations, and nothing maintains the other three. */
class KeepOutRunbookTest extends RunbookScene {
    private static final String UNIT = "elb-presence@app";
    private static final String REASON = "repair";

    private String id;
    private String address;
    private String group;
    private MetadataServer metadata;
    private Guest guest;
    private Runbook out;
    private Runbook back;

    @BeforeEach
    void registerTheInstance() throws IOException {
        GuideScene.assumeAwsCli();
        id = instanceInGroup();
        address = moto.privateIp(id);
        group = moto.scaling
                .describeAutoScalingGroups()
                .autoScalingGroups()
                .get(0)
                .autoScalingGroupName();
        createLoadBalancers();
        provideRollcall(workstation(), aws.url());
        metadata = metadata(id, address).targetState("InService");
        guest = boot(guest(metadata, address), "elb-presence", "ElbPresence");
        guest.sh("echo ELB_NAME=web > /etc/default/elb-presence-app; systemctl enable --now " + UNIT);
        assertThat(registrations()).hasSize(4);
        out = runbook("Keeping an instance out");
        back = runbook("Bringing an instance back");
    }

    @Test
    void withACordon() throws IOException {
        takeOut(out.next("rollcall take-out"));

        guest.sh("systemctl restart app; systemctl start " + UNIT);
        assertThat(guest.run("systemctl show --value -p StatusText " + UNIT).out())
                .contains("cordoned by", REASON);
        assertThat(guest.run("cat /var/lib/elb-presence-app/.cordons").out()).contains(REASON);
        assertThat(registrations()).isEmpty();

        endTheCordon();
        assertThat(registrations()).hasSize(4);
        guest.eventually(
                "the unit's status is current",
                () -> guest.run("systemctl show --value -p StatusText " + UNIT)
                        .out()
                        .equals("present in elb/web\n"));
    }

    @Test
    void onStandby() throws IOException {
        takeOutOnStandby();

        endTheCordon();
        back.says("raise the group's maximum");
        moto.scaling.updateAutoScalingGroup(r -> r.autoScalingGroupName(group).maxSize(2));
        onWorkstation(back.next("aws autoscaling exit-standby"));
        metadata.targetState("InService");
        guest.eventually("the unit is back", () -> moto.members("web").contains(id));

        List<String> replacements =
                moto.group(group).stream().filter(other -> !other.equals(id)).toList();
        assertThat(replacements).hasSize(1);
        onWorkstation(back.with("REPLACEMENT", replacements.get(0)).next("aws autoscaling terminate-instance"));
        assertThat(moto.group(group)).containsExactly(id);
        assertThat(registrations()).hasSize(4);
        out.assertFollowed();
        back.assertFollowed();
    }

    private void takeOutOnStandby() throws IOException {
        // The page names the command before it explains standby.
        String command = out.next("rollcall take-out");
        onWorkstation(out.next("aws autoscaling enter-standby"));
        metadata.targetState("Standby");
        guest.eventually("the unit has left", () -> !moto.members("web").contains(id));
        takeOut(command);
    }

    private void takeOut(String command) throws IOException {
        onWorkstation(command);
        assertThat(registrations()).isEmpty();
    }

    private void endTheCordon() throws IOException {
        onWorkstation(back.next("rollcall put-back"));
    }

    private Runbook runbook(String heading) throws IOException {
        return new Runbook("elb-presence-runbook.md", heading)
                .with("ID", id)
                .with("HOST", id)
                .with("TEXT", REASON)
                .with("GROUP", group);
    }

    private void createLoadBalancers() {
        String network = moto.ec2
                .describeInstances(r -> r.instanceIds(id))
                .reservations()
                .get(0)
                .instances()
                .get(0)
                .vpcId();
        moto.classic("web");
        moto.classic("old");
        moto.targetGroup("admin", TargetTypeEnum.INSTANCE);
        moto.elbv2.createTargetGroup(r ->
                r.name("addresses").protocol("HTTP").port(8080).vpcId(network).targetType(TargetTypeEnum.IP));
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName("old").instances(i -> i.instanceId(id)));
        moto.elbv2.registerTargets(
                r -> r.targetGroupArn(moto.arn("admin")).targets(t -> t.id(id).port(9000)));
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn("addresses"))
                .targets(t -> t.id(address).port(8080)));
        // The last healthy member of a load balancer cannot be taken out.
        String other = moto.instance().instanceId();
        for (String classic : List.of("web", "old")) {
            moto.elb.registerInstancesWithLoadBalancer(
                    r -> r.loadBalancerName(classic).instances(i -> i.instanceId(other)));
        }
        moto.elbv2.registerTargets(r ->
                r.targetGroupArn(moto.arn("admin")).targets(t -> t.id(other).port(9000)));
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn("addresses"))
                .targets(t -> t.id("192.0.2.200").port(8080)));
    }

    private List<String> registrations() {
        return Stream.of(moto.members("web"), moto.members("old"), moto.targets("admin"), moto.targets("addresses"))
                .flatMap(List::stream)
                .filter(member -> member.startsWith(id) || member.startsWith(address + ":"))
                .toList();
    }
}
