package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.health.MemberCondition.State;
import io.github.rollcall.process.Status.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Works out which failures a cluster would survive. Pure.
 *
 * @param members every member, or an empty list if the members are not known
 * @param zones the Availability Zone by member name, as far as it is known
 */
@NullMarked
public record QuorumOutlook(List<MemberCondition> members, Map<String, String> zones) {
    /** Whether the cluster would survive the loss of any one zone. */
    public sealed interface Spread {
        /** The voting members outside any one zone form a quorum. */
        record Safe() implements Spread {}

        /** The voting members outside this zone are too few for a quorum. */
        record Concentrated(String zone, long voters) implements Spread {}

        /** The zone of a voting member is not known. */
        record Unknown() implements Spread {}
    }

    /** Returns how many more members can fail, which is negative without a quorum, or empty if a member's state is unknown. */
    public OptionalInt failuresTolerated() {
        List<MemberCondition> voters = voters();
        if (voters.isEmpty() || voters.stream().anyMatch(voter -> voter.state() == State.UNKNOWN)) {
            return OptionalInt.empty();
        }
        return OptionalInt.of((int) serving() - quorum());
    }

    /** Returns how the voting members are spread over the zones, whatever their states are. */
    public Spread spread() {
        List<MemberCondition> voters = voters();
        Map<String, Long> byZone = voters.stream()
                .flatMap(voter -> zoneOf(voter).stream())
                .collect(Collectors.groupingBy(zone -> zone, TreeMap::new, Collectors.counting()));
        Optional<Map.Entry<String, Long>> largest = byZone.entrySet().stream().max(Map.Entry.comparingByValue());
        if (largest.isPresent() && voters.size() - largest.get().getValue() < quorum()) {
            return new Spread.Concentrated(largest.get().getKey(), largest.get().getValue());
        }
        boolean isComplete = !voters.isEmpty()
                && voters.stream().allMatch(voter -> zoneOf(voter).isPresent());
        return isComplete ? new Spread.Safe() : new Spread.Unknown();
    }

    /** Returns the conditions to warn about. */
    public List<Risk> risks() {
        List<Risk> risks = new ArrayList<>();
        int voters = voters().size();
        String count = serving() + " of " + voters + " voting members are serving";
        failuresTolerated().ifPresent(tolerated -> {
            if (tolerated < 0) {
                risks.add(new Risk(
                        Level.ERROR,
                        "this node sees no quorum: " + count,
                        "do not terminate an instance that has data; see " + Runbooks.RECOVERY));
            } else if (tolerated == 0) {
                risks.add(new Risk(
                        Level.WARNING,
                        "one more failure would lose the quorum: " + count,
                        serving() < voters
                                ? "repair the members that are not serving, or follow " + Runbooks.REPLACE_MEMBER
                                : "to run at least three members, follow " + Runbooks.RESIZE));
            }
        });
        // The zone of a single member adds nothing to the first warning.
        if (voters > 1 && spread() instanceof Spread.Concentrated zone) {
            risks.add(new Risk(
                    Level.WARNING,
                    "an outage of %s would lose the quorum: it has %s of %s voting members"
                            .formatted(zone.zone(), zone.voters(), voters),
                    "to add zones, follow " + Runbooks.RESIZE));
        }
        return risks;
    }

    private List<MemberCondition> voters() {
        return members.stream().filter(health -> !health.member().learner()).toList();
    }

    long serving() {
        return members.stream().filter(MemberCondition::isServing).count();
    }

    private Optional<String> zoneOf(MemberCondition health) {
        return Optional.ofNullable(zones.get(health.member().name()));
    }

    private int quorum() {
        return voters().size() / 2 + 1;
    }
}
