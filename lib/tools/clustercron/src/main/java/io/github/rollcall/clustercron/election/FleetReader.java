package io.github.rollcall.clustercron.election;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the health of a fleet's members. {@code asg self} and the name of a target group need a lookup first. After a transient
 * failure, the next attempt uses the same lookup, so that a throttled fleet does not double its calls. Thread-safe.
 */
@NullMarked
public final class FleetReader {
    /** The request for the health, which a lookup has prepared with these clients. */
    private record Prepared(AwsClients aws, Supplier<List<MemberHealth>> request) {}

    private final Fleet fleet;
    private @Nullable Prepared failed;

    public FleetReader(Fleet fleet) {
        this.fleet = fleet;
    }

    public Fleet fleet() {
        return fleet;
    }

    /**
     * Returns the members.
     *
     * @param self is called only for {@code asg self}
     * @throws RollcallException if a request fails
     */
    public synchronized List<MemberHealth> health(AwsClients aws, Supplier<InstanceIdentity> self) {
        Prepared prepared = failed != null && failed.aws() == aws ? failed : new Prepared(aws, lookUp(aws, self));
        failed = null;
        try {
            return prepared.request().get();
        } catch (RollcallException e) {
            failed = e.isTransient() ? prepared : null;
            throw e;
        }
    }

    private Supplier<List<MemberHealth>> lookUp(AwsClients aws, Supplier<InstanceIdentity> self) {
        if (fleet.kind() == Fleet.Kind.asg) {
            String group = fleet.isOwnGroup()
                    ? AutoScalingMembers.groupOf(aws, self.get().id())
                    : fleet.name();
            return () -> AutoScalingMembers.of(aws, group);
        }
        if (fleet.kind() == Fleet.Kind.elb) {
            return () -> ClassicLoadBalancer.named(aws, fleet.name()).health();
        }
        return TargetGroupClient.healthRequest(aws, TargetGroupClient.Ref.parse(fleet.name()));
    }
}
