package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.AwsClient;
import software.amazon.awssdk.awscore.AwsServiceClientConfiguration;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** Creates the tagged resources of the contract tests in an account, and removes them. It launches no instance. */
final class ContractAccount implements AutoCloseable {
    static final String TAG = "rollcall-contract-test";
    static final String HOOK = "drain";

    private static final String IMAGE =
            "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64";

    private record Removal(String resource, Runnable action) {}

    final String name = "rollcall-test-" + UUID.randomUUID().toString().substring(0, 8);
    final String domain = name + ".internal";
    final AwsClients clients;
    String targetGroupArn;
    String zoneId;

    private final Deque<Removal> removals = new ArrayDeque<>();
    private final Consumer<String> output;
    private final Route53Client route53;
    private final AutoScalingClient scaling;
    private final boolean isRedirected;
    private Subnet subnet;

    ContractAccount(Map<String, String> environment, Consumer<String> output) {
        this.output = output;
        this.isRedirected = environment.containsKey("AWS_ENDPOINT_URL");
        clients = new AwsClients(
                new AwsClients.Settings(null, null, Duration.ofSeconds(30), 8),
                new InstanceMetadataClient(environment),
                environment);
        route53 = unchecked(Route53Client.builder(), clients.client(Route53Client.builder()));
        scaling = unchecked(AutoScalingClient.builder(), clients.client(AutoScalingClient.builder()));
    }

    /** Copies a client's settings. The library's clients reject empty responses, which some set-up calls return. */
    private <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C extends AwsClient> C unchecked(
            B builder, C client) {
        AwsServiceClientConfiguration settings = client.serviceClientConfiguration();
        if (isRedirected) {
            builder.endpointOverride(settings.endpointOverride().orElseThrow());
        }
        return builder.region(settings.region())
                .credentialsProvider(settings.credentialsProvider())
                .httpClient(UrlConnectionHttpClient.create())
                .build();
    }

    /**
     * Lists the resources and then creates them.
     *
     * @param subnetId a subnet in a private address range, or null for a subnet of the default VPC
     */
    void create(String subnetId) {
        subnet = findSubnet(subnetId);
        output.accept("The contract tests create these resources in " + clients.region() + " and " + subnet.vpcId()
                + ", with the tag " + TAG + ", and remove them afterwards:");
        List.of("target group " + name, "private hosted zone " + domain, "launch template " + name)
                .forEach(resource -> output.accept("  " + resource));
        output.accept("  Auto Scaling group " + name + " (maximum size 0)");
        createTargetGroup();
        createZone();
        createScalingGroup();
    }

    private Subnet findSubnet(String id) {
        List<Subnet> subnets = ec2().describeSubnets(r -> r.filters(
                        f -> f.name(id == null ? "default-for-az" : "subnet-id").values(id == null ? "true" : id)))
                .subnets();
        if (subnets.isEmpty()) {
            throw new IllegalStateException("no subnet was found; name one with -Drollcall.aws.subnet=ID");
        }
        return subnets.get(0);
    }

    /** Returns an address of the subnet. AWS reserves the first four. No load balancer sends traffic to it. */
    String address(int index) {
        String network = subnet.cidrBlock().substring(0, subnet.cidrBlock().indexOf('/'));
        int dot = network.lastIndexOf('.') + 1;
        return network.substring(0, dot) + (Integer.parseInt(network.substring(dot)) + 4 + index);
    }

    private void createTargetGroup() {
        targetGroupArn = elb().createTargetGroup(r -> r.name(name)
                        .protocol("HTTP")
                        .port(8080)
                        .targetType("ip")
                        .vpcId(subnet.vpcId())
                        .tags(tag -> tag.key(TAG).value(name)))
                .targetGroups()
                .get(0)
                .targetGroupArn();
        afterwards("target group " + name, () -> elb().deleteTargetGroup(r -> r.targetGroupArn(targetGroupArn)));
    }

    private void createZone() {
        zoneId = route53()
                .createHostedZone(r -> r.name(domain).callerReference(name).vpc(vpc -> vpc.vpcId(subnet.vpcId())
                        .vpcRegion(clients.region())))
                .hostedZone()
                .id()
                .replace("/hostedzone/", "");
        afterwards("hosted zone " + zoneId, this::deleteZone);
        route53().changeTagsForResource(r -> r.resourceType("hostedzone")
                .resourceId(zoneId)
                .addTags(tag -> tag.key(TAG).value(name)));
    }

    private void deleteZone() {
        for (ResourceRecordSet set : records()) {
            route53().changeResourceRecordSets(r -> r.hostedZoneId(zoneId)
                    .changeBatch(
                            b -> b.changes(c -> c.action(ChangeAction.DELETE).resourceRecordSet(set))));
        }
        route53().deleteHostedZone(r -> r.id(zoneId));
    }

    /** Returns the A records of the zone. */
    List<ResourceRecordSet> records() {
        return route53().listResourceRecordSets(r -> r.hostedZoneId(zoneId)).resourceRecordSets().stream()
                .filter(set -> set.type() == RRType.A)
                .toList();
    }

    private void createScalingGroup() {
        ec2().createLaunchTemplate(r -> r.launchTemplateName(name)
                .launchTemplateData(data -> data.imageId(IMAGE).instanceType("t3.micro"))
                .tagSpecifications(tags -> tags.resourceType(ResourceType.LAUNCH_TEMPLATE)
                        .tags(tag -> tag.key(TAG).value(name))));
        afterwards("launch template " + name, () -> ec2().deleteLaunchTemplate(r -> r.launchTemplateName(name)));
        scaling().createAutoScalingGroup(r -> r.autoScalingGroupName(name)
                .minSize(0)
                .maxSize(0)
                .vpcZoneIdentifier(subnet.subnetId())
                .launchTemplate(template -> template.launchTemplateName(name))
                .lifecycleHookSpecificationList(
                        hook -> hook.lifecycleHookName(HOOK).lifecycleTransition(ScalingGroup.TERMINATING))
                .tags(tag -> tag.key(TAG).value(name).propagateAtLaunch(false)));
        afterwards("Auto Scaling group " + name, () -> scaling()
                .deleteAutoScalingGroup(r -> r.autoScalingGroupName(name)));
    }

    private void afterwards(String resource, Runnable action) {
        removals.push(new Removal(resource, action));
    }

    /** Removes every resource that was created, even if one removal fails. */
    @Override
    public void close() {
        List<String> left = new ArrayList<>();
        while (!removals.isEmpty()) {
            Removal removal = removals.pop();
            try {
                removal.action.run();
                output.accept("removed " + removal.resource);
            } catch (RuntimeException e) {
                left.add(removal.resource + " (" + e.getMessage() + ")");
            }
        }
        if (!left.isEmpty()) {
            throw new IllegalStateException("remove these resources by hand: " + String.join(", ", left));
        }
    }

    ElasticLoadBalancingV2Client elb() {
        return clients.client(ElasticLoadBalancingV2Client.builder());
    }

    Route53Client route53() {
        return route53;
    }

    AutoScalingClient scaling() {
        return scaling;
    }

    private Ec2Client ec2() {
        return clients.client(Ec2Client.builder());
    }
}
