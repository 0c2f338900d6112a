package io.github.rollcall.lifecycle;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options that select the notices on which an instance leaves. Use it as a {@code @Mixin}. It needs no AWS SDK. */
@NullMarked
@Command(optionListHeading = "Instance lifecycle:%n")
public final class LeaveOptions extends OptionGroup {
    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);

    /** Creates the options with their defaults, which select no notice. */
    public LeaveOptions() {}

    @Option(
            names = "--leave-on",
            paramLabel = "LIST",
            description = "Leave while one of these notices applies: spot, scale-in, rebalance, maintenance; separate"
                    + " them with commas (default: none).")
    void setLeaveOn(List<String> lists) {
        reasons.clear();
        for (String list : lists) {
            for (String name : list.split(",", -1)) {
                if (name.strip().equalsIgnoreCase("none")) {
                    reasons.clear();
                    continue;
                }
                reasons.add(
                        Arrays.stream(Reason.values())
                                .filter(reason -> reason.toString().equalsIgnoreCase(name.strip()))
                                .findFirst()
                                .orElseThrow(
                                        () -> usage(
                                                "--leave-on contains '" + name
                                                        + "': expected spot, scale-in, rebalance or maintenance, separated by commas, or none")));
            }
        }
    }

    @Option(
            names = "--rebalance-hold",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "How long a rebalance recommendation keeps the instance out (default: ${DEFAULT-VALUE}).")
    Duration rebalanceHold = Duration.ofMinutes(10);

    @Option(
            names = "--maintenance-lead",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "How long before a scheduled event the instance leaves (default: ${DEFAULT-VALUE}).")
    Duration maintenanceLead = Duration.ofMinutes(10);

    /** Returns the notices that {@code --leave-on} selects. */
    public Set<Reason> reasons() {
        return Set.copyOf(reasons);
    }

    /** Returns true if {@code --leave-on} selects a notice. */
    public boolean isEnabled() {
        return !reasons.isEmpty();
    }

    /** Returns a lifecycle without hooks that reads the notices from this metadata service. It is not started yet. */
    public Lifecycle lifecycle(InstanceMetadataClient metadata) {
        return new Lifecycle(reader(metadata, Set.of(), Set.of()), List.of());
    }

    /** Returns a lifecycle without hooks for a tool that has no other use for the metadata service. */
    public Lifecycle lifecycle() {
        return isEnabled() ? lifecycle(new InstanceMetadataClient(environment())) : Lifecycle.none();
    }

    /**
     * Returns a lifecycle without hooks that leaves on the given notices, whatever the command line says.
     *
     * @param leaveOn the notices that make the instance absent
     */
    public static Lifecycle lifecycle(InstanceMetadataClient metadata, Set<Reason> leaveOn) {
        return new Lifecycle(new LeaveOptions().reader(metadata, leaveOn, Set.of()), List.of());
    }

    NoticeReader reader(InstanceMetadataClient metadata, Set<Reason> implied, Set<Reason> observed) {
        Set<Reason> leaveOn = EnumSet.noneOf(Reason.class);
        leaveOn.addAll(reasons);
        leaveOn.addAll(implied);
        NoticeRules rules = new NoticeRules(rebalanceHold, maintenanceLead);
        return new NoticeReader(metadata::read, leaveOn, observed, rules, InstantSource.system());
    }
}
