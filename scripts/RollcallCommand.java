///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-command:0.22.0

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.command.change.ChangeOptions;
import io.github.rollcall.command.change.CommandInput;
import io.github.rollcall.command.change.FleetCommands;
import io.github.rollcall.command.change.JobStoreOptions;
import io.github.rollcall.command.change.RollOptions;
import io.github.rollcall.command.status.FleetStatus;
import io.github.rollcall.command.status.FleetStatus.Format;
import io.github.rollcall.command.status.StatusOptions;
import io.github.rollcall.tool.Tool;
import java.util.List;
import java.util.function.Supplier;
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
            "%nA HOST is an instance ID or ARN, a private address or DNS name, or a Name tag. A FLEET is elb/NAME, tg/NAME[:PORT], a target group's ARN or asg/NAME. A bare NAME works if only one load"
                    + " balancer or target group has it.",
            "The default command is status. 'rollcall COMMAND --help' shows the options of a command."
        },
        subcommands = {
            RollcallCommand.Status.class,
            RollcallCommand.TakeOut.class,
            RollcallCommand.PutBack.class,
            RollcallCommand.Roll.class
        },
        exitCodeList = {
            "0:success",
            "2:status found a problem",
            "64:invalid option or argument",
            "65:a key or a job's status is malformed",
            "69:AWS or etcd is unreachable",
            "70:internal error",
            "75:refused for now, throttled or timed out; the command of a roll failed",
            "77:access was denied by AWS or etcd",
            "78:a name is unknown or ambiguous, or the configuration is invalid"
        },
        footer = {
            "  rollcall status",
            "  rollcall take-out web-3 --reason \"bad disk\"",
            "  rollcall put-back web-3",
            "  rollcall roll tg/web -- ssh {ip} sudo ./deploy"
        })
class RollcallCommand extends Tool {
    private static final String HOST = "An instance ID or ARN, a private address or DNS name, or a Name tag.";

    /** A command that runs inside another program must not read that program's input. */
    private static Supplier<CommandInput> input = CommandInput::empty;

    public static void main(String... args) {
        input = CommandInput::ofProcess;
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
                "77, 78:access denied; an unknown FLEET or HOST, or invalid configuration"
            },
            footer = "  rollcall status --profile production --store s3://my-bucket/cron")
    static class Status extends Tool {
        @Parameters(
                paramLabel = "FLEET|HOST",
                description =
                        "Show only these fleets and hosts (default: all). A FLEET is NAME, elb/NAME, tg/NAME[:PORT] or asg/NAME."
                                + " A HOST is an instance ID or ARN, a private address or DNS name, or a Name tag.")
        private List<String> selection = List.of();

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
            return new FleetStatus(subjects, aws.clients()).print(selection, json ? Format.JSON : text, System.out);
        }
    }

    /** A subcommand that changes the fleet. */
    abstract static class Change extends Tool {
        @Mixin
        private final ChangeOptions change = new ChangeOptions();

        @Mixin
        private final AwsOptions.WithProfile aws = new AwsOptions.WithProfile();

        FleetCommands commands() {
            return new FleetCommands(aws, change, System.out);
        }
    }

    @Command(
            name = "take-out",
            header = "Drains hosts from every load balancer, and keeps them out until put-back.",
            description = "%nIt writes a cordon into each instance's tags, which colleagues and Rollcall's tools obey.",
            exitCodeList = {
                "0:every host is cordoned and drained",
                "64:invalid option",
                "69, 77:AWS is unreachable; access denied",
                "70:internal error",
                "75:no healthy member would remain, or the drain failed and was undone",
                "78:HOST is unknown or ambiguous, or cannot be cordoned"
            },
            footer = "  rollcall take-out web-3 --reason \"bad disk\"")
    static class TakeOut extends Change {
        @Parameters(paramLabel = "HOST", arity = "1..*", description = HOST)
        private List<String> hosts = List.of();

        @Option(names = "--reason", paramLabel = "TEXT", description = "Why the host is out. Colleagues see it.")
        private String reason = "";

        @Option(names = "--accept-outage", description = "Also take out the last healthy member of a load balancer.")
        private boolean acceptsOutage;

        @Mixin
        private final JobStoreOptions store = new JobStoreOptions();

        @Override
        public Integer call() {
            return commands().takeOut(hosts, reason, acceptsOutage, store);
        }
    }

    @Command(
            name = "put-back",
            header = "Ends the cordons of hosts, and waits until they are in service.",
            exitCodeList = {
                "0:every host is back, or had no cordon",
                "64:invalid option",
                "69, 77:AWS is unreachable; access denied",
                "70:internal error",
                "75:a host is not in service in time, is stopped, has missed a roll, or is in use by a script",
                "78:HOST is unknown or ambiguous"
            },
            footer = "  rollcall put-back web-3")
    static class PutBack extends Change {
        @Parameters(paramLabel = "HOST", arity = "1..*", description = HOST)
        private List<String> hosts = List.of();

        @Option(names = "--accept-missed-roll", description = "Also put back a host that a roll has skipped.")
        private boolean acceptsMissedRoll;

        @Override
        public Integer call() {
            return commands().putBack(hosts, acceptsMissedRoll);
        }
    }

    @Command(
            name = "roll",
            customSynopsis = "rollcall roll [OPTIONS] FLEET -- COMMAND...",
            header = "Runs a command for each host of a fleet, while that host is drained.",
            description =
                    "%nIt stops if a command fails, or if a finished host becomes unhealthy. The next roll, from any computer,"
                            + " starts with that host. It skips a host that somebody has taken out.",
            exitCodeList = {
                "0:every selected host that serves has had the command, and is healthy",
                "64:invalid option",
                "69, 77:AWS is unreachable; access denied",
                "70:internal error",
                "75:the command failed, a host is not healthy, or another roll is running",
                "78:FLEET or HOST is unknown or ambiguous, or a host needs --ready"
            },
            footer = "  rollcall roll tg/web --parallel 25%% -- ssh {ip} sudo ./deploy")
    static class Roll extends Change {
        @Parameters(index = "0", paramLabel = "FLEET", description = "NAME, elb/NAME, tg/NAME[:PORT] or asg/NAME.")
        private String fleet = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = COMMAND,
                description =
                        "The command, without a shell. {} is the member's ID or address, and {ip} its private address.")
        private List<String> command = List.of();

        @Mixin
        private final RollOptions options = new RollOptions();

        @Mixin
        private final JobStoreOptions store = new JobStoreOptions();

        @Override
        public Integer call() {
            List<String> words = spec.commandLine().getParseResult().originalArgs();
            if (!words.subList(words.size() - command.size(), words.size()).equals(command)) {
                // An option among the command's words would have been taken as an option of the roll.
                throw usage("put -- before COMMAND, and the options of roll before that");
            }
            return commands().roll(fleet, command, options, store, input);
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
