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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Resolves the name of a fleet on the command line. It accepts the library's names, and the bare name of a load balancer. */
@NullMarked
public final class FleetNames {
    private static final int MOST_CANDIDATES = 10;

    private FleetNames() {}

    /**
     * Returns {@code elb/NAME}, {@code tg/NAME[:PORT]}, {@code tg/ARN[:PORT]} or {@code asg/NAME}. It makes requests only for a bare
     * name, so any other fleet may not exist.
     *
     * @throws RollcallException with exit code 78 if a bare name is unknown or ambiguous, and with 64 if the name is malformed
     */
    public static String resolve(String typed, AwsClients aws) {
        return resolve(
                typed,
                aws::region,
                () -> Stream.concat(ListedBalancer.classic(aws).stream(), ListedBalancer.targetGroups(aws).stream())
                        .map(ListedBalancer::name)
                        .toList());
    }

    /** Does the same with the names of the region's load balancers, such as {@code tg/web}. */
    public static String resolve(String typed, Supplier<String> region, Supplier<List<String>> balancers) {
        String name = BalancerName.ofFleet(typed.strip(), region);
        if (BalancerName.isBalancer(name) || name.matches("asg/.*\\S.*")) {
            return name;
        }
        if (!name.matches("[^/:\\s]+(:\\d+)?")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    Printable.quote(typed) + " is not a fleet: expected NAME, elb/NAME, tg/NAME[:PORT] or asg/NAME");
        }
        List<String> known = balancers.get();
        // Only a target group can have a port.
        List<String> matches = Stream.of("elb/" + name, "tg/" + name)
                .filter(full -> known.contains(full.replaceFirst("^(tg/.*):\\d+$", "$1")))
                .toList();
        if (matches.size() > 1) {
            throw new RollcallException(
                    ExitCode.CONFIG, Printable.quote(name) + " is ambiguous: write " + String.join(" or ", matches));
        }
        return matches.stream().findFirst().orElseThrow(() -> unknown(name, region.get(), known));
    }

    /** Returns the failure for a fleet that does not exist. It lists the candidates, the most similar first. */
    public static RollcallException unknown(String name, String region, List<String> candidates) {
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
                "there is no " + (name.startsWith("asg/") ? "Auto Scaling group " : "load balancer or target group ")
                        + Printable.quote(name) + " in " + region + "; "
                        + (candidates.isEmpty()
                                ? "check the region and the profile"
                                : "the region has " + listed + more));
    }
}
