package io.github.rollcall.containers.internal.status;

import io.github.rollcall.containers.internal.status.ReplacementRule.Verdict;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Applies {@link ReplacementRule} to the replicas of a service, for deploy.sh. The load balancers of the new replicas count.
 * Before there is a new replica, those of the old replicas count.
 *
 * @param reason one line that says why the new replicas are not known to be in service
 */
@NullMarked
public record ReplacementReport(int exitCode, String reason) {
    /** Reads the load balancers. A replica is new unless its ID begins with one of the old IDs. */
    public static ReplacementReport read(MemberSource aws, List<ContainerTargets> replicas, List<String> oldIds) {
        if (replicas.isEmpty()) {
            throw RollcallException.withRemedy(ExitCode.CONFIG, "Docker lists no replica", "check DOCKER_HOST", null);
        }
        List<ContainerTargets> newReplicas = replicas.stream()
                .filter(replica ->
                        oldIds.stream().noneMatch(replica.publication().id()::startsWith))
                .toList();
        List<Verdict> verdicts = new ArrayList<>();
        Set<String> reasons = new LinkedHashSet<>();
        for (ContainerTargets replica : newReplicas) {
            reasons.addAll(replica.publication().problems());
            if (replica.publication().announcements().isEmpty()) {
                verdicts.add(Verdict.NOTHING_TO_KEEP);
            }
        }
        List<TargetReading> all = TargetReading.readAll(aws, replicas, ContainerTargets::ownAnnouncements);
        for (String balancer :
                all.stream().map(TargetReading::balancer).distinct().toList()) {
            List<TargetReading> ofOld = new ArrayList<>();
            List<TargetReading> ofNew = new ArrayList<>();
            all.stream()
                    .filter(target -> target.balancer().equals(balancer))
                    .forEach(target -> (newReplicas.contains(target.container()) ? ofNew : ofOld).add(target));
            if (ofNew.isEmpty() && isLeftOnPurpose(balancer, newReplicas)) {
                continue;
            }
            Verdict verdict = ReplacementRule.judge(readings(ofOld), readings(ofNew));
            verdicts.add(verdict);
            if (verdict != Verdict.READY) {
                reasons.add(describe((ofNew.isEmpty() ? ofOld : ofNew).get(0)));
            }
        }
        return new ReplacementReport(
                ReplacementRule.combine(verdicts).exitCode, Printable.escape(String.join("; ", reasons)));
    }

    /** A release can also lose its member by mistake, for example if its label names a port that is no longer published. */
    private static boolean isLeftOnPurpose(String balancer, List<ContainerTargets> newReplicas) {
        return newReplicas.stream()
                .anyMatch(replica -> replica.publication().problems().isEmpty() || !replica.mentions(balancer));
    }

    private static List<MemberReading> readings(List<TargetReading> targets) {
        return targets.stream().map(TargetReading::reading).toList();
    }

    private static String describe(TargetReading target) {
        if (target.reading() instanceof MemberReading.Unknown) {
            return target.balancer() + ": " + target.description();
        }
        return target.balancer() + ": " + target.container().name() + " at " + target.member() + " is "
                + target.health() + (target.description().isEmpty() ? "" : " (" + target.description() + ")");
    }
}
