package io.github.rollcall.command.change;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.CommandVariables;
import io.github.rollcall.command.names.FleetNames;
import io.github.rollcall.command.names.HostNames;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.RecordFiles;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.roll.FleetHost;
import io.github.rollcall.maintenance.roll.FleetRoll;
import io.github.rollcall.maintenance.roll.RollOutline;
import io.github.rollcall.maintenance.roll.RollTerms;
import io.github.rollcall.maintenance.roll.RollWork;
import io.github.rollcall.maintenance.turn.Maintenance;
import io.github.rollcall.maintenance.turn.RunningWork;
import io.github.rollcall.maintenance.turn.Setback;
import io.github.rollcall.maintenance.turn.Terms;
import io.github.rollcall.maintenance.turn.TurnCall;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StatusLine;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Runs {@code take-out}, {@code put-back} and {@code roll}. Results go to the given stream, and progress to the log. Not thread-safe. */
@NullMarked
public final class FleetCommands {
    private final AwsClients aws;
    private final Map<String, String> variables;
    private final ChangeOptions change;
    private final Maintenance maintenance;
    private final Optional<StatusLine> terminal;
    private final PrintStream out;
    private final ElbHealthWarning healthWarning;

    /** Uses the real clock and the terminal of the process. */
    public FleetCommands(AwsOptions aws, ChangeOptions change, PrintStream out) {
        this(
                aws.clients(),
                change.variablesWith(aws),
                change,
                ScriptClock.system(),
                Optional.of(StatusLine.STDERR).filter(_ -> StatusLine.isAvailable()),
                out);
    }

    FleetCommands(
            AwsClients aws,
            Map<String, String> variables,
            ChangeOptions change,
            ScriptClock clock,
            Optional<StatusLine> terminal,
            PrintStream out) {
        this.aws = aws;
        this.variables = variables;
        this.change = change;
        this.terminal = terminal;
        this.out = out;
        maintenance =
                new Maintenance(aws, clock, () -> RecordFiles.folder(variables).filter(_ -> !change.isDryRun()));
        healthWarning = new ElbHealthWarning(aws);
    }

    private InstanceCordons host(String typed) {
        return maintenance.whileThrottled().get(() -> new HostNames(aws, maintenance.store()).resolve(typed));
    }

    /** Two names can stand for the same host. */
    private List<InstanceCordons> hosts(List<String> typed) {
        Map<String, InstanceCordons> hosts = new LinkedHashMap<>();
        typed.stream().distinct().map(this::host).forEach(host -> hosts.putIfAbsent(host.id(), host));
        return List.copyOf(hosts.values());
    }

    private TurnCall call(List<InstanceCordons> hosts) {
        TurnCall call =
                new TurnCall(maintenance, new WaitDisplay(maintenance.clock().time(), terminal));
        hosts.forEach(call::add);
        return call;
    }

    private static String name(InstanceCordons host) {
        return HostNames.describe(host.instance());
    }

    /** Cordons some hosts and drains them together. Either all leave, or none. */
    public int takeOut(List<String> typed, String reason, boolean acceptsOutage, JobStoreOptions store) {
        store.validate();
        List<InstanceCordons> hosts = hosts(typed);
        TurnCall call = call(hosts);
        Terms terms = call.lasting(
                new Scope.Instance(),
                acceptsOutage ? Terms.LastMember.ACCEPT : Terms.LastMember.KEEP,
                reason,
                new Cordon.Task.Other(),
                change.timeout());
        healthWarning.check(hosts.stream().map(InstanceCordons::id).toList());
        if (change.isDryRun()) {
            TurnCall.Preview preview = call.preview(terms);
            for (InstanceCordons host : hosts) {
                out.println("cordon " + name(host));
                preview.members().stream()
                        .filter(member -> member.host().equals(host.id()))
                        .forEach(member -> out.println("drain " + member.placement()));
            }
            warnOfJobs(hosts, store);
            return printRefusals(preview.refusal().stream().toList());
        }
        call.takeOut(terms, Optional.empty());
        warnOfJobs(hosts, store);
        hosts.forEach(host -> out.println(name(host) + " is out"));
        return ExitCode.OK;
    }

    private void warnOfJobs(List<InstanceCordons> hosts, JobStoreOptions store) {
        try {
            store.runs(aws).stream()
                    .filter(run -> hosts.stream().anyMatch(host -> host.id().equals(run.instance())))
                    .forEach(run -> Log.of(run.instance())
                            .warn("the job " + run.describe() + ", and a cordon does not stop it"));
        } catch (RollcallException e) {
            Log.of("jobs").warn("cannot tell whether a job is running: " + e.getMessage());
        }
    }

    /** Ends the cordons of some hosts, and waits until they serve. A host that cannot return does not hold up the others. */
    public int putBack(List<String> typed, boolean acceptsMissedRoll) {
        List<InstanceCordons> hosts = hosts(typed);
        Terms terms = TurnCall.returning(
                new Scope.Instance(),
                acceptsMissedRoll ? Terms.OnMissedRoll.WARN : Terms.OnMissedRoll.REFUSE,
                change.timeout());
        Map<String, RollcallException> failures = new LinkedHashMap<>();
        hosts.forEach(host -> stopped(host).ifPresent(refusal -> failures.put(host.id(), refusal)));
        if (change.isDryRun()) {
            for (InstanceCordons host : hosts) {
                TurnCall.Preview preview = call(List.of(host)).preview(terms);
                out.println(
                        name(host) + (host.cordons().isEmpty() ? " has no cordon" : " is " + describe(host.cordons())));
                preview.members().forEach(member -> out.println("register " + member.placement()));
                preview.refusal().ifPresent(refusal -> failures.putIfAbsent(host.id(), refusal));
            }
            return printRefusals(List.copyOf(failures.values()));
        }
        failures.putAll(call(hosts.stream()
                        .filter(host -> !failures.containsKey(host.id()))
                        .toList())
                .putBackEach(terms));
        for (InstanceCordons host : hosts) {
            try {
                if (!failures.containsKey(host.id())) {
                    maintenance.afterPutBack(host, change.timeout());
                    printReturn(host);
                }
            } catch (RollcallException e) {
                failures.put(host.id(), e);
            }
        }
        if (!failures.isEmpty()) {
            throw Setback.combined(List.copyOf(failures.values()));
        }
        return ExitCode.OK;
    }

    /** AWS registers no instance that is stopped. A script may have just started it, so only the command gives up immediately. */
    private static Optional<RollcallException> stopped(InstanceCordons host) {
        Ec2Instance.State state = host.instance().state();
        return Optional.of(new RollcallException(
                        ExitCode.TEMPORARY,
                        name(host) + " stays out, because it is " + state.text()
                                + "; start it, and run put-back again"))
                .filter(_ -> (state == Ec2Instance.State.STOPPED || state == Ec2Instance.State.STOPPING)
                        && hasMembers(host));
    }

    private static boolean hasMembers(InstanceCordons host) {
        return host.cordons().stream().anyMatch(cordon -> !cordon.members().isEmpty());
    }

    private void printReturn(InstanceCordons host) {
        List<Cordon> ended = host.cordons().stream()
                .filter(cordon -> !TakeoverRule.isMark(cordon))
                .toList();
        String outcome = hasMembers(host) ? " is back" : " is no longer cordoned, and had left no load balancer";
        out.println(name(host) + (ended.isEmpty() ? " has no cordon" : outcome + "; it was " + describe(ended)));
    }

    private static String describe(List<Cordon> cordons) {
        return cordons.stream().map(Cordon::describe).collect(Collectors.joining(", and "));
    }

    /**
     * Runs a command for each host of a fleet.
     *
     * @param input is called at most once, before the first command
     */
    public int roll(
            String typed,
            List<String> command,
            RollOptions options,
            JobStoreOptions store,
            Supplier<CommandInput> input) {
        store.validate();
        RollTerms terms = terms(typed, options);
        // A terminal that cannot move its cursor gets plain lines.
        RollDisplay display = new RollDisplay(
                terms, maintenance.clock().time(), terminal.filter(_ -> !"dumb".equals(variables.get("TERM"))));
        HostCommands commands = new HostCommands(
                command, input, new CommandVariables(new AwsEnvironment(variables))::applyTo, out, System.err);
        RollWork work = new RollWork() {
            @Override
            public void prepare(String id, Ec2Instance instance) {
                var _ = commands.words(id, instance);
                var _ = commands.input();
                var _ = options.ready().map(line -> HostCommands.filled(line, id, instance));
            }

            @Override
            public RunningWork command(String id, Ec2Instance instance) {
                // The command's output must follow the log lines that announce it.
                StatusLine.STDERR.flush();
                return commands.command(id, instance, display.isParallel());
            }

            @Override
            public RunningWork ready(String id, Ec2Instance instance) {
                return commands.ready(options.ready().orElseThrow(), id, instance);
            }

            @Override
            public List<JobRun> jobs() {
                return store.runs(aws).stream()
                        .map(run -> new JobRun(run.instance(), run.id(), run.describe()))
                        .toList();
            }
        };
        if (change.isDryRun()) {
            return preview(new FleetRoll(maintenance, terms, work, display).preview(), commands, options.ready());
        }
        return roll(terms, work, display);
    }

    int roll(RollTerms terms, RollWork work, RollDisplay display) {
        display.onStart(outline -> healthWarning.check(instances(outline)));
        Optional<RollcallException> failure =
                new FleetRoll(maintenance, terms, work, display).run().failure();
        if (failure.isPresent() && !display.hasStarted()) {
            throw failure.get();
        }
        return failure.map(RollcallException::exit).orElse(ExitCode.OK);
    }

    private static List<String> instances(RollOutline outline) {
        return outline.turns().stream()
                .map(FleetHost::host)
                .filter(CordonStore::isInEc2)
                .map(InstanceCordons::id)
                .distinct()
                .toList();
    }

    RollTerms terms(String typed, RollOptions options) {
        var _ = options.parallelism();
        var _ = options.ready();
        List<String> only = options.only();
        List<String> except = options.except();
        String fleet = maintenance.whileThrottled().get(() -> FleetNames.resolve(typed, aws));
        return options.terms(fleet.equals("asg/self") ? ownGroup() : fleet, ids(only), ids(except), change.timeout());
    }

    private String ownGroup() {
        String self = new InstanceMetadataClient(variables).identity().id();
        return "asg/"
                + maintenance
                        .whileThrottled()
                        .get(() -> AutoScalingReader.of(aws).membership(self))
                        .orElseThrow(
                                () -> new RollcallException(ExitCode.CONFIG, self + " is in no Auto Scaling group"))
                        .group();
    }

    /**
     * Returns the instance IDs and the addresses that some names stand for. An address stays an address, because it can be a host by itself.
     * The ID of a terminated instance is accepted, because an earlier roll may have printed it.
     */
    private Set<String> ids(List<String> names) {
        return names.stream()
                .map(name -> AutoScalingReader.isInstanceId(name)
                        ? name
                        : Objects.requireNonNullElseGet(
                                IpAddress.canonical(name), () -> host(name).id()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private int preview(RollOutline outline, HostCommands commands, Optional<String> ready) {
        outline.warnings().forEach(Log.of("rollcall")::warn);
        healthWarning.check(instances(outline));
        outline.skipped().forEach(host -> out.println(name(host.host()) + ": skipped, because " + host.reason()));
        int turn = 0;
        for (FleetHost host : outline.turns()) {
            Ec2Instance instance = host.host().instance();
            out.println("host " + ++turn + " of " + outline.turns().size() + " is " + name(host.host()));
            host.members().forEach(member -> out.println("  drain " + member.placement()));
            out.println("  run " + Printable.escape(String.join(" ", commands.words(host.id(), instance))));
            ready.ifPresent(line ->
                    out.println("  wait for " + Printable.escape(HostCommands.filled(line, host.id(), instance))));
            host.members().stream()
                    .filter(member ->
                            member.was() != Was.ABSENT && host.standing() != FleetHost.Standing.NAMED_WHILE_OUT)
                    .forEach(member -> out.println("  register " + member.placement()));
        }
        out.println(RollDisplay.describe(outline));
        return printRefusals(outline.refusals());
    }

    private int printRefusals(List<RollcallException> refusals) {
        refusals.stream()
                .map(RollcallException::getMessage)
                .distinct()
                .forEach(refusal -> out.println("refused: " + refusal));
        return refusals.stream().findFirst().map(RollcallException::exit).orElse(ExitCode.OK);
    }
}
