///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms8m -Xmx64m
//RUNTIME_OPTIONS -XX:-MaxFDLimit -XX:-UsePerfData
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -Dsun.reflect.inflationThreshold=10000
//RUNTIME_OPTIONS -Dio.netty.allocator.type=unpooled -Dio.netty.jfr.enabled=false
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//DEPS io.github.rollcall:rollcall-parent:0.3.0@pom
//DEPS io.github.rollcall:rollcall:0.3.0
//DEPS io.etcd:jetcd-core
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.clustercron.ClusterCronService;
import io.github.rollcall.clustercron.CronOptions;
import io.github.rollcall.clustercron.HealthCache;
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
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

@Command(
        name = "clustercron",
        header = "Runs a cron job on one healthy node of a load balancer.",
        description = {
            "",
            "Every node's cron starts it at the same time; the node that is first among those in service, the master,"
                    + " runs COMMAND and exits with its code. On every other node the exit code is 1. Without COMMAND"
                    + " it is 0 on the master. A question that cannot be answered is 1 only with --on-error skip.",
            ""
        },
        defaultValueProvider = CronOptions.Defaults.class,
        exitCodeList = {
            "0:this node is master, without COMMAND",
            "COMMAND's:this node is master: 127 not found, 126 not executable, 128+n ended by signal n",
            "1:this node is not master, or the slot is taken",
            "64, 65:usage; a malformed clustercron.ini",
            "69, 75:AWS, etcd or the metadata service is away; throttled, a deadline passed",
            "70:internal error",
            "77, 78:refused; no such load balancer",
            "143, 130, 129:a signal came before COMMAND had started"
        },
        footer = "  55 23 * * *  root  clustercron -v -s elb web /usr/local/bin/backup")
class ClusterCron extends Tool {
    @Mixin
    private CronOptions job;

    @Option(
            names = {"-s", "--syslog"},
            description = "Log to the local syslog instead of stderr.")
    private boolean syslog;

    @Option(
            names = {"-c", "--cache"},
            description = "Ask AWS once for all runs within a minute (see clustercron.ini).")
    private boolean caching;

    @Option(names = "--explain", description = "Print the nodes, their states, the choice and why; run nothing.")
    private boolean explain;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private AwsOptions aws;

    @Mixin
    private EtcdOptions etcd;

    ClusterCron() {
        super(LogOptions.cron());
    }

    public static void main(String... args) {
        // A cached answer does without AWS. What comes after the type may be the job's own -c.
        if (Stream.of(args).takeWhile(w -> !w.matches("elb|alb|nlb")).noneMatch(List.of("-c", "--cache")::contains)) {
            AwsClients.prepare(ElasticLoadBalancingClient::builder);
        }
        Tool.main(new ClusterCron(), args);
    }

    @Override
    public Integer call() {
        AwsClients clients = aws.clients(identity.metadata());
        Supplier<List<MemberHealth>> health = () -> job.health(clients);
        ClusterCronService service = new ClusterCronService(
                job,
                identity::instance,
                caching ? () -> cached(clients.region(), health) : health,
                () -> etcd.connect(Duration.ofSeconds(2)),
                stopOnSignals());
        if (syslog) {
            Log.toSyslog("clustercron");
        }
        return explain ? service.explain(System.out) : service.run();
    }

    private List<MemberHealth> cached(String region, Supplier<List<MemberHealth>> health) {
        return new HealthCache(environment()).get(job.cacheEntry(region), health);
    }
}
