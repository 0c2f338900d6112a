package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The names that every method of the entry point accepts for a load balancer or a target group. */
@NullMarked
public final class BalancerName {
    static final String CLASSIC = "elb/";
    static final String GROUP = "tg/";

    /** The optional region is part of the names in lbmanager's keys. */
    private static final Pattern FORM =
            Pattern.compile("(?i)\\s*(elb|tg|alb|nlb)\\s*/(?:([a-z]+(?:-[a-z]++)++-\\d+)/)?(.*\\S.*)");

    private BalancerName() {}

    /** Returns the name as {@code elb/NAME}, {@code tg/NAME} or {@code tg/ARN}. It keeps a port. */
    static String normalize(String name, Supplier<String> region) {
        if (name.startsWith("arn:") && name.contains(":targetgroup/")) {
            return GROUP + name;
        }
        Matcher parts = FORM.matcher(name);
        if (!parts.matches()) {
            throw new RollcallException(
                    ExitCode.USAGE, "the load balancer is " + Printable.quote(name) + ": expected elb/NAME or tg/NAME");
        }
        if (parts.group(2) != null && !parts.group(2).equals(region.get())) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    Printable.quote(name) + " is not in the region " + region.get() + "; give the option --region "
                            + parts.group(2));
        }
        return (parts.group(1).toLowerCase(Locale.ROOT).equals("elb") ? CLASSIC : GROUP) + parts.group(3);
    }

    /** Returns the name that a cordon records for a normalized name. It makes no request. */
    public static String key(String name) {
        return group(name).map(group -> Placement.groupName(group.nameOrArn())).orElse(name);
    }

    /** Returns true if a normalized name selects one port. */
    public static boolean hasPort(String name) {
        return group(name).map(TargetGroupClient.Ref::port).isPresent();
    }

    /** Returns true if a normalized name selects a member. */
    public static boolean selects(String name, Placement placement) {
        return key(name).equals(placement.balancer())
                && group(name)
                        .map(TargetGroupClient.Ref::port)
                        .map(port -> port.equals(placement.member().port()))
                        .orElse(true);
    }

    private static Optional<TargetGroupClient.Ref> group(String name) {
        return name.startsWith(GROUP)
                ? Optional.of(TargetGroupClient.Ref.parse(name.substring(GROUP.length())))
                : Optional.empty();
    }

    /** Returns true if a normalized name is the ARN of a target group in another region. */
    public static boolean isOutside(String name, String region) {
        return name.startsWith(GROUP + "arn:") && !name.contains(":" + region + ":");
    }

    /** Returns true if a result of {@link #ofFleet} is a load balancer or a target group. */
    public static boolean isBalancer(String fleet) {
        return fleet.startsWith(CLASSIC) || fleet.startsWith(GROUP);
    }

    /** Normalizes the name of a load balancer or target group, and returns any other name of a fleet unchanged. */
    public static String ofFleet(String name, Supplier<String> region) {
        return name.startsWith("arn:") || FORM.matcher(name).matches() ? normalize(name, region) : name;
    }
}
