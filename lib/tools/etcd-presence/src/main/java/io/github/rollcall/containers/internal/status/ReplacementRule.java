package io.github.rollcall.containers.internal.status;

import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.membership.internal.MemberReading;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides whether a deployment may remove its old replicas. It is a pure function. */
@NullMarked
final class ReplacementRule {
    /** A later verdict overrides an earlier one. Released copies of deploy.sh depend on the exit codes. */
    enum Verdict {
        /** A new replica is in service, so the old replicas may go. */
        READY(0),
        /** No old replica is in service either. They may go, because the deployment may be the repair. */
        NOTHING_TO_KEEP(10),
        /** The credentials are missing, are denied, or belong to an account without this load balancer. */
        NO_ACCESS(11),
        /** AWS is unreachable. Only the caller knows whether that is normal on this host. */
        NO_ROUTE(12),
        /** AWS fails to report the health, so the old replicas must stay. */
        AWS_FAILS(13),
        /** Only old replicas are in service, so they must stay. */
        KEEP(14),
        /** The old replicas must stay for one load balancer, and this host may never be able to read another one. */
        KEEP_PARTLY_READ(15),
        /** The release would lose traffic through a mistake in its labels, so waiting cannot help. */
        MISTAKE(14);

        final int exitCode;

        Verdict(int exitCode) {
            this.exitCode = exitCode;
        }
    }

    private ReplacementRule() {}

    /** Returns the verdict for one load balancer. */
    static Verdict judge(List<MemberReading> oldReplicas, List<MemberReading> newReplicas) {
        if (newReplicas.stream().anyMatch(ReplacementRule::isInService)) {
            return Verdict.READY;
        }
        Verdict verdict = Stream.concat(oldReplicas.stream(), newReplicas.stream())
                .map(ReplacementRule::withoutReplacement)
                .max(Comparator.naturalOrder())
                .orElse(Verdict.NOTHING_TO_KEEP);
        // The deployer's policy may not cover a load balancer that this release adds.
        return verdict == Verdict.NO_ACCESS && oldReplicas.isEmpty() ? Verdict.NOTHING_TO_KEEP : verdict;
    }

    /**
     * Returns the verdict for a load balancer in which only old replicas are announced.
     *
     * @param left the old replicas in all such load balancers
     */
    static Verdict judgeLeaving(String balancer, List<TargetReading> left, LabelChange change) {
        List<TargetReading> old =
                left.stream().filter(one -> one.balancer().equals(balancer)).toList();
        Verdict withoutNew = judge(old.stream().map(TargetReading::reading).toList(), List.of());
        boolean isReplaced = change.replaces(old.get(0), left);
        if (!isReplaced && !change.ignored().isEmpty()) {
            return withoutNew == Verdict.NOTHING_TO_KEEP ? withoutNew : Verdict.MISTAKE;
        }
        boolean isMistyped = !isReplaced && change.added().stream().anyMatch(one -> isMissingEverywhere(one, old));
        if (isMistyped || awaitsRegistration(change.added(), old)) {
            return switch (withoutNew) {
                case KEEP -> isMistyped ? Verdict.MISTAKE : Verdict.KEEP;
                // If the old load balancer cannot be found either, both may be in another account.
                case NO_ACCESS -> Verdict.NOTHING_TO_KEEP;
                default -> withoutNew;
            };
        }
        if (!isLeftOnPurpose(balancer, change.newReplicas())) {
            return withoutNew;
        }
        if (change.added().stream().noneMatch(TargetReading::isDenied)) {
            return change.added().stream().anyMatch(TargetReading::isMissing) ? Verdict.NOTHING_TO_KEEP : Verdict.READY;
        }
        // A deployer needs no permission for a load balancer whose member is the whole host.
        boolean needsAccess = old.stream().anyMatch(TargetReading::isOwn);
        return needsAccess && withoutNew == Verdict.NO_ACCESS ? withoutNew : Verdict.NOTHING_TO_KEEP;
    }

    /** The ID of a hosted zone is global, so a zone of another account is denied instead of missing. */
    private static boolean isMissingEverywhere(TargetReading added, List<TargetReading> old) {
        return added.isMissing() && (added.isRecord() || mustShareAccount(added, old));
    }

    /** Any account can register an address, but only the instance's own account can register its ID. */
    private static boolean mustShareAccount(TargetReading added, List<TargetReading> old) {
        return added.isInstance() && old.stream().anyMatch(TargetReading::isInstance);
    }

    /**
     * Returns the verdict for old replicas that have a fixed port and no label. They may be registered by hand in any load balancer.
     * Any valid target may already have all traffic, so a rollback is unsafe. Even a missing target can exist in another account.
     */
    static Verdict judgeFirstLabel(LabelChange change) {
        if (!change.ignored().isEmpty() && change.added().isEmpty()) {
            return Verdict.MISTAKE;
        }
        return awaitsRegistration(change.added(), List.of()) ? Verdict.KEEP : Verdict.READY;
    }

    /** A label can still name the load balancer without yielding a member, for example if the host's address is unknown. */
    private static boolean isLeftOnPurpose(String balancer, List<ContainerTargets> newReplicas) {
        return newReplicas.stream()
                .anyMatch(replica -> replica.publication().problems().isEmpty() || !replica.mentions(balancer));
    }

    private static boolean awaitsRegistration(List<TargetReading> added, List<TargetReading> old) {
        return !added.isEmpty() && added.stream().allMatch(target -> target.isOwn() && isPending(target, old));
    }

    private static boolean isPending(TargetReading added, List<TargetReading> old) {
        if (!(added.reading() instanceof MemberReading.Known known)) {
            return false;
        }
        return switch (known.health().state()) {
            case INITIAL, DRAINING -> true;
            // Another account can have a target group of the same name.
            case ABSENT -> mustShareAccount(added, old);
            // A deliberate move can end with an unhealthy or unused member.
            default -> false;
        };
    }

    /** Returns the verdict for a service, from those of its load balancers. */
    static Verdict combine(Collection<Verdict> verdicts) {
        Verdict worst = verdicts.stream().max(Comparator.naturalOrder()).orElse(Verdict.READY);
        boolean mustStay = worst == Verdict.KEEP || worst == Verdict.AWS_FAILS;
        boolean isAnyUnread = verdicts.contains(Verdict.NO_ACCESS) || verdicts.contains(Verdict.NO_ROUTE);
        return mustStay && isAnyUnread ? Verdict.KEEP_PARTLY_READ : worst;
    }

    private static Verdict withoutReplacement(MemberReading reading) {
        if (reading instanceof MemberReading.Unknown unknown) {
            if (unknown.isServerFailure()) {
                return Verdict.AWS_FAILS;
            }
            return unknown.failure().isTransient() ? Verdict.NO_ROUTE : Verdict.NO_ACCESS;
        }
        if (reading instanceof MemberReading.Known known && known.health().isTemporarilyUnknown()) {
            return Verdict.AWS_FAILS;
        }
        return isInService(reading) ? Verdict.KEEP : Verdict.NOTHING_TO_KEEP;
    }

    private static boolean isInService(MemberReading reading) {
        return reading instanceof MemberReading.Known known
                && TrafficRule.judge(new TrafficRule.Reading.Listed(known.health()), Set.of())
                        == TrafficState.IN_SERVICE;
    }
}
