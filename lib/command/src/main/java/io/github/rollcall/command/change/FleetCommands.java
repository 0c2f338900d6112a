package io.github.rollcall.command.change;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.command.names.FleetNames;
import io.github.rollcall.command.names.HostNames;
import io.github.rollcall.loadbalancer.internal.ElbHealthChecks;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.turn.Preview;
import io.github.rollcall.script.internal.Clients;
import io.github.rollcall.script.internal.ClusterJobs;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StatusLine;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Runs {@code take-out}, {@code put-back} and {@code roll}. Results go to the given stream, and progress to the log. Not thread-safe. */
@NullMarked
public final class FleetCommands {
    private final AwsClients aws;
    private final ScriptOptions options;
    private final ChangeOptions change;
    private final WaitProgress progress;
    private final ScriptRegistrations registrations;
    private final PrintStream out;
    private final Set<String> warnedAbout = new HashSet<>();

    /** Uses the real clock and the terminal of the process. */
    public FleetCommands(AwsOptions aws, ChangeOptions change, PrintStream out) {
        this(
                aws.clients(),
                ScriptOptions.of(aws),
                change,
                new WaitProgress(
                        ScriptClock.system(), Optional.of(StatusLine.STDERR).filter(_ -> StatusLine.isAvailable())),
                out);
    }

    FleetCommands(AwsClients aws, ScriptOptions options, ChangeOptions change, WaitProgress progress, PrintStream out) {
        this.aws = aws;
        this.options = options;
        this.change = change;
        this.progress = progress;
        this.out = out;
        registrations = new ScriptRegistrations(
                aws, progress.clock(), change.isDryRun() ? Optional::empty : options::stateFolder);
    }

    private InstanceCordons host(String typed) {
        InstanceCordons host =
                registrations.whileThrottled().get(() -> new HostNames(aws, registrations.store()).resolve(typed));
        progress.at(host.id());
        return host;
    }

    /** Cordons a host and drains it. */
    public int takeOut(String typed, String reason, boolean acceptsOutage) {
        InstanceCordons host = host(typed);
        String name = HostNames.describe(host.instance());
        warnOfHealthChecks(host.id());
        if (change.isDryRun()) {
            Preview preview = registrations.previewTakeOut(host, reason, acceptsOutage, change.timeout());
            out.println("cordon " + name);
            preview.members().forEach(member -> out.println("drain " + member));
            return printRefusals(preview.refusals());
        }
        registrations.takeOut(host, reason, acceptsOutage, change.timeout());
        out.println(name + " is out");
        return ExitCode.OK;
    }

    private void warnOfHealthChecks(String id) {
        try {
            AutoScalingReader reader = AutoScalingReader.of(aws);
            SingleAttempt.of(() -> reader.membership(id)
                            .filter(membership -> !membership.state().contains("Standby"))
                            .flatMap(membership -> reader.group(membership.group())))
                    .filter(group -> ElbHealthChecks.of(group) == ElbHealthChecks.ACTIVE
                            && warnedAbout.add(group.autoScalingGroupName()))
                    .ifPresent(group -> Log.of(id)
                            .warn("its Auto Scaling group " + Printable.quote(group.autoScalingGroupName())
                                    + " has ELB health checks, and can terminate it while it is out; standby or suspended health checks prevent that;"
                                    + " see docs/rollcall.md#groups-with-elb-health-checks"));
        } catch (RollcallException e) {
            if (warnedAbout.add("")) {
                Log.of(id).warn("cannot tell whether its Auto Scaling group has ELB health checks: " + e.problem());
            }
        }
    }

    /** Ends the cordons of a host, and waits until it serves. */
    public int putBack(String typed) {
        InstanceCordons host = host(typed);
        String name = HostNames.describe(host.instance());
        if (change.isDryRun()) {
            Preview preview = registrations.previewPutBack(host, change.timeout());
            out.println(name + (host.cordons().isEmpty() ? " has no cordon" : " is " + describe(host.cordons())));
            preview.members().forEach(member -> out.println("register " + member));
            return printRefusals(preview.refusals());
        }
        List<Cordon> ended = registrations.putBack(host, change.timeout());
        boolean hasMembers = ended.stream().anyMatch(cordon -> !cordon.members().isEmpty());
        String outcome = hasMembers ? " is back" : " is no longer cordoned, and had left no load balancer";
        out.println(name + (ended.isEmpty() ? " has no cordon" : outcome + "; it was " + describe(ended)));
        return ExitCode.OK;
    }

    private static String describe(List<Cordon> cordons) {
        return cordons.stream().map(Cordon::describe).collect(Collectors.joining(", and "));
    }

    /** Runs a command for each host of a fleet. */
    public int roll(String typed, List<String> command) {
        String fleet = registrations.whileThrottled().get(() -> FleetNames.resolve(typed, aws));
        ClusterJobs groups = new ClusterJobs(
                () -> aws, () -> options.identity().instance(), new Clients(options)::etcd, options.s3());
        FleetRoll roll = new FleetRoll(registrations, progress, fleet, change.timeout(), groups::instances);
        FleetRoll.Work work = (id, instance) -> {
            RollCommand prepared = RollCommand.of(command, id, instance, options);
            if (instance.id().startsWith("i-")) {
                warnOfHealthChecks(instance.id());
            }
            return prepared;
        };
        if (change.isDryRun()) {
            return printRefusals(roll.preview(work, out));
        }
        roll.run(work);
        return ExitCode.OK;
    }

    private int printRefusals(List<RollcallException> refusals) {
        refusals.stream()
                .map(RollcallException::getMessage)
                .distinct()
                .forEach(refusal -> out.println("refused: " + refusal));
        return refusals.stream().mapToInt(RollcallException::exit).max().orElse(ExitCode.OK);
    }
}
