package io.github.rollcall.harness.aws;

import static io.github.rollcall.harness.aws.ContractRun.TAG;

import io.github.rollcall.aws.AwsClients;
import java.util.List;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** Creates the resources of a {@link ContractRun} that belong to a subnet. It launches no instance. */
final class ContractAccount {
    static final String HOOK = "drain";

    private static final String IMAGE =
            "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64";

    final String name;
    final String domain;
    final AwsClients clients;
    String targetGroupArn;
    String zoneId;

    private final ContractRun run;
    private final Subnet subnet;

    /** Uses the subnet in the system property {@code rollcall.aws.subnet}, or else a subnet of the default VPC. */
    ContractAccount(ContractRun run) {
        this.run = run;
        name = run.name;
        domain = name + ".internal";
        clients = run.clients();
        String id = System.getProperty("rollcall.aws.subnet");
        List<Subnet> subnets = id == null
                ? DefaultSubnets.find(run)
                : run.setUp
                        .ec2()
                        .describeSubnets(r -> r.filters(f -> f.name("subnet-id").values(id)))
                        .subnets();
        if (subnets.isEmpty()) {
            throw new IllegalStateException("no subnet was found; name one in a zone that offers "
                    + DefaultSubnets.INSTANCE_TYPE + " with -Drollcall.aws.subnet=ID");
        }
        subnet = subnets.get(0);
    }

    /** Returns an address of the subnet. AWS reserves the first four. No load balancer sends traffic to it. */
    String address(int index) {
        String network = subnet.cidrBlock().substring(0, subnet.cidrBlock().indexOf('/'));
        int dot = network.lastIndexOf('.') + 1;
        return network.substring(0, dot) + (Integer.parseInt(network.substring(dot)) + 4 + index);
    }

    void createAll() {
        createTargetGroup();
        createZone();
        createScalingGroup();
    }

    void createTargetGroup() {
        run.create("target group " + name, () -> {
            targetGroupArn = run.setUp
                    .elb()
                    .createTargetGroup(r -> r.name(name)
                            .protocol("HTTP")
                            .port(8080)
                            .targetType("ip")
                            .vpcId(subnet.vpcId())
                            .tags(tag -> tag.key(TAG).value(run.tagValue)))
                    .targetGroups()
                    .get(0)
                    .targetGroupArn();
            return run.cleaner.targetGroup(name, targetGroupArn);
        });
    }

    private void createZone() {
        Runnable tagging = () -> run.setUp
                .route53()
                .changeTagsForResource(r -> r.resourceType("hostedzone")
                        .resourceId(zoneId)
                        .addTags(tag -> tag.key(TAG).value(run.tagValue)));
        run.create("private hosted zone " + domain, tagging, () -> {
            zoneId = run.setUp
                    .route53()
                    .createHostedZone(r -> r.name(domain)
                            .callerReference(name)
                            .vpc(vpc -> vpc.vpcId(subnet.vpcId()).vpcRegion(clients.region())))
                    .hostedZone()
                    .id()
                    .replace("/hostedzone/", "");
            return run.cleaner.zone(zoneId);
        });
    }

    private void createScalingGroup() {
        run.create("launch template " + name, () -> {
            run.setUp
                    .ec2()
                    .createLaunchTemplate(r -> r.launchTemplateName(name)
                            .launchTemplateData(data -> data.imageId(IMAGE).instanceType(DefaultSubnets.INSTANCE_TYPE))
                            .tagSpecifications(tags -> tags.resourceType(ResourceType.LAUNCH_TEMPLATE)
                                    .tags(tag -> tag.key(TAG).value(run.tagValue))));
            return run.cleaner.launchTemplate(name);
        });
        run.create("Auto Scaling group " + name + " of size 0", () -> {
            run.setUp
                    .scaling()
                    .createAutoScalingGroup(r -> r.autoScalingGroupName(name)
                            .minSize(0)
                            .maxSize(0)
                            .vpcZoneIdentifier(subnet.subnetId())
                            .launchTemplate(template -> template.launchTemplateName(name))
                            .lifecycleHookSpecificationList(
                                    hook -> hook.lifecycleHookName(HOOK).lifecycleTransition(ScalingGroup.TERMINATING))
                            .tags(tag -> tag.key(TAG).value(run.tagValue).propagateAtLaunch(false)));
            return run.cleaner.scalingGroup(name);
        });
    }

    /** Returns the A records of the zone. */
    List<ResourceRecordSet> records() {
        return route53().listResourceRecordSets(r -> r.hostedZoneId(zoneId)).resourceRecordSets().stream()
                .filter(set -> set.type() == RRType.A)
                .toList();
    }

    ElasticLoadBalancingV2Client elb() {
        return clients.client(ElasticLoadBalancingV2Client.builder());
    }

    Route53Client route53() {
        return clients.client(Route53Client.builder());
    }

    AutoScalingClient scaling() {
        return clients.client(AutoScalingClient.builder());
    }
}
