package io.github.rollcall.harness.aws;

import io.github.rollcall.loadbalancer.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteTargetGroupResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupAttribute;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealth;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** The API of target groups. */
final class TargetGroupsApi extends Api implements ElasticLoadBalancingV2Client {
    final Map<String, Balancer> groups = new TreeMap<>();

    TargetGroupsApi(StrictAws aws) {
        super(aws, ElasticLoadBalancingV2Client.class, new TokenBucket(40, 10));
        limit(new TokenBucket(20, 4), "RegisterTargets", "DeregisterTargets");
    }

    @Override
    public CreateTargetGroupResponse createTargetGroup(CreateTargetGroupRequest request) {
        Balancer group = new Balancer(aws, request.name(), request.port(), request.targetType() == TargetTypeEnum.IP);
        groups.put(group.name, group.withoutListener());
        return CreateTargetGroupResponse.builder().targetGroups(describe(group)).build();
    }

    @Override
    public DeleteTargetGroupResponse deleteTargetGroup(DeleteTargetGroupRequest request) {
        groups.values().removeIf(group -> group.arn().equals(request.targetGroupArn()));
        return DeleteTargetGroupResponse.builder().build();
    }

    @Override
    public DescribeTargetGroupsResponse describeTargetGroups(DescribeTargetGroupsRequest request) {
        List<String> wanted = request.names().isEmpty() ? request.targetGroupArns() : request.names();
        List<Balancer> all = wanted.isEmpty()
                ? List.copyOf(groups.values())
                : wanted.stream().map(this::find).toList();
        Page<Balancer> page = Page.of(all, request.marker(), request.pageSize(), 400);
        return DescribeTargetGroupsResponse.builder()
                .targetGroups(page.items().stream().map(this::describe).toList())
                .nextMarker(page.nextMarker())
                .build();
    }

    private TargetGroup describe(Balancer group) {
        return TargetGroup.builder()
                .targetGroupArn(group.arn())
                .targetGroupName(group.name)
                .protocol(group.protocol())
                .port(group.port)
                .vpcId(StrictAws.VPC)
                .targetType(group.ofAddresses ? TargetTypeEnum.IP : TargetTypeEnum.INSTANCE)
                .loadBalancerArns(group.hasListener() ? List.of(group.loadBalancerArn()) : List.of())
                .build();
    }

    @Override
    public DescribeTargetHealthResponse describeTargetHealth(DescribeTargetHealthRequest request) {
        Balancer group = find(request.targetGroupArn());
        long time = aws.readTime();
        List<Member> members = request.targets().isEmpty()
                ? List.copyOf(group.listAt(time).keySet())
                : members(group, request.targets());
        return DescribeTargetHealthResponse.builder()
                .targetHealthDescriptions(members.stream()
                        .map(member -> TargetHealthDescription.builder()
                                .target(TargetDescription.builder()
                                        .id(member.id())
                                        .port(member.port())
                                        .availabilityZone(zone(group, member))
                                        .build())
                                .targetHealth(health(group, member, time))
                                .administrativeOverride(override -> override.state(group.overrideOf(member.id())))
                                .build())
                        .toList())
                .build();
    }

    private static String zone(Balancer group, Member member) {
        if (!group.ofAddresses) {
            return null;
        }
        return group.isOutsideVpc(member.id()) ? "all" : StrictAws.ZONE;
    }

    private static boolean hasRightZone(Balancer group, TargetDescription target) {
        return group.isOutsideVpc(target.id()) == "all".equals(target.availabilityZone());
    }

    private static TargetHealth health(Balancer group, Member member, long time) {
        return switch (group.stateAt(member, time)) {
            case HEALTHY -> health("healthy", null, null);
            case INITIAL -> health("initial", "Elb.RegistrationInProgress", "Target registration is in progress");
            case UNHEALTHY -> health("unhealthy", "Target.FailedHealthChecks", "Health checks failed");
            case UNUSED -> health("unused", "Target.NotInUse", group.whyUnused(member.id()));
            case ABSENT -> health("unused", "Target.NotRegistered", "Target is not registered to the target group");
            case DRAINING ->
                health("draining", "Target.DeregistrationInProgress", "Target deregistration is in progress");
        };
    }

    private static TargetHealth health(String state, String reason, String description) {
        return TargetHealth.builder()
                .state(state)
                .reason(reason)
                .description(description)
                .build();
    }

    @Override
    public DescribeTargetGroupAttributesResponse describeTargetGroupAttributes(
            DescribeTargetGroupAttributesRequest request) {
        long seconds = find(request.targetGroupArn()).deregistrationDelay().toSeconds();
        return DescribeTargetGroupAttributesResponse.builder()
                .attributes(TargetGroupAttribute.builder()
                        .key("deregistration_delay.timeout_seconds")
                        .value(String.valueOf(seconds))
                        .build())
                .build();
    }

    @Override
    public RegisterTargetsResponse registerTargets(RegisterTargetsRequest request) {
        Balancer group = find(request.targetGroupArn());
        List<Member> members = members(group, request.targets());
        for (Member member : members) {
            if (aws.isGone(member.id())) {
                throw error(
                        "InvalidTarget",
                        "The following targets are not in a running state and cannot be registered: '" + member.id()
                                + "'");
            }
        }
        if (!request.targets().stream().allMatch(target -> hasRightZone(group, target))) {
            throw error(
                    "ValidationError", "The Availability Zone must be 'all' only for an IP address outside the VPC");
        }
        if (group.protocol().endsWith("QUIC")
                && request.targets().stream().anyMatch(target -> target.quicServerId() == null)) {
            // The API model requires the ID. AWS's wording is not known.
            throw error("ValidationError", "A QUIC server ID is required");
        }
        if (!group.hasRoomFor(members)) {
            throw error("TooManyTargets", "The quota for the number of targets has been reached");
        }
        members.forEach(group::register);
        return RegisterTargetsResponse.builder().build();
    }

    @Override
    public DeregisterTargetsResponse deregisterTargets(DeregisterTargetsRequest request) {
        Balancer group = find(request.targetGroupArn());
        members(
                        group,
                        request.targets().stream()
                                .filter(target -> hasRightZone(group, target))
                                .toList())
                .forEach(group::deregister);
        return DeregisterTargetsResponse.builder().build();
    }

    private Balancer find(String nameOrArn) {
        Balancer group = groups.get(nameOrArn.startsWith("arn:") ? nameOrArn.split("/", -1)[1] : nameOrArn);
        if (group == null) {
            throw error("TargetGroupNotFound", "One or more target groups not found");
        }
        return group;
    }

    private static List<Member> members(Balancer group, List<TargetDescription> targets) {
        return targets.stream()
                .map(target -> group.withPort(new Member(target.id(), target.port())))
                .toList();
    }
}
