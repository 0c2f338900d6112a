package io.github.rollcall.containers.internal.status;

import io.github.rollcall.membership.internal.MemberReading;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The targets that a release asks for and that some old replicas lack. A label that was always wrong is not part of the change.
 *
 * @param ignored one sentence for each added label or target that yields no member
 * @param added the new replicas in each added load balancer
 */
@NullMarked
record LabelChange(List<ContainerTargets> newReplicas, List<String> ignored, List<TargetReading> added) {
    static LabelChange between(
            List<ContainerTargets> oldReplicas, List<ContainerTargets> newReplicas, List<TargetReading> ofNew) {
        Map<String, String> ignored = new TreeMap<>();
        newReplicas.forEach(replica -> ignored.putAll(replica.ignoredTargets()));
        // The old replicas can include those of an interrupted deployment, which have the same mistake.
        ignored.keySet().removeIf(target -> oldReplicas.stream()
                .allMatch(old -> old.ignoredTargets().containsKey(target)));
        List<TargetReading> added = ofNew.stream()
                .filter(target -> !oldReplicas.stream().allMatch(old -> old.announces(target.balancer())))
                .toList();
        return new LabelChange(newReplicas, List.copyOf(ignored.values()), added);
    }

    /**
     * Returns true if the release adds an existing target for each target that it leaves. Only targets of the old target's kind
     * count, because a domain name does not replace a load balancer.
     */
    boolean replaces(TargetReading old, List<TargetReading> left) {
        Predicate<TargetReading> isSameKind = one -> one.isRecord() == old.isRecord();
        long existing = countBalancers(
                added.stream().filter(isSameKind).filter(one -> one.reading() instanceof MemberReading.Known));
        return existing > 0
                && existing >= countBalancers(left.stream().filter(isSameKind).filter(one -> !one.isMissing()));
    }

    private static long countBalancers(Stream<TargetReading> targets) {
        return targets.map(TargetReading::balancer).distinct().count();
    }

    /** Returns one sentence for each added target that is ignored or does not exist. */
    List<String> mistakes() {
        return Stream.concat(
                        ignored.stream(),
                        added.stream().filter(TargetReading::isMissing).map(TargetReading::summary))
                .toList();
    }
}
