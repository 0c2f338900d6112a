package io.github.rollcall.command.names;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.balancer.ListedBalancer;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.EditDistance;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Resolves the name of a fleet on the command line. It accepts the library's names, and the bare name of a load balancer. */
@NullMarked
public final class FleetNames {
    private static final int MOST_CANDIDATES = 10;
    private static final Pattern BALANCER_ARN =
            Pattern.compile("arn:[^:]+:elasticloadbalancing:[^:]*:[^:]*:loadbalancer/(app|net|gwy)/.+");

    private FleetNames() {}

    /**
     * Returns {@code elb/NAME}, {@code tg/NAME[:PORT]}, {@code tg/ARN[:PORT]} or {@code asg/NAME}. Only a bare name is known to exist.
     *
     * @throws RollcallException with exit code 78 if a bare name is unknown or ambiguous, or if the name is that of a load balancer
     *     with target groups, and with 64 if the name is malformed
     */
    public static String resolve(String typed, AwsClients aws) {
        Supplier<List<ListedBalancer>> classic = () -> ListedBalancer.classic(aws);
        Supplier<List<ListedBalancer>> groups = () -> ListedBalancer.targetGroups(aws);
        return switch (match(typed, aws::region, classic, groups)) {
            case FleetMatch.Fleet(String name) -> name;
            case FleetMatch.TargetGroups(List<String> names) -> throw notOneFleet(typed.strip(), names);
            case FleetMatch.Unknown(String name) ->
                throw unknown(name, aws.region(), names(Stream.concat(classic.get().stream(), groups.get().stream())));
            case FleetMatch.Malformed(RollcallException failure) -> throw failure;
        };
    }

    /**
     * Compares a name with the load balancers and target groups of a region.
     *
     * @throws RollcallException with exit code 78 if the name is ambiguous, or has a port although it is no target group
     */
    public static FleetMatch match(String typed, String region, List<ListedBalancer> listed) {
        return match(typed, () -> region, List::of, () -> listed);
    }

    private static FleetMatch match(
            String typed,
            Supplier<String> region,
            Supplier<List<ListedBalancer>> classic,
            Supplier<List<ListedBalancer>> groups) {
        String text = typed.strip();
        if (BALANCER_ARN.matcher(text).matches()) {
            return targetGroupsOf(text, groups.get()).orElseGet(() -> new FleetMatch.Unknown(text));
        }
        String name;
        try {
            name = BalancerName.ofFleet(text, region);
        } catch (RollcallException e) {
            return new FleetMatch.Malformed(e);
        }
        if (text.matches("(?i)[an]lb\\s*/.*")) {
            List<ListedBalancer> listed = groups.get();
            return has(listed, name)
                    ? new FleetMatch.Fleet(name)
                    : targetGroupsOf(name.substring("tg/".length()), listed)
                            .orElseGet(() -> new FleetMatch.Fleet(name));
        }
        if (BalancerName.isBalancer(name) || name.matches("asg/.*\\S.*")) {
            return new FleetMatch.Fleet(name);
        }
        if (!name.matches("[^/:\\s]+(:\\d+)?")) {
            return new FleetMatch.Malformed(new RollcallException(
                    ExitCode.USAGE,
                    Printable.quote(typed) + " is not a fleet: expected NAME, elb/NAME, tg/NAME[:PORT] or asg/NAME"));
        }
        return matchBareName(
                name,
                Stream.concat(classic.get().stream(), groups.get().stream()).toList());
    }

    private static FleetMatch matchBareName(String name, List<ListedBalancer> listed) {
        List<String> matches = Stream.of("elb/" + name, "tg/" + name)
                .filter(full -> has(listed, full))
                .toList();
        if (matches.size() > 1) {
            throw new RollcallException(
                    ExitCode.CONFIG, Printable.quote(name) + " is ambiguous: write " + String.join(" or ", matches));
        }
        return matches.isEmpty()
                ? targetGroupsOf(name, listed).orElseGet(() -> new FleetMatch.Unknown(name))
                : new FleetMatch.Fleet(matches.getFirst());
    }

    /** Only a target group can have a port. */
    private static boolean has(List<ListedBalancer> listed, String fleet) {
        String name = fleet.replaceFirst("^(tg/.*):\\d+$", "$1");
        return listed.stream().anyMatch(one -> one.name().equals(name));
    }

    /** A listener's port is refused, because the listeners are not read. */
    private static Optional<FleetMatch> targetGroupsOf(String balancer, List<ListedBalancer> listed) {
        String nameOrArn = balancer.replaceFirst(":\\d+$", "");
        List<String> names = names(listed.stream().filter(one -> one.isUsedBy(nameOrArn)));
        if (!names.isEmpty() && !nameOrArn.equals(balancer)) {
            throw notOneFleet(nameOrArn, names);
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(new FleetMatch.TargetGroups(names));
    }

    private static List<String> names(Stream<ListedBalancer> listed) {
        return listed.map(ListedBalancer::name).sorted().toList();
    }

    private static RollcallException notOneFleet(String name, List<String> targetGroups) {
        return new RollcallException(
                ExitCode.CONFIG,
                Printable.quote(name) + " is a load balancer; name one of its target groups: "
                        + Printable.escape(String.join(", ", targetGroups)));
    }

    /** Returns the failure for a fleet that does not exist. It lists the candidates, the most similar first. */
    public static RollcallException unknown(String name, String region, List<String> candidates) {
        return unknown(
                name.startsWith("asg/") ? "Auto Scaling group" : "load balancer or target group",
                name,
                region,
                candidates);
    }

    /** Does the same for a name that could be of another kind, such as {@code load balancer or host}. */
    public static RollcallException unknown(String kind, String name, String region, List<String> candidates) {
        String listed = candidates.stream()
                .sorted(Comparator.comparingInt((String other) -> EditDistance.between(name, other))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(MOST_CANDIDATES)
                .map(Printable::escape)
                .collect(Collectors.joining(", "));
        String more =
                candidates.size() > MOST_CANDIDATES ? " and " + (candidates.size() - MOST_CANDIDATES) + " more" : "";
        return new RollcallException(
                ExitCode.CONFIG,
                "there is no " + kind + " "
                        + Printable.quote(name) + " in " + region + "; "
                        + (candidates.isEmpty()
                                ? "check the region and the profile"
                                : "the region has " + listed + more));
    }
}
