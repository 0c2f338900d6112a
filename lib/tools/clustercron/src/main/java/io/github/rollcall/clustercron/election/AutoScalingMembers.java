package io.github.rollcall.clustercron.election;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/** Reads the instances of an Auto Scaling group as the members of an election. */
@NullMarked
public final class AutoScalingMembers {
    private AutoScalingMembers() {}

    /**
     * Returns the name of an instance's group.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG} if the instance is in no group
     */
    public static String groupOf(AwsClients aws, String instance) {
        return AutoScalingReader.of(aws)
                .membership(instance)
                .map(Membership::group)
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG, instance + " is not in an Auto Scaling group in " + aws.region()));
    }

    /**
     * Returns the instances of a group.
     *
     * @param nameOrArn an ARN must be that of a group in the account and the region of the clients
     * @throws RollcallException with {@link ExitCode#CONFIG} if there is no such group
     */
    public static List<MemberHealth> of(AwsClients aws, String nameOrArn) {
        String name = nameOrArn.replaceFirst("^arn:[^:]+:autoscaling:.*?:autoScalingGroupName/", "");
        AutoScalingGroup group = AutoScalingReader.of(aws)
                .group(name)
                .filter(found -> name.equals(found.autoScalingGroupName()))
                .filter(found -> name.equals(nameOrArn) || nameOrArn.equals(found.autoScalingGroupARN()))
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        "not found: there is no Auto Scaling group " + Printable.quote(nameOrArn) + " in "
                                + aws.region(),
                        name.equals(nameOrArn)
                                ? "check the name and the region"
                                : "check the ARN and --region, or use the name of the group",
                        null));
        return of(group);
    }

    /** Returns the instances of a group that has been read. */
    public static List<MemberHealth> of(AutoScalingGroup group) {
        return group.instances().stream()
                .map(instance ->
                        member(instance.instanceId(), instance.lifecycleStateAsString(), instance.healthStatus()))
                .toList();
    }

    /** Only a healthy instance in the state {@code InService} is eligible. AWS adds states from time to time. */
    static MemberHealth member(@Nullable String id, @Nullable String lifecycle, @Nullable String health) {
        if (id == null || lifecycle == null || health == null) {
            throw AwsErrors.foreign("an instance without an ID, a lifecycle state or a health status");
        }
        State state = State.OUT_OF_SERVICE;
        if (lifecycle.equals("InService") && health.equalsIgnoreCase("Healthy")) {
            state = State.IN_SERVICE;
        } else if (lifecycle.startsWith("Pending")) {
            state = State.INITIAL;
        }
        return new MemberHealth(new Member(id, null), state, lifecycle, health);
    }
}
