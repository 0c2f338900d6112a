///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-lbmanager:0.22.0

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.*;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.*;
import io.github.rollcall.tool.ExitCode;
import picocli.CommandLine.*;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

@Command(
        name = "lbmanager",
        header = "Synchronizes the members of load balancers and DNS names with keys in etcd.",
        customSynopsis = "lbmanager [COMMAND] [OPTIONS]",
        description = {
            "%nThe key /lbManager/TYPE/REGION/NAME/CLASS/MEMBER registers MEMBER with a load balancer. Deleting the"
                    + " key deregisters it. The members that a load balancer had before its first key stay, and members that are added later need a key.",
            "The default command is run. 'lbmanager COMMAND --help' shows the options of a command. With --check, run and"
                    + " announce only test their set-up and permissions."
        },
        subcommands = {
            LbManager.Run.class,
            LbManager.Plan.class,
            LbManager.Status.class,
            LbManager.Announce.class,
            LbManager.Purge.class,
            LbManager.ImportV2.class
        },
        exitCodeList = {
            "0:success, or a daemon was stopped by a signal",
            "2:plan found something to change",
            "64:invalid option or argument",
            "65:a key is malformed",
            "69:AWS, etcd or the --from URL is unreachable",
            "70:internal error",
            "75:AWS throttled or refused a member, removals are held back, a hook was not completed, or purge was cancelled",
            "77:access was denied by AWS or etcd",
            "78:a load balancer is missing or full, or the configuration is invalid"
        },
        footer = {"  lbmanager --ha --check", "  lbmanager --ha", "  lbmanager plan"})
class LbManager extends Tool {
    public static void main(String... args) {
        AwsClients.prepare(ElasticLoadBalancingClient::builder);
        Tool.main(new LbManager(), args);
    }

    @Override
    public Integer call() {
        throw usage("expected a command");
    }

    @Command(
            name = "run",
            header = "Watches the keys and updates the load balancers until it is stopped.",
            exitCodeList = {
                "0:success, or stopped by a signal",
                "64, 65:invalid option; with --once or --dry-run, a malformed key",
                "69, 75:with --once or --dry-run: AWS or etcd is unreachable; a change is incomplete",
                "70:internal error",
                "77, 78:access denied; invalid configuration; with --once or --dry-run, a missing or full load balancer"
            },
            footer = "  lbmanager run --ha --min-members 1")
    static class Run extends Subcommand {
        @Mixin
        private ManagerOptions.Running how;

        @Mixin
        private ManagerOptions.LoadBalancers.WithProfile balancers;

        @Mixin
        private MonitoringOptions monitoring;

        @Mixin
        private CheckOptions.WithJson check;

        @Option(names = "--once", description = "Update every load balancer once, and exit.")
        private boolean once;

        @Option(names = "--dry-run", description = "Print the changes and exit. Use --check for permissions.")
        private boolean dryRun;

        @Override
        public Integer call() {
            check(!once || !how.ha(), "--once cannot be used with --ha");
            how.rules();
            if (check.isRequested() || dryRun) {
                return new ManagerCheck(check, keys, balancers).run(how);
            }
            try (EtcdConnection etcd = keys.connect()) {
                ManagerService service = new ManagerService(how, keys, balancers, etcd, stopOnSignals());
                return once ? service.runOnce() : service.run(monitoring.monitoring());
            }
        }
    }

    @Command(
            name = "plan",
            header = "Prints the changes that run would make. Exits with 2 if there are any.",
            exitCodeList = {
                "0:nothing to change, except removals that are held back",
                "2:something to change",
                "64, 65:invalid option; malformed key",
                "69, 75:AWS or etcd is unreachable; throttled",
                "70:internal error",
                "77, 78:access denied; a missing or full load balancer, or invalid configuration"
            },
            footer = "  lbmanager plan --max-removals 20%%")
    static class Plan extends Subcommand {
        @Mixin
        private ManagerOptions.Changes changes;

        @Mixin
        private ManagerOptions.LoadBalancers.WithProfile balancers;

        @Option(names = "--dry-run", hidden = true, description = "Has no effect.")
        private boolean dryRun;

        @Option(names = "--json", description = "Print JSON instead of text.")
        private boolean json;

        @Override
        public Integer call() {
            changes.rules();
            Survey survey = survey(balancers);
            return json ? survey.printPlanAsJson(changes, System.out) : survey.printPlan(changes, System.out);
        }
    }

    @Command(
            name = "status",
            header = "Prints the desired and the registered members, and their health.",
            exitCodeList = {
                "0:success",
                "64, 65:invalid option; without --from, a malformed key",
                "69, 75:AWS, etcd or the --from URL is unreachable; throttled",
                "70:internal error",
                "77, 78:access denied; invalid configuration; without --from, a missing load balancer"
            },
            footer = "  lbmanager status --from http://127.0.0.1:9102")
    static class Status extends Subcommand {
        @Mixin
        private ManagerOptions.LoadBalancers.WithProfile balancers;

        @Option(names = "--json", description = "Print JSON instead of a table.")
        private boolean json;

        @Option(
                names = "--from",
                paramLabel = "URL",
                description = "Read the status of a running lbmanager from its --http address, not from AWS and etcd.")
        private String from;

        @Option(names = "--dry-run", hidden = true, description = "Has no effect.")
        private boolean dryRun;

        @Override
        public Integer call() {
            if (from == null) {
                return survey(balancers).status(System.out, json);
            }
            RemoteStatus status = RemoteStatus.read(from);
            System.out.print(json ? status.json() : status.text());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "announce",
            header = "Keeps KEY in etcd under a lease until it is stopped.",
            exitCodeList = {
                "0:stopped by a signal, or --dry-run succeeded",
                "64:invalid option or KEY",
                "69, 75:AWS or the metadata service is unreachable; the key could not be deleted",
                "70:internal error",
                "77, 78:access denied; invalid configuration"
            },
            footer = "  lbmanager announce alb/us-east-1/api/multiple --linger 30s")
    static class Announce extends Subcommand {
        @Parameters(
                paramLabel = "KEY",
                description = "TYPE/REGION/NAME/CLASS[/MEMBER]. The default MEMBER is this instance.")
        private String key;

        @Mixin
        private ManagerOptions.LoadBalancers.WithProfile balancers;

        @Mixin
        private MonitoringOptions monitoring;

        @Mixin
        private ManagerOptions.Waits waits;

        @Mixin
        private LeaveOptions leave;

        @Mixin
        private HookOptions hooks;

        @Mixin
        private CheckOptions.WithJson check;

        @Option(
                names = "--dry-run",
                description = "Print the key, check the hooks, and exit. Use --check for permissions.")
        private boolean dryRun;

        @Override
        public Integer call() {
            Announcer.useDefaultNotices(key, keys, balancers, leave, hooks);
            if (check.isRequested() || dryRun) {
                return new ManagerCheck(check, keys, balancers).announce(key, waits, leave, hooks);
            }
            String whole = Announcer.wholeKey(key, keys, balancers::instance);
            Announcer announcer = new Announcer(whole, balancers, leave, hooks, stopOnSignals());
            try (EtcdConnection etcd = keys.connect()) {
                return announcer.run(etcd, keys.path(), waits, monitoring.monitoring());
            }
        }
    }

    @Command(
            name = "purge",
            header = "Deletes all keys, so that their members are deregistered.",
            description = "%nWarning: lbmanager then empties these load balancers and deletes these DNS records,"
                    + " immediately if it is running and otherwise at its next start. Only its --policy, --min-members"
                    + " and --max-removals can keep members. If typed at a prompt, purge asks for confirmation.",
            exitCodeList = {
                "0:success",
                "64:invalid option",
                "69:etcd is unreachable",
                "70:internal error",
                "75:cancelled, or etcd is busy",
                "77, 78:access denied; invalid configuration"
            },
            footer = "  lbmanager purge --dry-run")
    static class Purge extends Subcommand {
        @Option(names = "--dry-run", description = "Show the members that would be deregistered, and exit.")
        private boolean dryRun;

        @Option(names = "--yes", description = "Do not ask for confirmation.")
        private boolean yes;

        @Override
        public Integer call() {
            try (EtcdConnection etcd = keys.connect()) {
                KeyPurge purge = new KeyPurge(etcd, keys.path());
                if (dryRun) {
                    return purge.dryRun(System.out);
                }
                return yes ? purge.run(System.out) : purge.confirmAndRun(System.out);
            }
        }
    }

    @Command(
            name = "import-v2",
            header = "Copies keys that were written with etcd's v2 API to the v3 API.",
            exitCodeList = {
                "0:all keys were copied, or --follow was stopped by a signal",
                "64:invalid option",
                "65:malformed keys were skipped; all others were copied",
                "69, 75:etcd is unreachable or busy",
                "70:internal error",
                "77:etcd refused access",
                "78:the v2 API is not enabled, or has no such path"
            },
            footer = "  lbmanager import-v2 --follow")
    static class ImportV2 extends Subcommand {
        @Mixin
        private V2ImportOptions options;

        @Override
        public Integer call() {
            return new V2Import(options, keys, stopOnSignals()).run(System.out);
        }
    }

    abstract static class Subcommand extends Tool {
        @Mixin
        ManagerOptions.Keys keys;

        Survey survey(ManagerOptions.LoadBalancers balancers) {
            try (EtcdConnection etcd = keys.connect()) {
                return Survey.of(etcd, keys, balancers);
            }
        }
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xmn24m
//RUNTIME_OPTIONS -XX:InitialRAMPercentage=0 -XX:MaxRAMPercentage=60
//RUNTIME_OPTIONS -XX:MarkSweepAlwaysCompactCount=1 -XX:-ShrinkHeapInSteps -Dio.netty.allocator.type=unpooled
//RUNTIME_OPTIONS -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30 --enable-native-access=ALL-UNNAMED
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -XX:ErrorFile=/dev/null
//RUNTIME_OPTIONS -Dio.netty.jfr.enabled=false -XX:+IgnoreUnrecognizedVMOptions -XX:TrimNativeHeapInterval=5000
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
