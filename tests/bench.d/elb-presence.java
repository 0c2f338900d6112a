///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION elb-presence beside the same job done with awscli and trap, and with a boto3 script.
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
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.FleetDeparture;
import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Level;
import java.util.stream.Stream;

class ElbPresenceBench {
    private static final String SHELL = """
            trap 'aws elb deregister-instances-from-load-balancer --load-balancer-name "$1" --instances "$2" >/dev/null;
                  exit 0' TERM
            aws elb register-instances-with-load-balancer --load-balancer-name "$1" --instances "$2" >/dev/null
            while :; do sleep 3600 & wait $!; done
            """;
    private static final String BOTO3 = """
            import signal, sys, boto3
            name, instance = sys.argv[1], [{"InstanceId": sys.argv[2]}]
            elb = boto3.client("elb")
            def leave(signum, frame):
                elb.deregister_instances_from_load_balancer(LoadBalancerName=name, Instances=instance)
                sys.exit(0)
            signal.signal(signal.SIGTERM, leave)
            signal.signal(signal.SIGINT, leave)
            elb.register_instances_with_load_balancer(LoadBalancerName=name, Instances=instance)
            while True:
                signal.pause()
            """;

    private static final String BOTO3_CALL = """
            import boto3, sys
            boto3.client("elb").register_instances_with_load_balancer(
                LoadBalancerName=sys.argv[1], Instances=[{"InstanceId": sys.argv[2]}])
            """;

    /**
     * Runs the parts that {@code ROLLCALL_BENCH_PARTS} names: daemon, once and notice by default. {@code ROLLCALL_BENCH_SEEDS} sets the
     * number of simulated scale-ins, each of which takes about a minute. 0 skips them.
     */
    public static void main(String... args) throws Exception {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 2;
        List<String> parts = BenchParts.selected(System.getenv(), List.of("daemon", "once", "notice"));
        try (Moto moto = Moto.start();
                TlsFront aws = TlsFront.before(moto.url()).warmedUp()) {
            String id = moto.instance().instanceId();
            if (parts.contains("daemon")) {
                System.out.printf(
                        "elb-presence, %d runs in turn after a warm-up%n%s", runs, daemons(aws, moto, id, runs));
            }
            if (parts.contains("once")) {
                registrations(aws, moto, id, 1);
                System.out.printf(
                        "%n--register-only, %d runs in turn after a warm-up%n%s",
                        runs, registrations(aws, moto, id, runs));
            }
            if (parts.contains("notice")) {
                System.out.printf("%nSpot notice, %d runs in turn%n%s", runs, notices(aws, moto, id, runs));
            }
        }
        int seeds = Integer.parseInt(System.getenv().getOrDefault("ROLLCALL_BENCH_SEEDS", String.valueOf(runs)));
        if (seeds > 0) {
            System.out.printf("%n1,000 instances leave at once (simulated time), %d seeds%n%s", seeds, fleet(seeds));
        }
        System.out.printf(
                "%ndownloads: elb-presence %.1f MiB; awscli and botocore %s MiB unpacked%n",
                jars().map(ElbPresenceBench::size).mapToLong(Long::longValue).sum() / 1024.0 / 1024.0,
                pythonPackages());
        System.exit(0);
    }

    private static Measurements daemons(TlsFront aws, Moto moto, String id, int runs) throws InterruptedException {
        Measurements measured = new Measurements();
        Map<String, ToolRunner> contestants = contestants();
        for (ToolRunner tool : contestants.values()) {
            String web = moto.classic();
            warmUp(moto, web, aws.serving(tool).args(web, id));
        }
        for (int run = 1; run <= runs; run++) {
            System.err.printf("run %d: start and stop%n", run);
            measure(measured, contestants, aws, moto, id);
        }
        return measured;
    }

    /** Scales in a simulated fleet under AWS's request limits. The results depend only on the seed. */
    static Measurements fleet(int seeds) {
        int size = 1_000;
        double shortest = FleetDeparture.shortestPossible(size).toSeconds();
        Log.configure(Log.Format.text, Level.OFF);
        Measurements measured = new Measurements();
        for (int seed = 1; seed <= seeds; seed++) {
            for (int delay : new int[] {30, 300}) {
                String who = "deregistration delay " + delay + " s";
                System.err.printf("seed %d: %s%n", seed, who);
                FleetDeparture fleet = FleetDeparture.simulate(
                        seed, size, Duration.ofSeconds(delay), Duration.ofMinutes(5), Duration.ofSeconds(10));
                measured.add(who, "all deregistered s", fleet.deregistered().toMillis() / 1e3);
                measured.add(
                        who, "times the shortest possible", fleet.deregistered().toMillis() / 1e3 / shortest);
                measured.add(
                        who,
                        "longest wait after the drain s",
                        fleet.longestExtraWait().toMillis() / 1e3);
                measured.add(who, "AWS calls per instance", fleet.callsPerInstance());
                measured.add(
                        who, "released early or timed out", fleet.violations().size());
            }
        }
        return measured;
    }

    private static void warmUp(Moto moto, String web, ToolRunner tool) throws InterruptedException {
        try (Run run = tool.start()) {
            awaitMembers(moto, web, 1, run);
            run.signal("TERM").exit();
        }
    }

    private static void awaitMembers(Moto moto, String web, int count, Run run) throws InterruptedException {
        while (moto.members(web).size() != count) {
            if (!run.isAlive()) {
                throw new IllegalStateException(run.toString());
            }
            Thread.sleep(2);
        }
    }

    /** Runs the tool with and without polling side by side, so that both are measured over the same idle period. */
    private static Measurements notices(TlsFront aws, Moto moto, String id, int runs) throws InterruptedException {
        Measurements measured = new Measurements();
        String plainName = "--leave-on none";
        String pollingName = "no options";
        for (int run = 1; run <= runs; run++) {
            System.err.printf("run %d: Spot notice%n", run);
            String web = moto.classic();
            try (MetadataServer metadata = MetadataServer.of(id, "10.0.0.1").targetState("InService")) {
                ToolRunner tool =
                        aws.serving(ToolRunner.bundled("elb-presence")).on(metadata);
                try (Run plain = tool.args("--elb", moto.classic(), "--leave-on", "none")
                                .start()
                                .says("ready");
                        Run polling = tool.args("--elb", web).start().says("ready")) {
                    Thread.sleep(2_000);
                    double plainCpu = Measurements.cpu(plain.handle());
                    double pollingCpu = Measurements.cpu(polling.handle());
                    // The random part spreads the notice over the polling interval.
                    long idleMillis = 15_000 + ThreadLocalRandom.current().nextInt(1_000);
                    Thread.sleep(idleMillis);
                    addIdle(measured, plainName, plain, plainCpu, idleMillis);
                    addIdle(measured, pollingName, polling, pollingCpu, idleMillis);
                    long noticeAt = System.nanoTime();
                    metadata.spotNotice("terminate", Instant.now().plusSeconds(120));
                    awaitMembers(moto, web, 0, polling);
                    measured.add(pollingName, "notice to deregistered s", (System.nanoTime() - noticeAt) / 1e9);
                }
            }
        }
        return measured;
    }

    private static void addIdle(Measurements measured, String who, Run run, double cpuBefore, long idleMillis) {
        double cpuMillis = (Measurements.cpu(run.handle()) - cpuBefore) * 1_000;
        measured.add(who, "idle CPU %", 100 * cpuMillis / idleMillis);
        measured.addMemory(who, run.handle());
    }

    private static Map<String, ToolRunner> contestants() {
        // Each takes the load balancer's name and the instance's id as its last two arguments.
        Map<String, ToolRunner> map = ToolRunner.ways("elb-presence");
        map.replaceAll((name, tool) -> tail(String.join(" ", tool.words())));
        if (isThere("aws")) {
            map.put("sh, trap and awscli", ToolRunner.command("sh", "-c", SHELL, "sh"));
        }
        if (isThere("python3", "-c", "import boto3")) {
            map.put("python3 and boto3", ToolRunner.command("python3", "-c", BOTO3));
        }
        map.replaceAll((name, runner) -> runner.env("AWS_DEFAULT_REGION", Moto.REGION));
        return map;
    }

    /** Runs a command line with the last two arguments as options. */
    private static ToolRunner tail(String command) {
        return ToolRunner.command(
                "sh", "-c", "name=$1 id=$2; exec " + command + " --elb \"$name\" --instance-id \"$id\"", "sh");
    }

    /** A contestant that has registered the instance in a load balancer of its own. */
    private record Started(String who, String web, Run run, int calls) {}

    /** Starts the contestants in turn, lets all of them idle for the same period, and stops them in turn. */
    private static void measure(
            Measurements measured, Map<String, ToolRunner> contestants, TlsFront aws, Moto moto, String id)
            throws InterruptedException {
        List<Started> all = new ArrayList<>();
        for (Map.Entry<String, ToolRunner> c : contestants.entrySet()) {
            String web = moto.classic();
            int calls = aws.calls();
            long start = System.nanoTime();
            Run run = aws.serving(c.getValue()).args(web, id).start();
            awaitMembers(moto, web, 1, run);
            measured.add(c.getKey(), "start to registered s", (System.nanoTime() - start) / 1e9);
            // The contestant finishes its start before the next one needs the processors.
            Thread.sleep(500);
            all.add(new Started(c.getKey(), web, run, aws.calls() - calls));
        }
        // By then each has given back the memory that only the start needed.
        Thread.sleep(7_000);
        for (Started started : all) {
            try (Run run = started.run()) {
                measured.addMemory(started.who(), run.handle());
                int calls = aws.calls();
                long term = System.nanoTime();
                run.signal("TERM");
                while (moto.members(started.web()).contains(id)) {
                    Thread.sleep(2);
                }
                measured.add(started.who(), "SIGTERM to deregistered s", (System.nanoTime() - term) / 1e9);
                run.exit();
                measured.add(started.who(), "AWS calls", started.calls() + aws.calls() - calls);
            }
        }
    }

    /** Compares a registration that exits, including its read of the cordon, with one call from boto3, also with a round trip. */
    private static Measurements registrations(TlsFront aws, Moto moto, String id, int runs) {
        Measurements measured = new Measurements();
        String ours = ToolRunner.bundleRow("elb-presence");
        String theirs = "one call from python3 and boto3";
        for (int run = 1; run <= runs; run++) {
            System.err.printf("run %d: --register-only%n", run);
            for (Duration roundTrip : TlsFront.ROUND_TRIPS) {
                aws.roundTrip(roundTrip);
                ToolRunner.ways("elb-presence")
                        .forEach((name, tool) -> measured.addRun(
                                name, tool.args("--register-only", "--instance-id", id, "--elb", moto.classic()), aws));
                measured.addRatiosToBundle("elb-presence", aws::row);
                if (isThere("python3", "-c", "import boto3")) {
                    ToolRunner script = ToolRunner.command("python3", "-c", BOTO3_CALL, moto.classic(), id);
                    measured.addRun(theirs, script.env("AWS_DEFAULT_REGION", Moto.REGION), aws);
                    measured.addRatio(aws.row(ours), "relative to boto3", aws.row(theirs));
                }
            }
        }
        aws.roundTrip(Duration.ZERO);
        return measured;
    }

    private static Stream<Path> jars() {
        return ToolRunner.classPath("ElbPresence").stream()
                .filter(jar -> !jar.toString().contains("/cache/jars/"));
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            return 0;
        }
    }

    private static String pythonPackages() throws Exception {
        String sum =
                "import awscli, botocore, os; print('%.0f' % (sum(os.path.getsize(os.path.join(d, f)) for m in (awscli,"
                        + " botocore) for d, _, fs in os.walk(os.path.dirname(m.__file__)) for f in fs) / 2**20))";
        Run run = ToolRunner.command("python3", "-c", sum).run();
        return run.exit() == 0 ? run.out().strip() : "(not here)";
    }

    private static boolean isThere(String... command) {
        try {
            String[] probe = command.length > 1 ? command : new String[] {"sh", "-c", "command -v " + command[0]};
            return ToolRunner.command(probe).run().exit() == 0;
        } catch (RuntimeException e) {
            return false;
        }
    }
}
