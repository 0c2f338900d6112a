package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.MissingDependency;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;

/**
 * Finds the launch hooks of other software, such as CodeDeploy. A tool registers the instance while such a hook is still waiting,
 * because some users complete their hook only after the instance is healthy.
 */
@NullMarked
public record OtherLaunchHooks(AwsClients aws, InstanceIdentity instance, Optional<String> own) {
    /** Returns the finding for {@code --check}, and throws a RollcallException if the hooks cannot be listed. */
    public Finding check() {
        try {
            // Retries would only delay the report in a subnet that has no route to Auto Scaling.
            return SingleAttempt.of(this::read);
        } catch (NoClassDefFoundError e) {
            // A user's copy of the script needs the Auto Scaling library only for its own hooks.
            return Finding.notChecked(MissingDependency.explain(e).orElseThrow(() -> e));
        }
    }

    private Finding read() {
        Optional<String> group = Permission.of("autoscaling:DescribeAutoScalingInstances")
                .call(() -> AutoScalingReader.of(aws).membership(instance.id()))
                .map(AutoScalingReader.Membership::group);
        if (group.isEmpty()) {
            return Finding.ok("the instance is in no Auto Scaling group of " + aws.region());
        }
        List<String> others = Permission.of("autoscaling:DescribeLifecycleHooks")
                .call(() -> aws.client(AutoScalingClient.builder())
                        .describeLifecycleHooks(
                                request -> SingleAttempt.ifRequested(request).autoScalingGroupName(group.get())))
                .lifecycleHooks()
                .stream()
                .filter(hook -> HookChecks.LAUNCHING.equals(hook.lifecycleTransition()))
                .map(LifecycleHook::lifecycleHookName)
                .filter(name -> !own.equals(Optional.of(name)))
                .sorted()
                .toList();
        if (others.isEmpty()) {
            return Finding.ok("the group " + group.get() + " has no launch hook of other software");
        }
        return Finding.warning(
                "a new instance of the group " + group.get() + " is registered without waiting for the launch hook"
                        + (others.size() == 1 ? " " : "s ") + String.join(", ", others),
                "if a hook installs your application, start elb-presence only afterwards; see"
                        + " docs/elb-presence-runbook.md#codedeploy-and-other-deployment-tools");
    }
}
