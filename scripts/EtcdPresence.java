///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-etcd-presence:0.22.0

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.containers.DeployOptions;
import io.github.rollcall.containers.DiscoveryOptions;
import io.github.rollcall.containers.DrainOptions;
import io.github.rollcall.containers.EtcdPresenceCheck;
import io.github.rollcall.containers.EtcdPresenceDeploy;
import io.github.rollcall.containers.EtcdPresenceService;
import io.github.rollcall.containers.EtcdPresenceStatus;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.watch.PresenceOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "etcd-presence",
        header = "Publishes running Docker containers in etcd, load balancers and DNS.",
        description = {
            "",
            "For each published port of a running container, this tool writes ROOT/NAME/PORT/host and ROOT/NAME/PORT/port"
                    + " under a lease. The keys are deleted when the container stops, and they expire if this tool or its host dies.",
            "To replace the replicas of a Compose service, see 'etcd-presence deploy --help'."
        },
        exitCodeList = {
            "0:stopped by a signal, and all keys were deleted; --check found no failure; or --status read every target",
            "64:unknown option or malformed value",
            "69:with --check or --status, a required service is unreachable",
            "70:internal error",
            "75:etcd did not confirm the deletion within --stop-timeout, so the keys expire; a hook was not completed; or --status was throttled",
            "77:etcd, Docker or the metadata service refused access at the start; with --check or --status, also AWS",
            "78:invalid configuration, such as an unreadable certificate, an unknown host address or a missing target; with --check, also a bad label"
        },
        footer = {
            "  etcd-presence --all --check",
            "  etcd-presence --container web --status",
            "  etcd-presence --all --announce --dns svc.example.com",
            "  docker run -d -p 21200-21299:80 --label rollcall.announce=alb/us-east-1/api/multiple IMAGE"
        })
class EtcdPresence extends Tool {
    @Mixin
    private PresenceOptions presence;

    @Option(
            names = "--docker-host",
            paramLabel = "URL",
            description =
                    "Docker's address (default: DOCKER_HOST, then the Docker context, then unix:///var/run/docker.sock).")
    private String dockerHost;

    @Mixin
    private DiscoveryOptions discovery;

    @Mixin
    private DrainOptions drain;

    @Mixin
    private LeaveOptions leave;

    @Mixin
    private HookOptions hooks;

    @Mixin
    private AwsOptions.WithProfile aws;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private EtcdOptions etcd;

    @Mixin
    private MonitoringOptions monitoring;

    @Mixin
    private CheckOptions check;

    @Option(names = "--status", description = "Print each container's health in its load balancers, and exit.")
    private boolean status;

    @Option(names = "--json", description = "With --check or --status, print JSON instead of a table.")
    private boolean json;

    public static void main(String... args) {
        Tool.main(new EtcdPresence(), args);
    }

    @Override
    public Tool commandFor(String... args) {
        return args.length > 0 && args[0].equals("deploy") ? new Commands() : this;
    }

    @Override
    public Integer call() {
        check(!json || status || check.isRequested(), "--json requires --check or --status");
        if (status) {
            check(!check.isRequested(), "--status and --check cannot be used together");
            return new EtcdPresenceStatus(docker(), presence, discovery, identity, aws).print(System.out, json);
        }
        drain.with(leave, hooks, aws);
        if (check.isRequested()) {
            return new EtcdPresenceCheck(this::docker, etcd, presence, discovery, identity, drain).run(check);
        }
        return new EtcdPresenceService(
                        docker(),
                        etcd.connect(Duration.ofSeconds(5)),
                        presence,
                        discovery,
                        identity,
                        drain,
                        monitoring.monitoring(),
                        stopOnSignals())
                .run();
    }

    private DockerContainers docker() {
        return new DockerContainers(dockerHost, environment(), Duration.ofSeconds(10));
    }

    /** The subcommand has its own root, so that "deploy" stays an ordinary word in the daemon's options. */
    @Command(name = "etcd-presence", subcommands = Deploy.class)
    static class Commands extends Tool {
        @Override
        public Integer call() {
            throw usage("expected a command");
        }
    }

    @Command(
            name = "deploy",
            header = "Replaces the replicas of a Compose service without a gap.",
            description = {
                "%nRun it in the folder of compose.yaml. The old replicas are withdrawn only after AWS shows the new replicas in service,"
                        + " and they stop only after AWS shows them deregistered. After an interruption, run it again.%n"
            },
            exitCodeList = {
                "0:the new replicas have replaced the old replicas, or --check found no failure",
                "64:unknown option or malformed value",
                "69, 77:Docker or the metadata service is unreachable or denied access, and no replica was started; with --check, 69 is also a busy lock or a signal",
                "70:internal error",
                "75:the deployment failed, timed out or was interrupted",
                "78:the release was refused or Compose failed, and no replica was started; with --check, also a missing image"
            },
            footer = {
                "  etcd-presence deploy api --check",
                "  etcd-presence deploy api",
                "  etcd-presence deploy api --leave alb/us-east-1/old"
            })
    static class Deploy extends Tool {
        @Mixin
        private DeployOptions options;

        @Mixin
        private AwsOptions.WithProfile aws;

        @Mixin
        private IdentityOptions identity;

        @Option(
                names = "--check",
                description = "Print the refusals and warnings of this deployment, and exit. It changes nothing.")
        private boolean isCheck;

        @Option(names = "--json", description = "With --check, print JSON instead of a table.")
        private boolean json;

        @Override
        public Integer call() {
            check(!json || isCheck, "--json requires --check");
            if (isCheck) {
                return EtcdPresenceDeploy.check(options, identity, aws, stopOnSignals(), json);
            }
            EtcdPresenceDeploy.run(options, identity, aws, stopOnSignals());
            return ExitCode.OK;
        }
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms8m
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -XX:ErrorFile=/dev/null
//RUNTIME_OPTIONS -Dio.netty.jfr.enabled=false
//RUNTIME_OPTIONS -Dsun.misc.unsafe.memory.access=allow --enable-native-access=ALL-UNNAMED
//RUNTIME_OPTIONS -Dio.netty.allocator.type=unpooled
//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions -XX:TrimNativeHeapInterval=30000
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
