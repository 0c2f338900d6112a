///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION rollcall status beside a boto3 script, and in a region with 1,000 target groups.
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
//SOURCES ../src/main/java/io/github/rollcall/harness/aws/*.java

import io.github.rollcall.harness.BenchParts;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.PlainJbang;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

class StatusBench {
    private static final String BOTO3 = "python3 and boto3";
    private static final String PLAIN_JBANG = "rollcall, plain JBang";

    /** This script makes the same requests as the command, one after another. */
    private static final String BOTO3_STATUS = """
            import boto3
            def listed(client, operation, key):
                return [one for page in client.get_paginator(operation).paginate() for one in page[key]]
            elb, elbv2, scaling, ec2 = map(boto3.client, ("elb", "elbv2", "autoscaling", "ec2"))
            listed(elb, "describe_load_balancers", "LoadBalancerDescriptions")
            listed(scaling, "describe_auto_scaling_groups", "AutoScalingGroups")
            listed(ec2, "describe_instances", "Reservations")
            for group in listed(elbv2, "describe_target_groups", "TargetGroups"):
                for target in elbv2.describe_target_health(TargetGroupArn=group["TargetGroupArn"])["TargetHealthDescriptions"]:
                    assert target["TargetHealth"]["State"] == "healthy"
            """;

    /** Runs the parts that {@code ROLLCALL_BENCH_PARTS} names: speed and scale by default. */
    public static void main(String... args) throws Exception {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 5;
        List<String> parts = BenchParts.selected(System.getenv(), List.of("speed", "scale"));
        if (parts.contains("speed")) {
            System.out.printf("30 target groups of 10 members, %d runs in turn%n%s%n", runs, speed(runs));
        }
        if (parts.contains("scale")) {
            System.out.printf("1,000 target groups and 5,000 instances, under the request limits%n%s%n", scale());
        }
        System.exit(0);
    }

    private static Measurements speed(int runs) {
        Map<String, ToolRunner> ways = ToolRunner.ways("rollcall");
        Map<String, ToolRunner> contestants = new LinkedHashMap<>();
        contestants.put(
                BOTO3, ToolRunner.command("python3", "-c", BOTO3_STATUS).env("AWS_DEFAULT_REGION", StrictAws.REGION));
        ways.forEach((name, tool) -> contestants.put(name, status(tool)));
        if (System.getenv("ROLLCALL_BENCH_FULL") != null) {
            contestants.put(PLAIN_JBANG, status(PlainJbang.tool("rollcall")));
            contestants.put(PlainJbang.EMPTY_SCRIPT, PlainJbang.emptyScript());
        }
        Measurements measured = new Measurements();
        // One run fits into the burst that AWS allows, but several runs in a row do not.
        try (StrictAws aws = region(30, 10, 0).withoutLimits();
                TlsFront front = TlsFront.before(aws.url()).warmedUp()) {
            front.roundTrip(Duration.ofMillis(20));
            for (int run = -2; run < runs; run++) {
                Measurements into = run < 0 ? new Measurements() : measured;
                contestants.forEach((name, command) -> into.addRun(name, command, front));
                ways.keySet().forEach(name -> into.addRatio(front.row(name), "relative to boto3", front.row(BOTO3)));
                if (contestants.containsKey(PLAIN_JBANG)) {
                    into.addRatio(front.row(PLAIN_JBANG), "relative to empty", front.row(PlainJbang.EMPTY_SCRIPT));
                }
            }
        }
        return measured;
    }

    private static Measurements scale() {
        Measurements measured = new Measurements();
        // The stand-in describes an instance briefly, so tags bring it to about 5 kB.
        try (StrictAws aws = region(1_000, 5, 20);
                TlsFront front = TlsFront.before(aws.url()).warmedUp()) {
            front.roundTrip(Duration.ofMillis(20));
            ToolRunner.ways("rollcall").forEach((name, tool) -> {
                long before = throttled(aws);
                measured.addRun(name, status(tool), front);
                measured.add(front.row(name), "throttled calls", (double) (throttled(aws) - before));
            });
        }
        return measured;
    }

    private static long throttled(StrictAws aws) {
        return aws.calls(StrictAws.ANY).stream()
                .filter(call -> !call.isAccepted())
                .count();
    }

    private static ToolRunner status(ToolRunner tool) {
        return tool.env("ETCDCTL_ENDPOINTS", null).args("status");
    }

    /** Creates target groups that each have their own Auto Scaling group. */
    private static StrictAws region(int groups, int members, int extraTags) {
        StrictAws aws = StrictAws.inRealTime();
        for (int n = 0; n < groups * members; n++) {
            String id = "i-%017x".formatted(n);
            String name = "service-" + n / members;
            Balancer balancer = aws.targetGroup(name).with(id);
            if (n % members == 0) {
                aws.group(name).attach(balancer);
            }
            aws.group(name).instance(id);
            Map<String, String> tags = new HashMap<>(Map.of("Name", name + "-" + n % members));
            for (int tag = 0; tag < extraTags; tag++) {
                tags.put("tag-" + tag, "x".repeat(200));
            }
            aws.instance(id)
                    .addresses("10.0.%d.%d".formatted(n / 250, n % 250 + 1))
                    .tag(tags);
        }
        return aws;
    }
}
