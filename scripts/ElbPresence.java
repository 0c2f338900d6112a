///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-elb-presence:0.22.0

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.elbpresence.ElbPresenceCheck;
import io.github.rollcall.elbpresence.ElbPresenceService;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

@Command(
        name = "elb-presence",
        header = "Keeps this instance in its load balancers while its service runs.",
        description = {
            "",
            "Registers this instance with the named load balancers and target groups. Deregisters it on SIGTERM or"
                    + " SIGINT, when COMMAND exits, and while a notice selected with --leave-on applies.",
            ""
        },
        footer = {"  elb-presence --target-group api --check", "  elb-presence --target-group api -- ./server"},
        exitCodeList = {
            "0:success, or a clean stop after a signal",
            "64:unknown option or malformed value",
            "69:AWS or the metadata service is unreachable",
            "70:internal error",
            "75:throttled or cordoned, or a wait, deregistration or drain timed out",
            "77:the credentials or the IAM policy were refused",
            "78:a load balancer or target group is missing, or the configuration is invalid"
        })
class ElbPresence extends Tool {
    @Option(
            names = {"--elb", "--lbname"},
            paramLabel = "NAME",
            split = ",",
            description = "A classic load balancer; may be repeated (default: ELB_NAME).")
    private List<String> elbs = new ArrayList<>();

    @Option(
            names = "--target-group",
            paramLabel = "NAME|ARN[:PORT]",
            split = ",",
            description = "A target group of an ALB or NLB; may be repeated (default: TARGET_GROUP).")
    private List<String> groups = new ArrayList<>();

    @ArgGroup(heading = "Modes (default: run as a daemon):%n")
    private Mode mode = new Mode();

    static class Mode {
        @Option(names = "--register-only", description = "Register and exit. See also --wait.")
        private boolean registerOnly;

        @Option(names = "--deregister-only", description = "Deregister and exit.")
        private boolean deregisterOnly;

        @Option(names = "--status", description = "Print this instance's health in each target and exit.")
        private boolean status;

        ElbPresenceCheck.Mode toCheck() {
            if (registerOnly || deregisterOnly) {
                return registerOnly ? ElbPresenceCheck.Mode.REGISTER_ONLY : ElbPresenceCheck.Mode.DEREGISTER_ONLY;
            }
            return status ? ElbPresenceCheck.Mode.STATUS : ElbPresenceCheck.Mode.DAEMON;
        }
    }

    @Option(
            names = "--everywhere",
            description = "With --deregister-only or --status, find every load balancer and target group of the region"
                    + " that has this instance, on any port.")
    private boolean everywhere;

    @Option(
            names = "--dry-run",
            description = "Print what would be done, check the hooks, and exit. Use --check to test all permissions.")
    private boolean dryRun;

    @Option(names = "--json", description = "With --status or --check, print JSON.")
    private boolean json;

    @Mixin
    private CheckOptions checking;

    @Mixin
    private TimingOptions timing;

    @Mixin
    private LeaveOptions leave;

    @Mixin
    private HookOptions hooks;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private AwsOptions.WithProfile aws;

    @Mixin
    private MonitoringOptions monitoring;

    @Parameters(
            paramLabel = "-- " + COMMAND,
            arity = "0..*",
            description =
                    "Run COMMAND in the foreground, stay registered while it runs, and exit with its exit code. Put --check"
                            + " and --dry-run before the command, or they become its arguments and it runs.")
    private List<String> command = new ArrayList<>();

    public static void main(String... args) {
        AwsClients.prepare(ElasticLoadBalancingClient::builder);
        Tool.main(new ElbPresence(), args);
    }

    @Override
    public Integer call() {
        checkOptions();
        List<String> names = namesOr(elbs, "--elb", "ELB_NAME");
        List<String> groupNames = namesOr(groups, "--target-group", "TARGET_GROUP");
        check(
                everywhere || !names.isEmpty() || !groupNames.isEmpty(),
                "no load balancer: specify --elb NAME or --target-group NAME, or set ELB_NAME or TARGET_GROUP");
        boolean once = mode.registerOnly || mode.deregisterOnly || mode.status || dryRun;
        AwsClients clients = aws.withBotoFiles().clients(identity.metadata());
        List<Ref> refs = groupNames.stream().map(Ref::parse).toList();
        if (mode.toCheck() == ElbPresenceCheck.Mode.DAEMON) {
            leave.useDaemonDefault(identity);
        }
        if (checking.isRequested()) {
            ElbPresenceCheck check = new ElbPresenceCheck(mode.toCheck(), clients, identity, timing, leave, hooks);
            return everywhere ? check.everywhere(checking) : check.named(checking, names, refs, command);
        } else if (dryRun) {
            Log.of(name()).info("--dry-run does not test permissions for changes; use --check for that");
        }
        ElbPresenceService service = new ElbPresenceService(
                clients,
                identity::instance,
                timing,
                once ? Shutdown.byCode() : stopOnSignals(),
                hooks.lifecycle(leave, identity, clients));
        service.add(names, refs);
        if (everywhere) {
            service.addEverywhere(identity);
        }
        if (mode.status) {
            return json ? service.printStatusAsJson() : service.printStatus();
        } else if (dryRun && mode.deregisterOnly) {
            return service.dryRunDeregistration();
        } else if (dryRun) {
            return service.dryRunRegistration(command);
        } else if (mode.registerOnly) {
            return service.registerOnly();
        } else if (mode.deregisterOnly) {
            return service.deregisterOnly();
        }
        return service.run(command, monitoring.monitoring());
    }

    private List<String> namesOr(List<String> given, String option, String variable) {
        String value = environment().getOrDefault(variable, "");
        boolean fromVariable = given.isEmpty() && !value.isBlank() && !everywhere;
        List<String> names = fromVariable ? List.of(value.split(",", -1)) : given;
        if (names.stream().anyMatch(String::isBlank)) {
            throw usage((fromVariable ? variable : option) + " contains an empty name: expected NAME or NAME,NAME");
        }
        return names.stream().map(String::strip).toList();
    }

    private void checkOptions() {
        check(!json || mode.status || checking.isRequested(), "--json requires --check or --status");
        boolean exits = mode.registerOnly || mode.deregisterOnly || mode.status;
        List<String> all = spec.commandLine().getParseResult().originalArgs();
        int dashes = all.size() - command.size() - 1;
        if (!command.isEmpty() && (dashes < 0 || !all.get(dashes).equals("--"))) {
            throw usage("'" + command.get(0) + "' is not an option; a command to run goes after --");
        } else if (command.isEmpty() && all.contains("--")) {
            throw usage("there is no command after --");
        } else if (!command.isEmpty() && exits) {
            throw usage("--register-only, --deregister-only and --status run no command");
        } else if (everywhere && !mode.deregisterOnly && !mode.status) {
            throw usage("--everywhere needs --deregister-only or --status");
        } else if (everywhere && (!elbs.isEmpty() || !groups.isEmpty())) {
            throw usage("--everywhere cannot be combined with --elb or --target-group");
        } else if (mode.registerOnly && hooks.hasLaunchHook() && !isGiven("--wait")) {
            throw usage("--register-only needs --wait to complete --launch-hook");
        }
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms16m
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -XX:ErrorFile=/dev/null
//RUNTIME_OPTIONS -XX:-MaxFDLimit -XX:-UsePerfData --enable-native-access=ALL-UNNAMED
//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions -XX:TrimNativeHeapInterval=5000
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
