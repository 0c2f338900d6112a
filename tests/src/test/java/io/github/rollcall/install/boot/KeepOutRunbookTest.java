package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Keeps an instance out and brings it back. A unit maintains one of its registrations, and nothing maintains the other three. */
class KeepOutRunbookTest extends RunbookScene {
    private static final String UNIT = "elb-presence@app";

    private String id;
    private String address;
    private String group;
    private MetadataServer metadata;
    private Guest guest;
    private Runbook out;
    private Runbook back;
    private List<String> before;

    @BeforeEach
    void registerTheInstanceAndSaveTheList() throws IOException {
        GuideScene.assumeAwsCli();
        id = instanceInGroup();
        address = moto.privateIp(id);
        group = moto.scaling
                .describeAutoScalingGroups()
                .autoScalingGroups()
                .get(0)
                .autoScalingGroupName();
        createLoadBalancers();
        metadata = metadata(id, address).targetState("InService");
        guest = boot(guest(metadata, address), "elb-presence", "ElbPresence");
        guest.sh("echo ELB_NAME=web > /etc/default/elb-presence-app; systemctl enable --now " + UNIT);
        before = registrations();
        assertThat(before).hasSize(4);
        out = runbook("Keeping an instance out");
        back = runbook("Bringing an instance back");

        onWorkstation(out.next("elb-presence --deregister-only --everywhere --dry-run"));
        assertThat(registrations()).isEqualTo(before);
    }

    @Test
    void withADisabledUnit() throws IOException {
        guest.sh(out.next("systemctl disable"));
        onWorkstation(out.next("elb-presence --deregister-only"));
        guest.sh("systemctl restart app");
        assertThat(guest.run("systemctl is-active " + UNIT).out()).isEqualTo("inactive\n");
        assertThat(registrations()).isEmpty();

        guest.sh(back.next("systemctl enable"));
        restoreTheOtherRegistrations();

        out.assertFollowed("aws ");
        back.assertFollowed("aws ");
    }

    @Test
    void onStandby() throws IOException {
        onWorkstation(out.next("aws autoscaling enter-standby"));
        metadata.targetState("Standby");
        guest.eventually("the unit has left", () -> moto.members("web").isEmpty());
        onWorkstation(out.next("elb-presence --deregister-only"));
        assertThat(registrations()).isEmpty();

        back.says("raise the group's maximum");
        moto.scaling.updateAutoScalingGroup(r -> r.autoScalingGroupName(group).maxSize(2));
        onWorkstation(back.next("aws autoscaling exit-standby"));
        metadata.targetState("InService");
        guest.eventually("the unit is back", () -> moto.members("web").contains(id));
        restoreTheOtherRegistrations();
        List<String> replacements =
                moto.group(group).stream().filter(other -> !other.equals(id)).toList();
        assertThat(replacements).hasSize(1);
        onWorkstation(back.with("REPLACEMENT", replacements.get(0)).next("aws autoscaling terminate-instance"));

        assertThat(moto.group(group)).containsExactly(id);
        out.assertFollowed("systemctl ");
        back.assertFollowed("systemctl ");
    }

    private void restoreTheOtherRegistrations() throws IOException {
        assertThat(registrations())
                .as("the unit restores only its own registration")
                .containsExactly(id);
        String compare = back.next("elb-presence --deregister-only --everywhere --dry-run");
        assertThat(typeOnWorkstation(compare).out().lines())
                .filteredOn(line -> line.matches("[<>].*"))
                .map(line -> line.replaceFirst("^(. \\S+) .*", "$1"))
                .containsExactlyInAnyOrder("< elb/old", "< tg/admin:9000", "< tg/addresses:8080");

        String register = back.next("elb-presence --register-only");
        String classic = back.with("NAME", "old").next("--elb");
        String member = back.with("ADDRESS", address).next("--private-ip");
        onWorkstation(register.replace("NAME:PORT", "admin:9000"));
        onWorkstation(register.replace("--target-group NAME:PORT", classic));
        onWorkstation(register.replace("NAME:PORT", "addresses:8080 " + member));

        assertThat(registrations()).isEqualTo(before);
        assertThat(onWorkstation(compare)).isEmpty();
    }

    private Runbook runbook(String heading) throws IOException {
        return new Runbook("elb-presence-runbook.md", heading)
                .with("ID", id)
                .with("REGION", Moto.REGION)
                .with("GROUP", group)
                .with("UNIT", UNIT);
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
    }

    private List<String> registrations() {
        return Stream.of(moto.members("web"), moto.members("old"), moto.targets("admin"), moto.targets("addresses"))
                .flatMap(List::stream)
                .toList();
    }
}
