///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-clustercron:0.22.0

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.clustercron.ClusterCronService;
import io.github.rollcall.clustercron.CronCheck;
import io.github.rollcall.clustercron.CronOptions;
import io.github.rollcall.clustercron.HealthCache;
import io.github.rollcall.clustercron.JobCommands;
import io.github.rollcall.clustercron.JobCommands.HistoryFormat;
import io.github.rollcall.clustercron.JobCommands.ListFormat;
import io.github.rollcall.clustercron.JobStorage;
import io.github.rollcall.clustercron.RunOptions;
import io.github.rollcall.clustercron.StoreOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.LogOptions;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.s3.S3Client;

@Command(
        name = "clustercron",
        header = "Runs a cron job on one healthy node of a load balancer or Auto Scaling group.",
        customSynopsis = {
            "clustercron [OPTIONS] elb|alb|nlb|asg NAME [COMMAND...]",
            "       clustercron jobs|history|run|pause|resume|forget [OPTIONS] [JOB]"
        },
        description = {
            "%nStart it from the same crontab on every node. The master, which is the first healthy node in alphabetical"
                    + " order, runs COMMAND and exits with its code. All other nodes exit with 1.",
            "Put a line with |, > or ; in quotes, and bash runs it. Otherwise the rest of the line runs on every node.",
            "Put --check and --explain before the type. After COMMAND they can be its arguments, and the job runs.",
            "The second form inspects and controls jobs. See 'clustercron jobs --help'.%n"
        },
        defaultValueProvider = CronOptions.Defaults.class,
        exitCodeList = {
            "0:this node is the master, and there is no COMMAND",
            "COMMAND's:this node ran COMMAND; 127 not found, 126 not executable, 128+n killed by signal n",
            "124:COMMAND timed out; see --timeout-exit-code",
            "1:not this node's turn: it is not the master, the slot is taken, an earlier run is going, or the job is paused; see --skip-exit-code",
            "64, 65:invalid option; malformed clustercron.ini",
            "69, 75:AWS, etcd or the metadata service is unreachable; throttled or too late; --now for a paused or locked job",
            "70:internal error",
            "77, 78:access denied; no such load balancer, group or bucket, invalid configuration, or lost output",
            "143, 130, 129:a signal arrived before COMMAND started; see --stop-exit-code"
        },
        footer = {
            "  clustercron --job backup --slot 1d --store s3://jobs/cron asg self ./backup",
            "  clustercron elb web 'pg_dump app | gzip > db.gz'",
            "  clustercron --check elb web ./backup",
            "  clustercron jobs --store s3://jobs/cron"
        })
class ClusterCron extends Tool {
    @Mixin
    private CronOptions job;

    @Mixin
    private StoreOptions.WithS3 store;

    @Option(
            names = {"-s", "--syslog"},
            description = "Log to the local syslog instead of stderr.")
    private boolean syslog;

    @Option(
            names = {"-c", "--cache"},
            description = "Share one AWS response among the runs of a minute (see clustercron.ini).")
    private boolean caching;

    @Option(names = "--explain", description = "Print the nodes, their health and the master. Run nothing.")
    private boolean explain;

    @Option(names = "--json", description = "With --explain or --check, print JSON instead of a table.")
    private boolean json;

    @Mixin
    private CheckOptions checking;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private AwsOptions.WithProfile aws;

    @Mixin
    private EtcdOptions etcd;

    ClusterCron() {
        super(LogOptions.cron());
    }

    public static void main(String... args) {
        // A cached response and the subcommands need no AWS client. A -c after the type belongs to the job.
        List<String> options =
                Stream.of(args).takeWhile(w -> !w.matches("elb|alb|nlb|asg")).toList();
        if (options.size() < args.length && !options.contains("-c") && !options.contains("--cache")) {
            if (args[options.size()].equals("asg")) {
                AwsClients.prepare(AutoScalingClient::builder);
            } else {
                AwsClients.prepare(ElasticLoadBalancingClient::builder);
            }
            if (options.stream().anyMatch(word -> word.contains("s3://"))) {
                AwsClients.prepare(S3Client::builder);
            }
        }
        Tool.main(new ClusterCron(), args);
    }

    @Override
    public Tool commandFor(String... args) {
        List<String> names = List.of("jobs", "history", "run", "pause", "resume", "forget");
        return CronOptions.namesSubcommand(ClusterCron::new, names, args) ? new Control() : this;
    }

    @Override
    public Integer call() {
        AwsClients clients = aws.withBotoFiles().clients(identity.metadata());
        JobStorage storage = store.storage(() -> etcd.connect(Duration.ofSeconds(2)), () -> clients);
        check(!json || explain || checking.isRequested(), "--json requires --check or --explain");
        if (checking.isRequested()) {
            return new CronCheck(job, storage, identity, etcd)
                    .withCache(caching)
                    .run(checking, clients);
        }
        Supplier<List<MemberHealth>> health = () -> job.health(clients, identity::instance);
        ClusterCronService service = new ClusterCronService(
                job,
                identity::instance,
                caching
                        ? () -> new HealthCache(environment())
                                .get(job.scopedCacheEntry(clients, identity::instance), health)
                        : health,
                storage,
                stopOnSignals());
        if (syslog) {
            Log.toSyslog("clustercron");
        }
        if (explain) {
            return json ? service.explainAsJson(System.out) : service.explain(System.out);
        }
        return service.run();
    }

    /** The subcommands have their own root, so that the start of a job does not pay for them. */
    @Command(
            name = "clustercron",
            subcommands = {Jobs.class, History.class, Run.class, Pause.class, Resume.class, Forget.class})
    static class Control extends Tool {
        @Override
        public Integer call() {
            throw usage("expected a command");
        }
    }

    @Command(
            name = "jobs",
            header = "Prints the last run, the last success and the state of every job in the store.",
            footer = "  clustercron jobs --json",
            exitCodeList = {
                "0:success",
                "2:a job is failed, lost or overdue",
                "64, 65:invalid option; malformed value in the store",
                "69, 75:the store is unreachable, or temporarily unavailable",
                "70:internal error",
                "77, 78:access denied; invalid configuration"
            })
    static class Jobs extends Subcommand {
        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        @Option(names = "--prometheus", description = "Print metrics for the node exporter's textfile collector.")
        private boolean prometheus;

        @Override
        int run(JobCommands commands) {
            check(!json || !prometheus, "--json and --prometheus cannot be combined");
            return commands.jobs(json ? ListFormat.JSON : prometheus ? ListFormat.PROMETHEUS : ListFormat.TABLE);
        }
    }

    @Command(name = "history", header = "Prints a job's last 50 runs and the most recent output that was kept.")
    static class History extends OfJob {
        @Option(names = "--json", description = "Print JSON, with the output of every run.")
        private boolean json;

        @Option(
                names = {"-o", "--output"},
                description = "Print the output of every run.")
        private boolean output;

        @Override
        int run(JobCommands commands) {
            HistoryFormat table = output ? HistoryFormat.TABLE_AND_ALL_OUTPUT : HistoryFormat.TABLE;
            return commands.history(job, json ? HistoryFormat.JSON : table);
        }
    }

    @Command(name = "run")
    static class Run extends Tool {
        @Mixin
        private RunOptions job;

        @Override
        public Integer call() {
            return job.run(stopOnSignals());
        }
    }

    @Command(
            name = "pause",
            header = "Stops all nodes from starting a job. A run that is going continues.",
            description = "%nUse the job's --store or etcd variables.%n")
    static class Pause extends OfJob {
        @Option(names = "--new", description = "Accept a job that has not run in this store yet.")
        private boolean isNew;

        @Option(names = "--reason", paramLabel = "TEXT", description = "Record why. 'clustercron jobs' shows it.")
        private String reason;

        @Override
        int run(JobCommands commands) {
            return isNew ? commands.pauseNew(job, reason, environment()) : commands.pause(job, reason, environment());
        }
    }

    @Command(name = "resume", header = "Lets the nodes start a paused job again.")
    static class Resume extends OfJob {
        @Override
        int run(JobCommands commands) {
            return commands.resume(job);
        }
    }

    @Command(name = "forget", header = "Deletes the history and the pause of a retired job.")
    static class Forget extends OfJob {
        @Override
        int run(JobCommands commands) {
            return commands.forget(job);
        }
    }

    @Command(
            footer = "  clustercron ${COMMAND-NAME} report",
            exitCodeList = {
                "0:success",
                "64, 65:invalid option; malformed value in the store",
                "69, 75:the store is unreachable, or temporarily unavailable",
                "70:internal error",
                "77, 78:access denied; no such job, or invalid configuration"
            })
    abstract static class OfJob extends Subcommand {
        @Parameters(paramLabel = "JOB", description = "The job's name, as 'clustercron jobs' prints it.")
        String job;
    }

    abstract static class Subcommand extends Tool {
        @Mixin
        private StoreOptions.WithS3 store;

        @Mixin
        private AwsOptions.WithProfile aws;

        @Mixin
        private EtcdOptions etcd;

        abstract int run(JobCommands commands);

        @Override
        public Integer call() {
            try (JobStorage storage = store.storage(
                    () -> etcd.connect(Duration.ofSeconds(5)),
                    () -> aws.withBotoFiles().clients())) {
                return run(new JobCommands(storage, System.out));
            }
        }
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms16m -Xmn12m -Xmx64m
//RUNTIME_OPTIONS -XX:-MaxFDLimit -XX:-UsePerfData -XX:ErrorFile=/dev/null
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true
//RUNTIME_OPTIONS -Dio.netty.allocator.type=unpooled -Dio.netty.jfr.enabled=false
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
