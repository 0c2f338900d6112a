package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The service that one command deploys or checks. Each method reads Docker and AWS again. */
@NullMarked
public record Service(ServiceHost host, MemberSource aws, DeployRequest request, StepWait waiting) {
    /** The linger learns the kinds of the targets from the deployment's own reads. */
    public Service {
        aws = request.linger().learningFrom(aws);
    }

    Log log() {
        return waiting.log();
    }

    List<Replica> select(Predicate<Replica> which) {
        return host.replicas().stream().filter(which).toList();
    }

    HandoverRule observe(Predicate<Replica> isGoing, Predicate<Replica> isStaying) {
        List<Replica> all = host.replicas();
        return observe(
                all.stream().filter(isGoing).toList(),
                all.stream().filter(isStaying).toList());
    }

    /** Reads only AWS. */
    HandoverRule observe(List<Replica> going, List<Replica> staying) {
        Stream<Announcement> members = HandoverRule.membersToRead(going, staying)
                .filter(member -> !request.unverified().contains(member.balancerName()));
        return new HandoverRule(going, staying, MemberStates.read(aws, members));
    }

    LingerRule lingerFor(List<Announcement> departing) {
        return new LingerRule(aws, request, departing);
    }

    /** Returns true if at least one target of these replicas is read in AWS. */
    boolean isVerified(List<Replica> replicas) {
        return !request.unverified().containsAll(Replica.targets(replicas));
    }

    void restoreNames(Predicate<Replica> which) {
        select(which.and(Replica::isRenamed)).forEach(one -> host.rename(one, DrainingName.original(one.name())));
    }

    /** Even with {@code --no-recreate}, Compose stops every container of a network that has changed. */
    void requireThatNothingStops(int replicas) {
        List<String> stopped = host.wouldStop(replicas);
        if (!stopped.isEmpty()) {
            throw DeploymentPlan.refused(
                    "Compose would stop " + String.join(", ", stopped) + ", probably to recreate a changed network",
                    "check --file and --env-file, or add a new network instead of changing the old one");
        }
    }

    /** Runs a step whose failure must not hide the result of the deployment. */
    void attempt(String what, Runnable step) {
        try {
            step.run();
        } catch (RollcallException e) {
            log().warn("cannot " + what + ": " + e.getMessage());
        }
    }
}
