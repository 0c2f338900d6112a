package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Tests the permissions that reading a group needs. The requests name resources that do not exist, so no request depends on
 * another, and one run reports every missing permission.
 *
 * @param severity turns a failure into a warning if the command line can do without the permission
 */
@NullMarked
public record GroupPermissions(Checklist list, Fact<AwsClients> aws, UnaryOperator<Finding> severity) {
    private static final String NO_INSTANCE = "i-00000000000000000";

    /** Adds the row for finding an instance's group and zone, and returns a fact that is unknown if it fails. */
    public Fact<?> ownGroup() {
        return add(
                "autoscaling:DescribeAutoScalingInstances",
                clients -> AutoScalingReader.of(clients).membership(NO_INSTANCE));
    }

    /** Adds the rows for reading a group and its instances, and returns a fact that is unknown if one of them fails. */
    public Fact<?> instances() {
        Fact<?> group = add(
                "autoscaling:DescribeAutoScalingGroups",
                clients -> AutoScalingReader.of(clients).group("rollcall-check"));
        return group.after(
                add("ec2:DescribeInstances", clients -> Ec2Reader.of(clients).instance(NO_INSTANCE)));
    }

    private Fact<?> add(String action, Function<AwsClients, ?> request) {
        return list.find(action, aws, clients -> Permission.of(action).probe(() -> request.apply(clients)), severity);
    }
}
