package io.github.rollcall.lbmanager.check;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.TargetCheck;
import io.github.rollcall.loadbalancer.internal.TargetChecks;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The checks of one load balancer that the daemon and {@code announce} share. */
@NullMarked
final class BalancerChecks {
    private BalancerChecks() {}

    /**
     * Reads a load balancer as lbmanager does.
     *
     * @return the members, or {@link Observation.Missing}
     * @throws RollcallException if it cannot be read or must not be changed. A denial names the action.
     */
    static Observation read(LoadBalancerApi api, LoadBalancerId id) {
        Permission listing = switch (id.kind()) {
            case ELB -> Permission.of("elasticloadbalancing:DescribeLoadBalancers");
            case ALB -> Permission.of("elasticloadbalancing:DescribeTargetGroups");
            case ROUTE53 -> Route53Checks.onZone("route53:ListResourceRecordSets", id);
        };
        Observation observation = listing.call(() -> Observation.read(api, id));
        if (observation instanceof Observation.Failed failed) {
            // Only a target group has a second request, whose denial becomes part of the result.
            return Permission.of("elasticloadbalancing:DescribeTargetHealth").call(() -> {
                Observation again = AwsErrors.isThrottling(failed.cause()) ? Observation.read(api, id) : failed;
                if (again instanceof Observation.Failed still) {
                    throw still.cause();
                }
                return again;
            });
        }
        return observation;
    }

    static Finding missing(LoadBalancerId id) {
        return Finding.failed(
                ExitCode.CONFIG, id + " does not exist in AWS", "check the region and the name or zone ID in the key");
    }

    /** Adds the rows that find a classic load balancer or a target group, and that test whether it takes such members. */
    static TargetCheck target(Checklist list, TargetChecks targets, LoadBalancerId id, Set<Member> members) {
        Optional<String> region = Optional.of(id.region());
        if (id.kind() == LoadBalancerId.Kind.ELB) {
            return targets.classic(id.toString(), region, id.name());
        }
        TargetCheck group = targets.targetGroup(id.toString(), region, new TargetGroupClient.Ref(id.name(), null));
        list.add(id + " target type", group.client(), client -> targetType(client, members));
        return group;
    }

    private static Finding targetType(LoadBalancer group, Set<Member> members) {
        String expected = form(group.member(new InstanceIdentity("i-0", "10.0.0.1", "", "fd00::1")));
        List<Member> others = members.stream()
                .filter(member -> !form(member).equals(expected))
                .toList();
        return others.isEmpty()
                ? Finding.ok("the group takes " + expected + ", and no key names anything else")
                : Finding.failed(
                        ExitCode.CONFIG,
                        "the group takes only " + expected + ", so AWS would refuse " + MemberNames.of(others),
                        "the keys must have " + expected + "; " + ManagerRemedies.KEYS);
    }

    private static String form(Member member) {
        if (member.id().startsWith("i-")) {
            return "instance IDs";
        }
        return member.id().contains(":") ? "IPv6 addresses" : "IPv4 addresses";
    }

    /** Reports the metadata service for a command line that can do without it. */
    static Finding optionalMetadata(InstanceMetadataClient metadata) {
        try {
            return Finding.ok(metadata.endpoint() + " identifies this instance as "
                    + metadata.identity().id());
        } catch (RollcallException e) {
            return Finding.notChecked(e.problem() + "; this command line needs it only for an instance role");
        }
    }
}
