package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.MissingDependency;
import io.github.rollcall.tool.RollcallException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.TrafficSourceIdentifier;

/** Reports whether targets are attached to the instance's Auto Scaling group. It reads the group once for all targets. Thread-safe. */
@NullMarked
public final class AttachmentCheck {
    private sealed interface Lookup {
        Finding findingFor(String target);
    }

    /** The instance is in no group, or its group cannot be read. */
    private record WithoutGroup(Finding finding) implements Lookup {
        @Override
        public Finding findingFor(String target) {
            return finding;
        }
    }

    private record Group(String name, Set<String> attached, ElbHealthChecks healthChecks) implements Lookup {
        @Override
        public Finding findingFor(String target) {
            String attachment = "attached to the Auto Scaling group " + name;
            if (!attached.contains(target)) {
                return Finding.ok("not " + attachment);
            }
            return switch (healthChecks) {
                case OFF -> Finding.ok(attachment + ", which does not use ELB health checks");
                case SUSPENDED ->
                    Finding.ok(attachment + ", which uses ELB health checks, but has suspended ReplaceUnhealthy");
                case ACTIVE ->
                    Finding.warning(
                            attachment + ", which uses ELB health checks and may replace a deregistered instance",
                            "test whether you can keep these checks: see docs/lifecycle.md#test-your-groups-elb-health-checks");
            };
        }
    }

    private final AwsClients aws;
    private final InstanceIdentity instance;
    private @Nullable Lookup lookup;

    /** Creates the check without making a call. */
    public AttachmentCheck(AwsClients aws, InstanceIdentity instance) {
        this.aws = aws;
        this.instance = instance;
    }

    /** Returns the finding for the ARN of a target group, or for the name of a classic load balancer. */
    synchronized Finding of(String target) {
        if (lookup == null) {
            lookup = lookUp();
        }
        return lookup.findingFor(target);
    }

    private Lookup lookUp() {
        try {
            // Retries would only delay the report in a subnet that has no route to Auto Scaling.
            return SingleAttempt.of(this::read);
        } catch (RollcallException e) {
            return new WithoutGroup(Finding.failed(e).orNotChecked());
        } catch (NoClassDefFoundError e) {
            // A user's copy of the script needs the Auto Scaling library only for hooks.
            return new WithoutGroup(
                    Finding.notChecked(MissingDependency.explain(e).orElseThrow(() -> e)));
        }
    }

    private Lookup read() {
        AutoScalingReader reader = AutoScalingReader.of(aws);
        Optional<String> name = Permission.of("autoscaling:DescribeAutoScalingInstances")
                .call(() -> reader.membership(instance.id()))
                .map(AutoScalingReader.Membership::group);
        if (name.isEmpty()) {
            return new WithoutGroup(Finding.ok("the instance is in no Auto Scaling group of " + aws.region()));
        }
        return Permission.of("autoscaling:DescribeAutoScalingGroups")
                .call(() -> reader.group(name.get()))
                .map(AttachmentCheck::describe)
                .orElseGet(() -> new WithoutGroup(Finding.notChecked("AWS does not list the group " + name.get())));
    }

    private static Lookup describe(AutoScalingGroup group) {
        Set<String> attached = new HashSet<>(group.targetGroupARNs());
        attached.addAll(group.loadBalancerNames());
        group.trafficSources().stream().map(TrafficSourceIdentifier::identifier).forEach(attached::add);
        return new Group(group.autoScalingGroupName(), attached, ElbHealthChecks.of(group));
    }
}
