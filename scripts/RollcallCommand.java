///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.21.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.21.0

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.script.internal.status.FleetStatus;
import io.github.rollcall.script.internal.status.FleetStatus.Format;
import io.github.rollcall.script.internal.status.StatusOptions;
import io.github.rollcall.tool.Tool;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

@NullMarked
@Command(
        name = "rollcall",
        header = "Shows and changes a fleet from your own computer.",
        customSynopsis = "rollcall [COMMAND] [OPTIONS]",
        description = {
            "%nA FLEET is elb/NAME, tg/NAME[:PORT], a target group's ARN or asg/NAME. A bare NAME works if only one load"
                    + " balancer or target group has it.",
            "The default command is status. 'rollcall COMMAND --help' shows the options of a command."
        },
        subcommands = {RollcallCommand.Status.class},
        exitCodeList = {
            "0:success",
            "2:status found a problem",
            "64:invalid option or argument",
            "65:a key or a job's status is malformed",
            "69:AWS or etcd is unreachable",
            "70:internal error",
            "75:throttled, or timed out",
            "77:access was denied by AWS or etcd",
            "78:a name is unknown or ambiguous, or the configuration is invalid"
        },
        footer = {"  rollcall status", "  rollcall status tg/web --all"})
class RollcallCommand extends Tool {
    public static void main(String... args) {
        AwsClients.prepare(ElasticLoadBalancingV2Client::builder);
        Tool.main(new RollcallCommand(), args);
    }

    @Override
    public Integer call() {
        throw usage("expected a command");
    }

    @Command(
            name = "status",
            header = "Prints the problems of a region, and one line for each subject.",
            description =
                    "%nIt always reads the load balancers, the Auto Scaling groups and the cordons. It reads the jobs if"
                            + " a store is set, etcd and lbmanager's keys if endpoints are set, and the backups if their URL is set.",
            exitCodeList = {
                "0:there is no problem",
                "2:there is a problem, even if a subject could not be read",
                "64, 65:invalid option; a key or a job's status is malformed",
                "69, 75:AWS or etcd is unreachable; throttled",
                "70:internal error",
                "77, 78:access denied; an unknown FLEET, or invalid configuration"
            },
            footer = "  rollcall status --profile production --store s3://my-bucket/cron")
    static class Status extends Tool {
        @Parameters(
                paramLabel = "FLEET",
                description = "Show only these fleets: NAME, elb/NAME, tg/NAME[:PORT] or asg/NAME (default: all).")
        private List<String> fleets = List.of();

        @Option(names = "--all", description = "Also list every member and job.")
        private boolean all;

        @Option(names = "--json", description = "Print one JSON object instead of text.")
        private boolean json;

        @Mixin
        private final StatusOptions subjects = new StatusOptions();

        @Mixin
        private final AwsOptions.WithProfile aws = new AwsOptions.WithProfile();

        @Override
        public Integer call() {
            Format text = all ? Format.ALL_MEMBERS : Format.SUMMARY;
            return new FleetStatus(subjects, aws.clients()).print(fleets, json ? Format.JSON : text, System.out);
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
