package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;

/**
 * Checks that the lifecycle hooks exist and may be completed. The probes name a random token instead of an instance, so they match
 * no lifecycle action, even while this instance is waiting for a hook.
 */
@NullMarked
public final class HookChecks {
    public static final String LAUNCHING = "autoscaling:EC2_INSTANCE_LAUNCHING";
    public static final String TERMINATING = "autoscaling:EC2_INSTANCE_TERMINATING";

    private record Caller(AwsClients aws, InstanceIdentity instance) {}

    private record Group(AutoScalingClient sdk, String name, String arn) {}

    private HookChecks() {}

    /** Adds the rows for the group and for each hook in the options. Without a hook, it adds nothing. */
    public static void add(Checklist list, Fact<AwsClients> aws, Fact<InstanceIdentity> instance, HookOptions hooks) {
        if (!hooks.isEnabled()) {
            return;
        }
        Fact<Group> group = list.find(
                "Auto Scaling group",
                aws.and(instance, Caller::new),
                HookChecks::group,
                found -> Finding.ok("the instance is in the group " + found.name()));
        hooks.launchHook().ifPresent(name -> {
            list.add("hook/" + name, group, found -> exists(found, name, "--launch-hook", LAUNCHING));
            list.add("hook/" + name + " complete", group, found -> complete(found, name));
        });
        hooks.terminationHook().ifPresent(name -> {
            list.add("hook/" + name, group, found -> exists(found, name, "--termination-hook", TERMINATING));
            list.add("hook/" + name + " heartbeat", group, found -> heartbeat(found, name));
            list.add("hook/" + name + " complete", group, found -> complete(found, name));
        });
    }

    /** Lists the hooks of a group. If the request is denied, the error names the permission. */
    public static List<LifecycleHook> hooksOf(AutoScalingClient sdk, String group) {
        return Permission.of("autoscaling:DescribeLifecycleHooks")
                .call(() -> sdk.describeLifecycleHooks(r -> r.autoScalingGroupName(group)))
                .lifecycleHooks();
    }

    private static Group group(Caller caller) {
        AutoScalingClient sdk = caller.aws().client(AutoScalingClient.builder());
        String id = caller.instance().id();
        String name = Permission.of("autoscaling:DescribeAutoScalingInstances")
                .call(() -> AutoScalingReader.of(caller.aws()).membership(id))
                .map(Membership::group)
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        "the instance " + id + " is not in an Auto Scaling group",
                        "check the AWS account and the region; see docs/lifecycle.md#troubleshooting",
                        null));
        return new Group(
                sdk,
                name,
                Permission.arn(
                        "autoscaling", caller.aws().region(), "autoScalingGroup:*:autoScalingGroupName/" + name));
    }

    private static Finding exists(Group group, String name, String option, String transition) {
        List<LifecycleHook> all = hooksOf(group.sdk(), group.name());
        Optional<LifecycleHook> hook = all.stream()
                .filter(candidate -> name.equals(candidate.lifecycleHookName()))
                .findFirst();
        if (hook.isEmpty()) {
            List<String> names =
                    all.stream().map(LifecycleHook::lifecycleHookName).toList();
            return Finding.failed(
                    ExitCode.CONFIG,
                    "the group " + group.name() + " has no such hook"
                            + (names.isEmpty() ? "" : "; it has " + String.join(", ", names)),
                    "correct " + option + ", or create the hook as described in docs/lifecycle.md#lifecycle-hooks");
        }
        return transition.equals(hook.get().lifecycleTransition())
                ? Finding.ok("exists, with a heartbeat timeout of " + hook.get().heartbeatTimeout() + "s")
                : Finding.failed(
                        ExitCode.CONFIG,
                        "the hook is for " + hook.get().lifecycleTransition(),
                        "give " + option + " a hook for " + transition);
    }

    private static Finding complete(Group group, String hook) {
        return probe(
                group,
                "CompleteLifecycleAction",
                token -> group.sdk()
                        .completeLifecycleAction(r -> r.autoScalingGroupName(group.name())
                                .lifecycleHookName(hook)
                                .lifecycleActionToken(token)
                                .lifecycleActionResult("CONTINUE")));
    }

    private static Finding heartbeat(Group group, String hook) {
        return probe(
                group,
                "RecordLifecycleActionHeartbeat",
                token -> group.sdk()
                        .recordLifecycleActionHeartbeat(r -> r.autoScalingGroupName(group.name())
                                .lifecycleHookName(hook)
                                .lifecycleActionToken(token)));
    }

    private static Finding probe(Group group, String operation, Function<String, ?> request) {
        return new Permission("autoscaling:" + operation, group.arn())
                .probe(() -> request.apply(UUID.randomUUID().toString()), HookErrors::isNoActiveAction);
    }
}
