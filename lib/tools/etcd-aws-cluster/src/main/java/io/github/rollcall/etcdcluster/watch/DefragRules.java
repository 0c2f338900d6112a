package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdMaintenance.Report;
import io.github.rollcall.etcd.internal.Runbooks;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Decides which member to defragment next. */
@NullMarked
final class DefragRules {
    /** In older patch releases, defragmenting while a snapshot from the leader is applied can corrupt the database. */
    private static final Map<Integer, Integer> FIRST_SAFE_PATCH = Map.of(4, 38, 5, 23, 6, 5);

    private static final int FIRST_SAFE_MINOR = 7;
    private static final Pattern VERSION = Pattern.compile("3\\.(\\d{1,4})\\.(\\d{1,4})");

    /** In a smaller cluster, the other members have no quorum while one is blocked. */
    private static final int MIN_MEMBERS = 3;

    /** The decision. */
    sealed interface Plan {}

    /** No member has enough unused space. */
    record NotNeeded() implements Plan {}

    /** A member has enough unused space, but defragmenting it is not safe. */
    record Withheld(String reason) implements Plan {}

    /** This follower is defragmented. */
    record Defragment(Report member) implements Plan {}

    /** Only the leader is left. It hands over first, because a blocked leader delays the whole cluster. */
    record MoveLeader(Report leader, Report successor) implements Plan {}

    private DefragRules() {}

    /**
     * Plans one step.
     *
     * @param healthy the reports of the voting members that have just confirmed a read
     * @param members the number of members, including learners and members that have not started
     * @param alarms the cluster's active alarms
     * @param threshold the least number of bytes that defragmentation must free
     */
    static Plan plan(List<Report> healthy, int members, Set<String> alarms, long threshold) {
        List<Report> fragmented = healthy.stream()
                .filter(member -> unused(member) >= Math.max(threshold, member.sizeInUse()))
                .sorted(Comparator.comparing(DefragRules::isLeader).thenComparingLong(member -> -unused(member)))
                .toList();
        if (fragmented.isEmpty()) {
            return new NotNeeded();
        }
        Optional<String> obstacle = obstacle(healthy, members, alarms);
        if (obstacle.isPresent()) {
            return new Withheld(obstacle.get());
        }
        Report next = fragmented.get(0);
        return isLeader(next)
                ? new MoveLeader(
                        next,
                        healthy.stream()
                                .filter(member -> !isLeader(member))
                                .findFirst()
                                .orElseThrow())
                : new Defragment(next);
    }

    static boolean isSafe(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            return false;
        }
        int minor = Integer.parseInt(parts.group(1));
        return minor >= FIRST_SAFE_MINOR
                || Integer.parseInt(parts.group(2)) >= FIRST_SAFE_PATCH.getOrDefault(minor, Integer.MAX_VALUE);
    }

    private static Optional<String> obstacle(List<Report> healthy, int members, Set<String> alarms) {
        for (Report member : healthy) {
            if (!isSafe(member.version())) {
                return Optional.of("defragmentation can corrupt data in etcd " + member.version()
                        + "; upgrade to at least 3.4.38, 3.5.23 or 3.6.5, as in " + Runbooks.UPGRADE);
            }
        }
        if (members < MIN_MEMBERS) {
            return Optional.of("a cluster with fewer than " + MIN_MEMBERS + " members would stop serving");
        }
        if (healthy.size() < members) {
            return Optional.of("only " + healthy.size() + " of " + members + " members are healthy and voting");
        }
        if (healthy.stream().map(Report::leaderId).distinct().count() > 1) {
            return Optional.of("the members do not agree on a leader");
        }
        return alarms.stream()
                .filter(alarm -> !alarm.equals("NOSPACE"))
                .findFirst()
                .map(alarm -> "the alarm " + alarm + " is active");
    }

    private static long unused(Report member) {
        return member.size() - member.sizeInUse();
    }

    private static boolean isLeader(Report member) {
        return member.memberId() == member.leaderId();
    }
}
