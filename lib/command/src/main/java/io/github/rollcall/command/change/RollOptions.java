package io.github.rollcall.command.change;

import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.roll.RollTerms;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code rollcall roll}. */
@NullMarked
public final class RollOptions extends OptionGroup {
    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "Hosts at once after the first: a number, or a percentage such as 25%% (default: 1).")
    private String parallel = "1";

    @Option(
            names = "--drain",
            paramLabel = "DURATION",
            description = "Start the command after this much of the drain (default: the whole deregistration delay).")
    private @Nullable Duration drain;

    @Option(
            names = "--ready",
            paramLabel = "LINE",
            description =
                    "A shell line that must pass for 10s in a row before the host returns. It can contain {} and {ip}.")
    private @Nullable String ready;

    @Option(names = "--only", paramLabel = "HOST", description = "Roll only these hosts. Separate them with commas.")
    private List<String> only = new ArrayList<>();

    @Option(names = "--except", paramLabel = "HOST", description = "Skip these hosts. Separate them with commas.")
    private List<String> except = new ArrayList<>();

    @Option(names = "--keep-others", description = "Keep the host's other ports in their load balancers.")
    private boolean keepsOthers;

    @Option(names = "--accept-outage", description = "Also roll the only healthy member of a load balancer.")
    private boolean acceptsOutage;

    Optional<String> ready() {
        check(ready == null || !ready.isBlank(), "--ready is empty: expected a shell line that tests the host");
        return Optional.ofNullable(ready);
    }

    RollTerms.Parallelism parallelism() {
        return RollTerms.Parallelism.parse(parallel);
    }

    List<String> only() {
        return hosts("--only", only);
    }

    List<String> except() {
        return hosts("--except", except);
    }

    /** An empty value is probably an unset variable, and must not select every host. */
    private static List<String> hosts(String option, List<String> values) {
        return values.stream()
                .flatMap(value -> {
                    List<String> names = Pattern.compile("[,\\r\\n]")
                            .splitAsStream(value)
                            .map(String::strip)
                            .filter(name -> !name.isEmpty())
                            .toList();
                    check(!names.isEmpty(), option + " is empty: expected hosts, separated by commas");
                    return names.stream();
                })
                .toList();
    }

    /** Returns the terms of a roll, for the resolved names of the fleet and of the selected hosts. */
    RollTerms terms(String fleet, Set<String> onlyIds, Set<String> exceptIds, Duration timeout) {
        check(
                !keepsOthers || BalancerName.isBalancer(fleet),
                "--keep-others needs a load balancer or a target group as the fleet");
        Set<RollTerms.Flag> flags = EnumSet.noneOf(RollTerms.Flag.class);
        if (keepsOthers) {
            flags.add(RollTerms.Flag.KEEP_OTHERS);
        }
        if (acceptsOutage) {
            flags.add(RollTerms.Flag.ACCEPT_OUTAGE);
        }
        ready().ifPresent(_ -> flags.add(RollTerms.Flag.READY));
        return new RollTerms(fleet, onlyIds, exceptIds, flags, parallelism(), Optional.ofNullable(drain), timeout);
    }
}
