///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION clustercron beside awscli one-liners for the same question, etcdctl lock for --slot, and boto3 for a slot
// in S3.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall:0.22.0
//DEPS io.etcd:jetcd-core
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.3
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import io.github.rollcall.harness.BenchParts;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.PlainJbang;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.s3.S3Client;

class ClusterCronBench {
    private static final String ELB = "elb: " + ToolRunner.bundleRow("clustercron");
    private static final String ELB_WITH_BOTO3 = "elb: python3 and boto3";
    private static final String ELB_WITH_PLAIN_JBANG = "elb: plain JBang";
    private static final String ELB_WITH_JSH = "elb: ./jbang shell with a .jsh script of one line";
    private static final String S3_SLOT = "S3 slot: " + ToolRunner.bundleRow("clustercron");
    private static final String S3_SLOT_WITH_BOTO3 = "S3 slot: python3 and boto3";
    private static final List<String> WITH_ROUND_TRIP = List.of(
            ELB,
            ELB_WITH_BOTO3,
            ELB_WITH_PLAIN_JBANG,
            PlainJbang.EMPTY_SCRIPT,
            ELB_WITH_JSH,
            S3_SLOT,
            S3_SLOT_WITH_BOTO3);

    private static final String AWS_ELB =
            "[ \"$(aws elb describe-instance-health --load-balancer-name \"$1\" --output text --query"
                    + " \"InstanceStates[?State=='InService'].InstanceId\" | tr '\\t' '\\n' | sort | head -n 1)\" = \"$2\" ]";
    private static final String BOTO3_ELB = """
            import boto3, sys
            states = boto3.client("elb").describe_instance_health(LoadBalancerName=sys.argv[1])["InstanceStates"]
            up = sorted(s["InstanceId"] for s in states if s["State"] == "InService")
            sys.exit(0 if up and up[0] == sys.argv[2] else 1)
            """;

    /** Elects in the own group, honors a pause, claims the hour, records the run, and looks for old slots, as clustercron does. */
    private static final String BOTO3_SLOT = """
            import boto3, json, subprocess, sys, time
            me, job = sys.argv[1:3]
            scaling, s3 = boto3.client("autoscaling"), boto3.client("s3")
            name = scaling.describe_auto_scaling_instances(InstanceIds=[me])["AutoScalingInstances"][0]["AutoScalingGroupName"]
            nodes = scaling.describe_auto_scaling_groups(AutoScalingGroupNames=[name])["AutoScalingGroups"][0]["Instances"]
            if me != min(n["InstanceId"] for n in nodes if n["LifecycleState"] == "InService" and n["HealthStatus"] == "Healthy"):
                sys.exit(1)
            def read(key):
                try:
                    return s3.get_object(Bucket="jobs", Key=key)
                except s3.exceptions.NoSuchKey:
                    return None
            def record(event):
                old = read(f"boto3/jobs/{job}/status")
                events = json.load(old["Body"]) if old else []
                condition = {"IfMatch": old["ETag"]} if old else {"IfNoneMatch": "*"}
                s3.put_object(Bucket="jobs", Key=f"boto3/jobs/{job}/status", Body=json.dumps(events[-99:] + [event]), **condition)
            if read(f"boto3/jobs/{job}/paused"):
                sys.exit(1)
            s3.put_object(Bucket="jobs", Key=f"boto3/slots/{job}/{int(time.time() // 3600)}", Body=me, IfNoneMatch="*")
            record({"started": time.time(), "node": me})
            code = subprocess.call(["true"])
            record({"exit": code})
            for old in s3.list_objects_v2(Bucket="jobs", Prefix=f"boto3/slots/{job}/")["Contents"][:-5]:
                s3.delete_object(Bucket="jobs", Key=old["Key"])
            sys.exit(code)
            """;

    /** Runs the parts that {@code ROLLCALL_BENCH_PARTS} names: elb and slots by default. */
    public static void main(String... args) throws Exception {
        List<String> parts = BenchParts.selected(System.getenv(), List.of("elb", "slots"));
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 3;
        Measurements measured = new Measurements();
        try (Moto moto = Moto.start();
                TlsFront aws = TlsFront.before(moto.url()).warmedUp();
                EtcdServer etcd = EtcdServer.start();
                EtcdServer secureEtcd = EtcdServer.startWithTls()) {
            String id = moto.instance().instanceId();
            String web = moto.classic();
            moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web)
                    .instances(Instance.builder().instanceId(id).build()));
            moto.loopbackGroup("workers", 41, 1);
            String worker = moto.group("workers").get(0);
            moto.client(S3Client.builder().forcePathStyle(true)).createBucket(r -> r.bucket("jobs"));
            for (int run = -1; run < runs; run++) {
                System.err.println(
                        run < 0 ? "clustercron: warming up" : "clustercron: run " + (run + 1) + " of " + runs);
                for (Duration roundTrip : TlsFront.ROUND_TRIPS) {
                    aws.roundTrip(roundTrip);
                    String job = "run" + run + "-" + roundTrip.toMillis() + "-";
                    Map<String, ToolRunner> all = contestants(id, web, job, secureEtcd);
                    all.putAll(inGroup(worker, job));
                    all.keySet().removeIf(who -> !parts.contains(who.contains("slot") ? "slots" : "elb"));
                    if (!roundTrip.isZero()) {
                        all.keySet().retainAll(WITH_ROUND_TRIP);
                    }
                    measure(run < 0 ? new Measurements() : measured, all, aws, etcd);
                }
            }
        }
        System.out.printf("clustercron, %d runs in turn after one that does not count%n%s", runs, measured);
        System.exit(0);
    }

    /** Each ends with 0, for this instance is master. */
    private static Map<String, ToolRunner> contestants(String id, String web, String job, EtcdServer secureEtcd) {
        Map<String, ToolRunner> map = new LinkedHashMap<>();
        ToolRunner.ways("clustercron")
                .forEach((name, tool) -> map.put("elb: " + name, tool.args("--instance-id", id, "elb", web)));
        if (System.getenv("ROLLCALL_BENCH_FULL") != null) {
            map.put(ELB_WITH_PLAIN_JBANG, PlainJbang.tool("clustercron").args("--instance-id", id, "elb", web));
            map.put(PlainJbang.EMPTY_SCRIPT, PlainJbang.emptyScript());
            map.put(ELB_WITH_JSH, ToolRunner.tool("shell").args(oneLineScript().toString(), "elb/" + web));
        }
        if (isThere("aws")) {
            map.put("elb: aws | sort | head", ToolRunner.command("sh", "-c", AWS_ELB, "sh", web, id));
        }
        if (ToolRunner.command("python3", "-c", "import boto3").run().exit() == 0) {
            map.put(ELB_WITH_BOTO3, ToolRunner.command("python3", "-c", BOTO3_ELB, web, id));
        }
        // A job of its own for each, or only the first would have the slot.
        ToolRunner.ways("clustercron")
                .forEach((name, tool) -> map.put(
                        "slot: " + name,
                        tool.args("--instance-id", id, "--slot", "1h", "--job", job + map.size(), "elb", web, "true")));
        map.put(
                "slot in etcd with TLS: " + ToolRunner.bundleRow("clustercron"),
                ToolRunner.bundled("clustercron")
                        .args("--endpoints", secureEtcd.url().toString())
                        .args(secureEtcd.tlsOptions())
                        .args("--instance-id", id, "--slot", "1h", "--job", job, "elb", web, "true"));
        if (isThere(etcdctl())) {
            map.put("slot: etcdctl lock true", ToolRunner.command(etcdctl(), "lock", job, "true"));
        }
        return map;
    }

    private static Path oneLineScript() {
        try {
            Path script = Files.createTempFile("rollcall-bench", ".jsh");
            script.toFile().deleteOnExit();
            return Files.writeString(script, "System.out.println(rc.master(args[0]))\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, ToolRunner> inGroup(String id, String job) {
        Map<String, ToolRunner> map = new LinkedHashMap<>();
        ToolRunner.ways("clustercron")
                .forEach((name, tool) -> map.put(
                        "S3 slot: " + name,
                        tool.args("--instance-id", id, "--store", "s3://jobs/cron", "--slot", "1h")
                                .args("--job", job + map.size(), "asg", "self", "true")));
        // The Python of moto has a boto3 that is new enough for conditional writes.
        map.put(S3_SLOT_WITH_BOTO3, ToolRunner.command(Servers.pythonOfMoto(), "-c", BOTO3_SLOT, id, job));
        return map;
    }

    private static void measure(Measurements into, Map<String, ToolRunner> all, TlsFront aws, EtcdServer etcd) {
        all.forEach((who, tool) -> into.addRun(
                who,
                tool.env("AWS_DEFAULT_REGION", Moto.REGION)
                        .env("ETCDCTL_API", "3")
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString()),
                aws));
        for (String work : List.of("elb: ", "slot: ", "S3 slot: ")) {
            into.addRatiosToBundle("clustercron", way -> aws.row(work + way));
        }
        for (String route : List.of(ELB_WITH_PLAIN_JBANG, ELB_WITH_JSH)) {
            if (all.containsKey(route)) {
                into.addRatio(aws.row(route), "relative to bundle", aws.row(ELB));
            }
        }
        if (all.containsKey(ELB_WITH_PLAIN_JBANG)) {
            into.addRatio(aws.row(ELB_WITH_PLAIN_JBANG), "relative to empty", aws.row(PlainJbang.EMPTY_SCRIPT));
        }
        for (String python : List.of(ELB_WITH_BOTO3, S3_SLOT_WITH_BOTO3)) {
            String work = python.substring(0, python.indexOf(':'));
            all.keySet().stream()
                    .filter(who -> who.startsWith(work) && all.containsKey(python))
                    .forEach(who -> into.addRatio(aws.row(who), "relative to boto3", aws.row(python)));
        }
    }

    private static String etcdctl() {
        return Servers.program("etcd-client", "etcdctl");
    }

    private static boolean isThere(String command) {
        return ToolRunner.command("sh", "-c", "command -v " + command).run().exit() == 0;
    }
}
