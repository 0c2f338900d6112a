package io.github.rollcall.containers.internal.status;

import io.github.rollcall.containers.internal.rules.AnnounceLabels;
import io.github.rollcall.containers.internal.status.ReplacementRule.Verdict;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Reads what {@link ReplacementRule} needs to know about the replicas of a service, and applies that rule for deploy.sh.
 *
 * @param reason one line that says why the new replicas are not known to be in service
 */
@NullMarked
public record ReplacementReport(int exitCode, String reason) {
    /** deploy.sh does not wait if it finds this text. A new exit code would make its released copies remove the old replicas. */
    private static final String MISTAKE = "the release has a mistake: ";

    private record Finding(Verdict verdict, List<String> reasons) {
        static Finding of(Verdict verdict, LabelChange change) {
            return new Finding(
                    verdict,
                    verdict == Verdict.MISTAKE
                            ? change.mistakes()
                            : change.added().stream()
                                    .map(TargetReading::summary)
                                    .toList());
        }
    }

    /**
     * Reads the load balancers. A replica is new unless its ID begins with one of the old IDs.
     *
     * @param fixedPorts returns the fixed host ports of the container with this ID
     */
    public static ReplacementReport read(
            MemberSource aws,
            List<ContainerTargets> replicas,
            List<String> oldIds,
            Function<String, Set<Integer>> fixedPorts) {
        if (replicas.isEmpty()) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "Docker lists no running replica",
                    "check docker compose ps and DOCKER_HOST",
                    null);
        }
        List<ContainerTargets> oldReplicas = select(
                replicas, one -> oldIds.stream().anyMatch(one.publication().id()::startsWith));
        List<ContainerTargets> newReplicas = select(replicas, one -> !oldReplicas.contains(one));
        List<ContainerTargets> unlabelled = select(
                oldReplicas,
                one -> !AnnounceLabels.asksForTarget(
                        one.publication().container().listed()));
        List<Integer> manualPorts = unlabelled.stream()
                .flatMap(one -> fixedPorts.apply(one.publication().id()).stream())
                .toList();
        Predicate<String> isLeft =
                balancer -> !newReplicas.isEmpty() && newReplicas.stream().noneMatch(one -> one.announces(balancer));

        // A member that is the whole host outlives the replicas, so it matters only if the release changes its targets.
        boolean isMoving = !manualPorts.isEmpty()
                || oldReplicas.stream()
                        .flatMap(one -> one.publication().announcements().stream())
                        .anyMatch(one -> isLeft.test(one.balancerName()));
        List<TargetReading> all = TargetReading.readAll(
                aws, replicas, one -> isMoving ? one.publication().announcements() : one.ownAnnouncements());
        List<TargetReading> allOfNew = all.stream()
                .filter(one -> newReplicas.contains(one.container()))
                .map(one -> one.withExistenceChecked(aws))
                .toList();

        List<Finding> findings = new ArrayList<>();
        if (newReplicas.stream()
                .anyMatch(one -> one.publication().announcements().isEmpty())) {
            findings.add(new Finding(Verdict.NOTHING_TO_KEEP, List.of()));
        }
        for (String balancer :
                all.stream().map(TargetReading::balancer).distinct().toList()) {
            List<TargetReading> ofOld =
                    select(all, one -> one.balancer().equals(balancer) && oldReplicas.contains(one.container()));
            List<TargetReading> ofNew = select(allOfNew, one -> one.balancer().equals(balancer));
            if (isLeft.test(balancer)) {
                LabelChange change =
                        LabelChange.between(select(oldReplicas, one -> one.announces(balancer)), newReplicas, allOfNew);
                List<TargetReading> left = select(all, one -> isLeft.test(one.balancer()));
                findings.add(Finding.of(ReplacementRule.judgeLeaving(balancer, left, change), change));
                continue;
            }
            TargetReading sample = (ofNew.isEmpty() ? ofOld : ofNew).get(0);
            if (sample.isOwn()) {
                List<MemberReading> old = new ArrayList<>(readings(select(ofOld, TargetReading::isOwn)));
                old.addAll(readPorts(aws, sample, manualPorts));
                findings.add(new Finding(ReplacementRule.judge(old, readings(ofNew)), List.of(sample.summary())));
            }
        }
        if (!manualPorts.isEmpty()) {
            LabelChange change = LabelChange.between(unlabelled, newReplicas, allOfNew);
            findings.add(Finding.of(ReplacementRule.judgeFirstLabel(change), change));
        }
        return summarize(findings, newReplicas);
    }

    /** Reads these ports of a replica's host in the replica's target group, where they may be registered by hand. */
    private static List<MemberReading> readPorts(MemberSource aws, TargetReading replica, List<Integer> ports) {
        if (ports.isEmpty()
                || replica.announcement().isShared()
                || replica.reading() instanceof MemberReading.Unknown) {
            return List.of();
        }
        List<Member> members = ports.stream()
                .map(port -> new Member(replica.member().id(), port))
                .toList();
        return MemberReading.of(aws, replica.announcement().member().balancer(), members);
    }

    private static ReplacementReport summarize(List<Finding> findings, List<ContainerTargets> newReplicas) {
        Verdict verdict =
                ReplacementRule.combine(findings.stream().map(Finding::verdict).toList());
        boolean isMistake = verdict == Verdict.MISTAKE;
        Set<String> reasons = new LinkedHashSet<>();
        if (!isMistake) {
            newReplicas.forEach(replica -> reasons.addAll(replica.publication().problems()));
        }
        select(findings, one -> isMistake ? one.verdict() == verdict : one.verdict() != Verdict.READY)
                .forEach(one -> reasons.addAll(one.reasons()));
        return new ReplacementReport(
                verdict.exitCode, (isMistake ? MISTAKE : "") + Printable.escape(String.join("; ", reasons)));
    }

    private static <T> List<T> select(List<T> all, Predicate<T> condition) {
        return all.stream().filter(condition).toList();
    }

    private static List<MemberReading> readings(List<TargetReading> targets) {
        return targets.stream().map(TargetReading::reading).toList();
    }
}
