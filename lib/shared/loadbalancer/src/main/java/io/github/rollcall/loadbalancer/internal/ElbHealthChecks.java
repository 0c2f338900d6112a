package io.github.rollcall.loadbalancer.internal;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/** Whether an Auto Scaling group may replace an instance because it is out of an attached load balancer. */
@NullMarked
public enum ElbHealthChecks {
    /** The group does not use ELB health checks. */
    OFF,
    /** The group uses them, but replaces no instance while its process {@code ReplaceUnhealthy} is suspended. */
    SUSPENDED,
    /** The group may replace a deregistered instance. */
    ACTIVE;

    /** Returns the state of a group. Its health check type can be a list, such as {@code EBS,ELB}. */
    public static ElbHealthChecks of(AutoScalingGroup group) {
        if (!Objects.toString(group.healthCheckType(), "").contains("ELB")) {
            return OFF;
        }
        boolean isSuspended = group.suspendedProcesses().stream()
                .anyMatch(process -> "ReplaceUnhealthy".equals(process.processName()));
        return isSuspended ? SUSPENDED : ACTIVE;
    }
}
