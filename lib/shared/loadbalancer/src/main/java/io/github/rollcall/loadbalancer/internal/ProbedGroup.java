package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** A target group. Thread-safe. */
@NullMarked
record ProbedGroup(ElasticLoadBalancingV2Client sdk, String region, TargetGroup group, LoadBalancer client)
        implements ProbedTarget {
    static ProbedTarget find(AwsClients aws, String region, TargetGroupClient.Ref ref) {
        ElasticLoadBalancingV2Client sdk = aws.client(ElasticLoadBalancingV2Client.builder(), region);
        TargetGroup group = Permission.of(SERVICE + "DescribeTargetGroups")
                .call(() -> sdk.describeTargetGroups(r -> {
                    if (ref.region() == null) {
                        r.names(ref.nameOrArn());
                    } else {
                        r.targetGroupArns(ref.nameOrArn());
                    }
                }))
                .targetGroups()
                .stream()
                .findFirst()
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        "not found: no target group " + ref.nameOrArn(),
                        "check the name and the region",
                        null));
        return new ProbedGroup(sdk, region, group, TargetGroupClient.of(sdk, group, ref.port()));
    }

    @Override
    public String identifier() {
        return group.targetGroupArn();
    }

    @Override
    public String summary() {
        return "exists as " + group.targetGroupArn();
    }

    @Override
    public boolean hasAddresses() {
        return group.targetType() == TargetTypeEnum.IP;
    }

    @Override
    public boolean drainsInFull() {
        return true;
    }

    @Override
    public Permission health() {
        return Permission.of(SERVICE + "DescribeTargetHealth");
    }

    @Override
    public Permission attributes() {
        return Permission.of(SERVICE + "DescribeTargetGroupAttributes");
    }

    @Override
    public Permission registration() {
        return new Permission(SERVICE + "RegisterTargets", group.targetGroupArn());
    }

    @Override
    public Permission deregistration() {
        return new Permission(SERVICE + "DeregisterTargets", group.targetGroupArn());
    }

    @Override
    public Object register(List<String> ids) {
        return sdk.registerTargets(r -> r.targetGroupArn(group.targetGroupArn()).targets(targets(ids)));
    }

    @Override
    public Object deregister(List<String> ids) {
        return sdk.deregisterTargets(
                r -> r.targetGroupArn(group.targetGroupArn()).targets(targets(ids)));
    }

    /** AWS lists a load balancer only if one of its listeners or rules forwards to the group. */
    @Override
    public boolean hasListener() {
        return !group.loadBalancerArns().isEmpty();
    }

    @Override
    public Optional<String> vpc() {
        return Optional.ofNullable(group.vpcId());
    }

    @Override
    public Set<String> zones() {
        if (!hasListener()) {
            return Set.of();
        }
        return Permission.of(SERVICE + "DescribeLoadBalancers")
                .call(() -> sdk.describeLoadBalancers(r -> r.loadBalancerArns(group.loadBalancerArns())))
                .loadBalancers()
                .stream()
                .flatMap(balancer -> balancer.availabilityZones().stream())
                .map(AvailabilityZone::zoneName)
                .collect(Collectors.toSet());
    }

    private static List<TargetDescription> targets(List<String> ids) {
        return ids.stream()
                .map(id -> TargetDescription.builder().id(id).build())
                .toList();
    }
}
