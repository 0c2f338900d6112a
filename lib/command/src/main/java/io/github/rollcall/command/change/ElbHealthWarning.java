package io.github.rollcall.command.change;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.internal.ElbHealthChecks;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Warns about each Auto Scaling group that can terminate a host because it is out of its load balancers. */
@NullMarked
record ElbHealthWarning(AwsClients aws) {
    void check(List<String> instances) {
        try {
            AutoScalingReader reader = AutoScalingReader.of(aws);
            Set<String> groups = new HashSet<>();
            SingleAttempt.of(() -> reader.memberships(instances).stream()
                            .filter(membership ->
                                    !membership.state().contains("Standby") && groups.add(membership.group()))
                            .filter(membership -> reader.group(membership.group())
                                    .filter(group -> ElbHealthChecks.of(group) == ElbHealthChecks.ACTIVE)
                                    .isPresent())
                            .toList())
                    .forEach(membership -> Log.of(membership.instance())
                            .warn("its Auto Scaling group " + Printable.quote(membership.group())
                                    + " has ELB health checks, and can terminate it while it is out; standby or suspended health checks prevent that;"
                                    + " see docs/rollcall.md#groups-with-elb-health-checks"));
        } catch (RollcallException e) {
            Log.of(instances.getFirst())
                    .warn("cannot tell whether its Auto Scaling group has ELB health checks: " + e.problem());
        }
    }
}
