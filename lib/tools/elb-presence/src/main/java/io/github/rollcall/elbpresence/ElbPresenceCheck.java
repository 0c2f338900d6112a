package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.aws.internal.ClockCheck;
import io.github.rollcall.aws.internal.MetadataChecks;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.CommandCheck;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.elbpresence.targets.AddressLookup;
import io.github.rollcall.elbpresence.targets.OtherOption;
import io.github.rollcall.elbpresence.targets.StopWaits;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.elbpresence.turn.TurnRule;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.internal.HookChecks;
import io.github.rollcall.lifecycle.internal.NoticeChecks;
import io.github.rollcall.lifecycle.internal.OtherLaunchHooks;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.loadbalancer.internal.AttachmentCheck;
import io.github.rollcall.loadbalancer.internal.DrainLimits;
import io.github.rollcall.loadbalancer.internal.TargetCheck;
import io.github.rollcall.loadbalancer.internal.TargetChecks;
import io.github.rollcall.loadbalancer.internal.cordon.CordonCheck;
import io.github.rollcall.tool.internal.Timeline;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Runs {@code elb-presence --check}. Call one of the methods that return an exit code. */
@NullMarked
public final class ElbPresenceCheck {
    /** What the command line would do without {@code --check}. */
    public enum Mode {
        /** Registers, and deregisters at the end. */
        DAEMON,
        /** Only registers. */
        REGISTER_ONLY,
        /** Only deregisters. */
        DEREGISTER_ONLY,
        /** Only reads the health. */
        STATUS
    }

    private final Mode mode;
    private final AwsClients aws;
    private final IdentityOptions identity;
    private final TimingOptions timing;
    private final LeaveOptions leave;
    private final HookOptions hooks;

    /** Creates the check without making a call. */
    public ElbPresenceCheck(
            Mode mode,
            AwsClients aws,
            IdentityOptions identity,
            TimingOptions timing,
            LeaveOptions leave,
            HookOptions hooks) {
        this.mode = mode;
        this.aws = aws;
        this.identity = identity;
        this.timing = timing;
        this.leave = leave;
        this.hooks = hooks;
    }

    /**
     * Checks the named targets, prints the report, and returns the exit code.
     *
     * @param command the command that would be run, or an empty list
     */
    public int named(CheckOptions options, List<String> names, List<Ref> groups, List<String> command) {
        StopWaits waits = mode == Mode.DAEMON ? timing.ofDaemon(command) : timing.ofOneStep();
        return Checklist.run(options, list -> {
            Fact<InstanceIdentity> instance = MetadataChecks.instance(list, identity);
            // Target groups that are named by their ARNs need no configured region.
            boolean needsRegion =
                    !names.isEmpty() || hooks.isEnabled() || groups.stream().anyMatch(group -> group.region() == null);
            ClockCheck clock = waits.takesTurns()
                    ? ClockCheck.forOption("taking turns", TurnRule.CLOCK_ERROR)
                    : ClockCheck.DEFAULT;
            Fact<AwsClients> account = needsRegion || groups.isEmpty()
                    ? AwsChecks.accountFor(list, aws, instance, clock)
                    : AwsChecks.account(list, aws, Fact.of(groups.get(0).region()), clock);
            TargetChecks targets = new TargetChecks(list, account, OtherOption::suggest);
            Fact<AttachmentCheck> attachments = account.and(instance, AttachmentCheck::new);
            names.stream()
                    .distinct()
                    .forEach(name -> check(
                            targets.classic("elb/" + name, Optional.empty(), name), instance, attachments, waits));
            groups.stream()
                    .distinct()
                    .forEach(group -> check(
                            targets.targetGroup(label(group), Optional.empty(), group), instance, attachments, waits));
            if (mode != Mode.DEREGISTER_ONLY) {
                CordonCheck.ofInstance(list, account, instance);
            }
            checkLifecycle(list, account, instance);
            if (!command.isEmpty()) {
                list.add("command", () -> CommandCheck.executable(command.get(0)));
            }
        });
    }

    /** Checks the search of {@code --everywhere} and the targets that it finds now, prints the report, and returns the exit code. */
    public int everywhere(CheckOptions options) {
        return Checklist.run(options, list -> {
            Fact<InstanceIdentity> instance = MetadataChecks.instance(list, identity);
            Fact<AwsClients> account = AwsChecks.accountFor(list, aws, instance);
            Fact<Map<String, InstanceIdentity>> found = list.find(
                    "search",
                    instance.after(new TargetChecks(list, account).listing()),
                    this::search,
                    labels -> labels.isEmpty()
                            ? Finding.warning(
                                    "the search found no registration, so deregistering was not tested",
                                    "repeat the check while it is registered")
                            : Finding.ok("the instance is in " + String.join(", ", labels.keySet())));
            list.group("targets", found, (group, labels) -> {
                TargetChecks targets = new TargetChecks(group, account);
                Fact<AttachmentCheck> attachments = account.and(instance, AttachmentCheck::new);
                for (String label : labels.keySet()) {
                    String name = label.substring(label.indexOf('/') + 1);
                    check(
                            label.startsWith("elb/")
                                    ? targets.classic(label, Optional.empty(), name)
                                    : targets.targetGroup(label, Optional.empty(), Ref.parse(name)),
                            Fact.of(Objects.requireNonNull(labels.get(label))),
                            attachments,
                            timing.ofOneStep());
                }
            });
            checkLifecycle(list, account, instance);
        });
    }

    /** Returns the label of each target that has the instance, and the instance with its address in that target. */
    private Map<String, InstanceIdentity> search(InstanceIdentity instance) {
        Map<String, InstanceIdentity> labels = new TreeMap<>();
        MembershipSearch search = new MembershipSearch(aws, () -> instance, () -> AddressLookup.vpc(identity));
        search.lookUpAddressesWith(AddressLookup.of(aws, identity, Timeline.system())::find);
        search.resumeWithAddressLookup(found -> labels.put(found.label(), found.instance()));
        return labels;
    }

    private void check(
            TargetCheck target, Fact<InstanceIdentity> instance, Fact<AttachmentCheck> attachments, StopWaits waits) {
        target.health(instance);
        DrainLimits limits = drainLimits(waits);
        switch (mode) {
            case DAEMON -> target.listener().placement(ownMetadata()).writes().drain(limits);
            case REGISTER_ONLY -> target.listener().placement(ownMetadata()).registration();
            case DEREGISTER_ONLY -> target.deregistration().drain(limits);
            case STATUS -> {}
        }
        if (mode == Mode.DAEMON || mode == Mode.DEREGISTER_ONLY) {
            target.attachment(attachments);
        }
    }

    private DrainLimits drainLimits(StopWaits waits) {
        return new DrainLimits(
                waits.longestDrain(),
                waits.linger(),
                NoticeChecks.namesSpot(leave),
                waits.softDrain().isPresent() ? DrainLimits.SoftDrain.ON : DrainLimits.SoftDrain.OFF);
    }

    private void checkLifecycle(Checklist list, Fact<AwsClients> account, Fact<InstanceIdentity> instance) {
        if (mode == Mode.STATUS) {
            return;
        }
        NoticeChecks.add(list, identity, leave, hooks);
        HookChecks.add(list, account, instance, hooks);
        if (mode == Mode.DAEMON) {
            list.addOptional(
                    "other launch hooks",
                    account.and(instance, (clients, own) -> new OtherLaunchHooks(clients, own, hooks.launchHook())),
                    OtherLaunchHooks::check);
        }
    }

    /** The metadata service describes only the instance on which this process runs. */
    private Optional<InstanceMetadataClient> ownMetadata() {
        return identity.isInstanceIdGiven() ? Optional.empty() : Optional.of(identity.metadata());
    }

    private static String label(Ref group) {
        return "tg/" + group + (group.region() == null ? "" : "@" + group.region());
    }
}
