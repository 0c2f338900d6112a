package io.github.rollcall.clustercron.protection;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader.Protection;
import io.github.rollcall.aws.internal.AutoScalingWriter;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Checks what {@code --protect-from-scale-in} needs, without changing the protection. */
@NullMarked
public final class ProtectionChecks {
    private static final String NO_INSTANCE = "i-00000000000000000";

    private ProtectionChecks() {}

    /** Adds the rows. */
    public static void add(Checklist list, Fact<AwsClients> aws, Fact<InstanceIdentity> self) {
        Fact<Protection> found = list.find(
                "protection",
                aws.and(self, (clients, instance) -> new InstanceProtectionApi(() -> clients, instance::id)),
                api -> Permission.of("autoscaling:DescribeAutoScalingInstances").call(api::read),
                ProtectionChecks::describe);
        list.add("set protection", aws.and(found, Map::entry), known -> probe(known.getKey(), known.getValue()));
    }

    private static Finding describe(Protection found) {
        return found.isProtected()
                ? Finding.warning(
                        "this instance is already protected from scale-in, and a new run does not remove that protection",
                        "if that is not intended, see docs/clustercron-runbook.md#removing-a-protection")
                : Finding.ok("this instance is not protected from scale-in now");
    }

    private static Finding probe(AwsClients aws, Protection found) {
        String group =
                Permission.arn("autoscaling", aws.region(), "autoScalingGroup:*:autoScalingGroupName/" + found.group());
        return new Permission("autoscaling:SetInstanceProtection", group)
                .probe(
                        () -> {
                            new AutoScalingWriter(aws).setProtection(NO_INSTANCE, found);
                            return true;
                        },
                        "ValidationError");
    }
}
