package io.github.rollcall.clustercron.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Remedies;
import io.github.rollcall.clustercron.election.AutoScalingMembers;
import io.github.rollcall.clustercron.election.Election;
import io.github.rollcall.clustercron.election.Fleet;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.lifecycle.internal.NoticePaths;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.TargetCheck;
import io.github.rollcall.loadbalancer.internal.TargetChecks;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks that the election can read the fleet, and that this node belongs to it. */
@NullMarked
public final class FleetChecks {
    private FleetChecks() {}

    /**
     * Adds the rows.
     *
     * @param spread the value of {@code --spread}
     */
    public static void add(
            Checklist list,
            Fact<AwsClients> aws,
            Fact<InstanceIdentity> self,
            IdentityOptions identity,
            Fleet fleet,
            @Nullable String spread) {
        Fact<List<MemberHealth>> members = switch (fleet.kind()) {
            case asg -> ofGroup(list, aws, self, fleet);
            case elb ->
                new TargetChecks(list, aws)
                        .classic(fleet.toString(), Optional.empty(), fleet.name())
                        .members();
            case alb, nlb ->
                new TargetChecks(list, aws)
                        .targetGroup(fleet.toString(), Optional.empty(), TargetGroupClient.Ref.parse(fleet.name()))
                        .members();
        };
        list.add(
                "membership",
                members.and(self, Map::entry),
                known -> membership(
                        fleet, known.getValue(), Election.of(known.getKey(), known.getValue(), spread), identity));
    }

    private static Fact<List<MemberHealth>> ofGroup(
            Checklist list, Fact<AwsClients> aws, Fact<InstanceIdentity> self, Fleet fleet) {
        Fact<String> name = !fleet.isOwnGroup()
                ? Fact.of(fleet.name())
                : list.find(
                        fleet.toString(),
                        aws.and(self, Map::entry),
                        known -> Permission.of("autoscaling:DescribeAutoScalingInstances")
                                .call(() -> Remedies.orElse(
                                        "check the region, or name the group instead of self",
                                        () -> AutoScalingMembers.groupOf(
                                                known.getKey(), known.getValue().id()))),
                        group -> Finding.ok("this instance is in the group " + group));
        return list.find(
                fleet + " health",
                aws.and(name, Map::entry),
                known -> Permission.of("autoscaling:DescribeAutoScalingGroups")
                        .call(() -> AutoScalingMembers.of(known.getKey(), known.getValue())),
                TargetCheck::countInService);
    }

    private static Finding membership(Fleet fleet, InstanceIdentity self, Election election, IdentityOptions identity) {
        if (election.self() == null) {
            Optional<String> state = stateOutOfService(identity);
            if (state.isPresent()) {
                return Finding.notChecked(
                        self.id() + " is in the state " + Printable.quote(state.get()) + ", so it is not a member of "
                                + fleet + " now",
                        "repeat the check when the instance is in service");
            }
            return Finding.failed(
                    ExitCode.CONFIG,
                    self.id() + " is not a member of " + fleet + ", so it never runs the job",
                    "check the name, and why this instance is not a member");
        }
        if (!election.isEligible()) {
            return Finding.warning(
                    election.self() + " is a member, but is not in service; " + election.summary(),
                    "use --explain to see its state");
        }
        return Finding.ok(election.self() + " is in service; " + election.summary());
    }

    /** Returns the state of an instance in a warm pool or on standby. Such an instance joins its fleet later. */
    private static Optional<String> stateOutOfService(IdentityOptions identity) {
        return identity.isInstanceIdGiven()
                ? Optional.empty()
                : identity.metadata()
                        .readWithRetries(NoticePaths.of(Reason.SCALE_IN))
                        .filter(state -> state.startsWith("Warmed:") || state.equals("Standby"));
    }
}
