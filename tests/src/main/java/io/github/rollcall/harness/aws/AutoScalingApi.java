package io.github.rollcall.harness.aws;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;
import software.amazon.awssdk.services.autoscaling.model.CompleteLifecycleActionRequest;
import software.amazon.awssdk.services.autoscaling.model.CompleteLifecycleActionResponse;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupResponse;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteAutoScalingGroupResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeLifecycleHooksRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLifecycleHooksResponse;
import software.amazon.awssdk.services.autoscaling.model.Instance;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;
import software.amazon.awssdk.services.autoscaling.model.RecordLifecycleActionHeartbeatRequest;
import software.amazon.awssdk.services.autoscaling.model.RecordLifecycleActionHeartbeatResponse;

/** The API of Auto Scaling. AWS publishes no request limit for it, so the limit here is an assumption. */
final class AutoScalingApi extends Api implements AutoScalingClient {
    final Map<String, ScalingGroup> groups = new TreeMap<>();
    final Map<String, ScalingInstance> instances = new LinkedHashMap<>();

    AutoScalingApi(StrictAws aws) {
        super(aws, AutoScalingClient.class, new TokenBucket(100, 20));
    }

    @Override
    public CreateAutoScalingGroupResponse createAutoScalingGroup(CreateAutoScalingGroupRequest request) {
        ScalingGroup group = aws.group(request.autoScalingGroupName());
        request.lifecycleHookSpecificationList()
                .forEach(hook -> group.add(new ScalingGroup.Hook(
                        hook.lifecycleHookName(),
                        hook.lifecycleTransition(),
                        Duration.ofSeconds(Objects.requireNonNullElse(hook.heartbeatTimeout(), 3_600)))));
        return CreateAutoScalingGroupResponse.builder().build();
    }

    @Override
    public DeleteAutoScalingGroupResponse deleteAutoScalingGroup(DeleteAutoScalingGroupRequest request) {
        groups.remove(group(request.autoScalingGroupName()).name);
        return DeleteAutoScalingGroupResponse.builder().build();
    }

    @Override
    public DescribeAutoScalingGroupsResponse describeAutoScalingGroups(DescribeAutoScalingGroupsRequest request) {
        List<String> names = request.autoScalingGroupNames();
        List<ScalingGroup> all = groups.values().stream()
                .filter(group -> names.isEmpty() || names.contains(group.name))
                .toList();
        Page<ScalingGroup> page = Page.of(all, request.nextToken(), request.maxRecords(), 50);
        long time = aws.readTime();
        return DescribeAutoScalingGroupsResponse.builder()
                .autoScalingGroups(page.items().stream()
                        .map(group -> describe(group, time))
                        .toList())
                .nextToken(page.nextMarker())
                .build();
    }

    private AutoScalingGroup describe(ScalingGroup group, long time) {
        List<Instance> members = instances.values().stream()
                .filter(instance -> instance.group() == group && isListed(instance, time))
                .map(instance -> Instance.builder()
                        .instanceId(instance.id())
                        .lifecycleState(instance.stateAt(time))
                        .healthStatus("Healthy")
                        .build())
                .toList();
        return AutoScalingGroup.builder()
                .autoScalingGroupName(group.name)
                .desiredCapacity(members.size())
                .instances(members)
                .build();
    }

    @Override
    public DescribeAutoScalingInstancesResponse describeAutoScalingInstances(
            DescribeAutoScalingInstancesRequest request) {
        long time = aws.readTime();
        List<AutoScalingInstanceDetails> all = (request.instanceIds().isEmpty()
                        ? instances.keySet()
                        : request.instanceIds())
                .stream()
                        .map(instances::get)
                        .filter(instance -> instance != null && isListed(instance, time))
                        .map(instance -> AutoScalingInstanceDetails.builder()
                                .instanceId(instance.id())
                                .autoScalingGroupName(instance.group().name)
                                .lifecycleState(instance.stateAt(time))
                                .healthStatus("HEALTHY")
                                .build())
                        .toList();
        Page<AutoScalingInstanceDetails> page = Page.of(all, request.nextToken(), request.maxRecords(), 50);
        return DescribeAutoScalingInstancesResponse.builder()
                .autoScalingInstances(page.items())
                .nextToken(page.nextMarker())
                .build();
    }

    private static boolean isListed(ScalingInstance instance, long time) {
        return !instance.stateAt(time).equals("Detached");
    }

    @Override
    public DescribeLifecycleHooksResponse describeLifecycleHooks(DescribeLifecycleHooksRequest request) {
        return DescribeLifecycleHooksResponse.builder()
                .lifecycleHooks(group(request.autoScalingGroupName()).hooks.values().stream()
                        .map(hook -> LifecycleHook.builder()
                                .lifecycleHookName(hook.name())
                                .lifecycleTransition(hook.transition())
                                .heartbeatTimeout((int) hook.heartbeatTimeout().toSeconds())
                                .build())
                        .toList())
                .build();
    }

    @Override
    public RecordLifecycleActionHeartbeatResponse recordLifecycleActionHeartbeat(
            RecordLifecycleActionHeartbeatRequest request) {
        String hook = request.lifecycleHookName();
        waiting(request.autoScalingGroupName(), hook, request.instanceId(), request.lifecycleActionToken())
                .heartbeat(hook);
        return RecordLifecycleActionHeartbeatResponse.builder().build();
    }

    @Override
    public CompleteLifecycleActionResponse completeLifecycleAction(CompleteLifecycleActionRequest request) {
        String hook = request.lifecycleHookName();
        waiting(request.autoScalingGroupName(), hook, request.instanceId(), request.lifecycleActionToken())
                .complete(hook, request.lifecycleActionResult());
        return CompleteLifecycleActionResponse.builder().build();
    }

    private ScalingInstance waiting(String groupName, String hook, String id, String token) {
        ScalingGroup group = group(groupName);
        if (token != null) {
            throw error("ValidationError", "No active Lifecycle Action found with token " + token);
        }
        ScalingInstance instance = instances.get(id);
        if (instance == null || instance.group() != group || !instance.isWaitingFor(hook)) {
            throw error("ValidationError", "No active Lifecycle Action found with instance ID " + id);
        }
        return instance;
    }

    private ScalingGroup group(String name) {
        ScalingGroup group = groups.get(name);
        if (group == null) {
            throw error("ValidationError", "Group " + name + " not found");
        }
        return group;
    }
}
