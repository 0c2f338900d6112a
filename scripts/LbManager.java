///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
// The serial collector and the first-tier compiler need the least memory and CPU time.
// CompileThresholdScaling avoids compiling code that runs only at startup.
// The reflection properties avoid generating classes at startup.
// Netty's flight recorder events would slow down the start.
// The free ratios shrink the heap after a peak.
// TrimNativeHeapInterval returns freed memory to the system, on a JDK that supports it.
// Allowing native access avoids warnings on JDK 24 and later.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms8m -XX:MaxRAMPercentage=60
//RUNTIME_OPTIONS -XX:MinHeapFreeRatio=15 -XX:MaxHeapFreeRatio=30 --enable-native-access=ALL-UNNAMED
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -Dsun.reflect.inflationThreshold=10000
//RUNTIME_OPTIONS -Dio.netty.jfr.enabled=false -XX:+IgnoreUnrecognizedVMOptions -XX:TrimNativeHeapInterval=5000
//JAVA_TOOL_OPTIONS may select a second collector, with which the JVM would not start.
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.3.0@pom
//DEPS io.github.rollcall:rollcall:0.3.0
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS net.java.dev.jna:jna

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.*;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.*;
import io.github.rollcall.tool.ExitCode;
import picocli.CommandLine.*;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

@Command(
        name = "lbmanager",
        header = "Keeps the members of every load balancer as keys in etcd name them.",
        customSynopsis = "lbmanager [run|plan|status|announce KEY|purge] [OPTIONS]",
        description = {
            "%nA key TYPE/REGION/NAME/CLASS/MEMBER below the configuration's path puts MEMBER into a load balancer, and"
                    + " removing the key takes it out again.",
            "Without a command it is run. 'lbmanager COMMAND --help' shows a command's options."
        },
        subcommands = {
            LbManager.Run.class,
            LbManager.Plan.class,
            LbManager.Status.class,
            LbManager.Announce.class,
            LbManager.Purge.class
        },
        footer = "  lbmanager --ha --policy owned")
class LbManager extends Tool {
    public static void main(String... args) {
        AwsClients.prepare(ElasticLoadBalancingClient::builder);
        Tool.main(new LbManager(), args);
    }

    @Override
    public Integer call() {
        throw usage("expected a command");
    }

    @Command(name = "run", header = "Keeps the members as the keys name them until SIGTERM; the default.")
    static class Run extends Subcommand {
        @Mixin
        private ManagerOptions.Running how;

        @Mixin
        private ManagerOptions.LoadBalancers balancers;

        @Mixin
        private MonitoringOptions monitoring;

        @Option(names = "--once", description = "Do what is to be done now, and exit.")
        private boolean once;

        @Option(names = "--dry-run", description = "Print what would be done, change nothing, and exit.")
        private boolean dryRun;

        @Override
        public Integer call() {
            check(!once || !how.ha(), "--once does not go with --ha: a copy that ends stands for no election");
            if (dryRun) {
                int code = plan(how.rules(), balancers);
                return code == Survey.SOMETHING ? ExitCode.OK : code;
            }
            try (EtcdConnection etcd = keys.connect()) {
                ManagerService service = new ManagerService(how, keys, balancers, etcd, stopOnSignals());
                return once ? service.runOnce() : service.run(monitoring.monitoring());
            }
        }
    }

    @Command(name = "plan", header = "Prints what would change; exits with 2 when something would.")
    static class Plan extends Subcommand {
        @Mixin
        private ManagerOptions.Changes changes;

        @Mixin
        private ManagerOptions.LoadBalancers balancers;

        @Option(names = "--dry-run", hidden = true, description = "Accepted, as by 0.1.0: nothing is changed anyway.")
        private boolean dryRun;

        @Override
        public Integer call() {
            return plan(changes.rules(), balancers);
        }
    }

    @Command(name = "status", header = "Prints a table of who is to be where, who is, and their health.")
    static class Status extends Subcommand {
        @Mixin
        private ManagerOptions.LoadBalancers balancers;

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        @Option(names = "--dry-run", hidden = true, description = "Accepted, as by 0.1.0: nothing is changed anyway.")
        private boolean dryRun;

        @Override
        public Integer call() {
            return survey(balancers).status(System.out, json);
        }
    }

    @Command(name = "announce", header = "Puts KEY under a lease and keeps it there until SIGTERM.")
    static class Announce extends Subcommand {
        @Parameters(paramLabel = "KEY", description = "TYPE/REGION/NAME/CLASS[/MEMBER] (MEMBER: this instance).")
        private String key;

        @Mixin
        private ManagerOptions.LoadBalancers balancers;

        @Mixin
        private MonitoringOptions monitoring;

        @Mixin
        private ManagerOptions.Waits waits;

        @Option(names = "--dry-run", description = "Print what would be put, and exit.")
        private boolean dryRun;

        @Override
        public Integer call() {
            String whole = whole();
            if (dryRun) {
                System.out.println("would put " + keys.path() + "/" + whole);
                return ExitCode.OK;
            }
            try (EtcdConnection etcd = keys.connect()) {
                return new Announcer(whole, balancers.apis(), stopOnSignals())
                        .run(etcd, keys.path(), waits, monitoring.monitoring());
            }
        }

        private String whole() {
            try {
                return Announcer.withMember(key, balancers::instance);
            } catch (IllegalArgumentException e) {
                throw usage("KEY is '" + key + "': " + e.getMessage());
            }
        }
    }

    @Command(name = "purge", header = "Removes the configuration.")
    static class Purge extends Subcommand {
        @Option(names = "--dry-run", description = "Print what would be removed, and exit.")
        private boolean dryRun;

        @Override
        public Integer call() {
            try (EtcdConnection etcd = keys.connect()) {
                System.out.println(Survey.purge(etcd, keys.path(), dryRun));
                return ExitCode.OK;
            }
        }
    }

    abstract static class Subcommand extends Tool {
        @Mixin
        ManagerOptions.Keys keys;

        Survey survey(ManagerOptions.LoadBalancers balancers) {
            try (EtcdConnection etcd = keys.connect()) {
                return new Survey(etcd, keys.path(), balancers);
            }
        }

        int plan(ChangeRules rules, ManagerOptions.LoadBalancers balancers) {
            return survey(balancers).plan(rules, System.out);
        }
    }
}
