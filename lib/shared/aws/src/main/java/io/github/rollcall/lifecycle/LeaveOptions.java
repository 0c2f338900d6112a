package io.github.rollcall.lifecycle;

import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select the notices on which an instance leaves. Use it as a {@code @Mixin}. It needs no AWS SDK. */
@NullMarked
@Command(optionListHeading = "Instance lifecycle:%n")
public final class LeaveOptions extends OptionGroup {
    /** systemd passes an empty variable as an empty argument. It selects the same notices as a variable that is not set. */
    private static final String IN_UNITS = "spot,scale-in";

    private final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    private boolean isGiven;

    /** This is null if the options are not part of a command line. */
    @Spec
    private @Nullable CommandSpec spec;

    /** Creates the options with their defaults, which select no notice. */
    public LeaveOptions() {}

    @Option(
            names = "--leave-on",
            paramLabel = "LIST",
            description =
                    "Leave while one of these notices applies: spot, scale-in, rebalance, maintenance; separate"
                            + " them with commas (default: spot,scale-in for a daemon that registers or announces this instance, otherwise none).")
    void setLeaveOn(List<String> lists) {
        isGiven = !lists.isEmpty();
        reasons.clear();
        for (String list : lists) {
            for (String name : (list.isBlank() ? IN_UNITS : list).split(",", -1)) {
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

    /**
     * Selects {@code spot,scale-in} for a daemon that represents this instance, unless the command line has {@code --leave-on} or
     * {@code --instance-id}. An instance that is already detached at the start then stays in service. Call it before you create the
     * lifecycle, and only if the daemon reads its instance from the metadata service.
     */
    public void useDaemonDefault(IdentityOptions identity) {
        if (spec != null && !isGiven && !identity.isInstanceIdGiven()) {
            reasons.addAll(Set.of(Reason.SPOT, Reason.SCALE_IN));
        }
    }

    /** Returns true if the command line has {@code --leave-on}. */
    public boolean isGiven() {
        return isGiven;
    }

    /** Returns the notices that {@code --leave-on} selects. */
    public Set<Reason> reasons() {
        return Set.copyOf(reasons);
    }

    /** Returns true if {@code --leave-on} selects a notice. */
    public boolean isEnabled() {
        return !reasons.isEmpty();
    }

    /**
     * Returns a lifecycle without hooks that reads the notices of {@code --leave-on} from this metadata service. It is not
     * started yet. A script without that option uses {@link Lifecycle#watching}.
     */
    public Lifecycle lifecycle(InstanceMetadataClient metadata) {
        warnIfNotParsed();
        return withoutHooks(metadata, Set.of());
    }

    /**
     * Returns a lifecycle without hooks for a tool that has no other use for the metadata service. It reads only the notices
     * of {@code --leave-on}. A script without that option uses {@link Lifecycle#watching}.
     */
    public Lifecycle lifecycle() {
        warnIfNotParsed();
        return isEnabled() ? lifecycle(new InstanceMetadataClient(environment())) : Lifecycle.none();
    }

    private void warnIfNotParsed() {
        if (spec == null && !isEnabled()) {
            Log.of("lifecycle")
                    .warn(
                            "new LeaveOptions() selects no notice, so this lifecycle always reports Present; use"
                                    + " Lifecycle.watching(Reason.SPOT, Reason.SCALE_IN), or Lifecycle.none() to ignore notices");
        }
    }

    /**
     * Returns a lifecycle without hooks that leaves on the given notices, whatever the command line says.
     *
     * @param leaveOn the notices that make the instance absent
     */
    public static Lifecycle lifecycle(InstanceMetadataClient metadata, Set<Reason> leaveOn) {
        return new LeaveOptions().withoutHooks(metadata, leaveOn);
    }

    private Lifecycle withoutHooks(InstanceMetadataClient metadata, Set<Reason> implied) {
        Timeline timeline = Timeline.system();
        return new Lifecycle(
                reader(metadata::read, implied, Set.of(), timeline), List.of(), Optional.empty(), timeline);
    }

    NoticeReader reader(
            Function<String, Optional<String>> metadata, Set<Reason> implied, Set<Reason> observed, Timeline timeline) {
        Set<Reason> leaveOn = EnumSet.noneOf(Reason.class);
        leaveOn.addAll(reasons);
        leaveOn.addAll(implied);
        NoticeRules rules = new NoticeRules(rebalanceHold, maintenanceLead);
        NoticeReader reader =
                new NoticeReader(metadata, leaveOn, observed, rules, timeline, TargetStateFile.of(environment()));
        if (!isGiven && reasons.contains(Reason.SCALE_IN) && !implied.contains(Reason.SCALE_IN)) {
            reader.ignoreEarlierDetachment();
        }
        return reader;
    }
}
