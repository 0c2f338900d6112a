///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION lbmanager: how soon, how many calls, at rest, and under faults; beside a shell loop of etcdctl and
// awscli.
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

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.BenchParts;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.StandInElb;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.TextTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;

class LbManagerBench {
    private static final Duration ADDED = Duration.ofMillis(50);
    /** One AWS call an event, as such a loop is written. */
    private static final String SHELL = """
            etcdctl watch --prefix /lbManager/elb/ | while read -r event; do
              read -r key; if [ "$event" = PUT ]; then read -r value; else read -r value; fi
              member=${key##*/} rest=${key%/*/*} name=${rest##*/}
              if [ "$event" = PUT ]; then verb=register-instances-with; else verb=deregister-instances-from; fi
              aws elb $verb-load-balancer --load-balancer-name "$name" --instances "$member" >/dev/null
            done
            """;

    /** What a cron job does: the keys, the members, and what is missing put in. */
    private static final String SHELL_ONCE = """
            want=$(etcdctl get --prefix --keys-only /lbManager/elb/ | sed -n 's|.*/||p' | sort)
            have=$(aws elb describe-load-balancers --load-balancer-names "$1" --output text --query \
              'LoadBalancerDescriptions[0].Instances[].InstanceId' | tr '\\t' '\\n' | sort)
            aws elb register-instances-with-load-balancer --load-balancer-name "$1" --instances \
              $(printf '%s\\n' "$want" | grep -vxF "${have:-none}") >/dev/null
            """;

    private static final String BOTO3 = "one call from python3 and boto3";
    private static final String BOTO3_CALL = """
            import boto3, sys
            boto3.client("elb").register_instances_with_load_balancer(
                LoadBalancerName=sys.argv[1], Instances=[{"InstanceId": sys.argv[2]}])
            """;

    private final Measurements once = new Measurements();
    private final Measurements measured = new Measurements();
    private final Measurements atRest = new Measurements();
    private final Measurements scale = new Measurements();

    /**
     * Runs the parts that {@code ROLLCALL_BENCH_PARTS} names: resync, load, once and scale by default, or also speed, rest and faults.
     * {@code ROLLCALL_BENCH_KEYS} lists the numbers of keys for scale. The part faults uses plain HTTP.
     */
    public static void main(String... args) throws Exception {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 5;
        List<String> parts = BenchParts.selected(
                System.getenv(), List.of("resync", "load", "once", "scale"), "speed", "rest", "faults");
        LbManagerBench bench = new LbManagerBench();
        if (begins("resync", parts)) {
            System.out.printf(
                    "key written to AWS call; 1,000 load balancers of 100 members, --resync 10s%n%s%n",
                    measureResync());
        }
        if (begins("load", parts)) {
            System.out.printf("key written or deleted to AWS call, with the default --aws-rate%n%s%n", measureLoad());
        }
        if (begins("speed", parts)) {
            for (int run = -1; run < runs; run++) {
                for (boolean slow : new boolean[] {false, true}) {
                    bench.measure(slow, run < 0 ? new Measurements() : bench.measured);
                }
            }
            bench.measureShell();
            System.out.printf("lbmanager, %d runs in turn after one that does not count%n%s%n", runs, bench.measured);
        }
        if (begins("once", parts)) {
            bench.measureOnce(runs);
        }
        if (begins("rest", parts)) {
            for (int balancers : new int[] {10, 100, 1_000}) {
                bench.measureRest(balancers, false);
            }
            bench.measureRest(1_000, true);
            System.out.printf(
                    "at rest, load balancers of 100 members, each figure of one --resync%n%s%n", bench.atRest);
        }
        if (begins("scale", parts)) {
            for (String keys : System.getenv()
                    .getOrDefault("ROLLCALL_BENCH_KEYS", "500000")
                    .split(",")) {
                for (Map.Entry<String, ToolRunner> way :
                        ToolRunner.ways("lbmanager").entrySet()) {
                    bench.measureScale(Integer.parseInt(keys), way.getKey(), way.getValue());
                }
            }
            System.out.printf("at scale, load balancers of 100 members, --resync 10s%n%s%n", bench.scale);
        }
        if (begins("faults", parts)) {
            System.out.printf("under faults, --resync 10s%n%s", new Faults().measure());
        }
        System.exit(0);
    }

    private static boolean begins(String part, List<String> parts) {
        if (parts.contains(part)) {
            System.err.println("lbmanager: measuring " + part);
        }
        return parts.contains(part);
    }

    /** Creates load balancers that match their keys. Each has 100 members of its own, with IDs of the real length. */
    private static void populate(StandInElb aws, EtcdServer etcd, int balancers) {
        Stream.Builder<String> keys = Stream.builder();
        for (int n = 0; n < balancers; n++) {
            Set<String> members = IntStream.range(n * 100, n * 100 + 100)
                    .mapToObj("i-%017x"::formatted)
                    .collect(Collectors.toSet());
            aws.make(List.of(name(n)), members);
            for (String member : members) {
                keys.add(key(name(n), member));
            }
        }
        putAll(etcd, keys.build());
    }

    // --- new keys during resyncs

    private static final String[] RESYNC_COLUMNS = {
        "", "keys", "median ms", "p99 ms", "p99/median", "RSS MiB", "anonymous MiB", "peak MiB", "CPU s"
    };

    private static void addResync(TextTable table, String row, ToolRunner tool, int keys) throws Exception {
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            populate(aws, etcd, 1_000);
            try (Run run = profiled(tool, aws, etcd, "--resync", "10s").start()) {
                says(run, "lbmanager: ready");
                // The first calls of a JVM are slower, and a daemon runs for a long time.
                latencies(aws, etcd, 0, 50);
                double cpu = Measurements.cpu(run.handle());
                addLatencies(table, row, latencies(aws, etcd, 50, keys), run, cpu);
            }
        }
    }

    private static TextTable measureResync() throws Exception {
        TextTable table = new TextTable(RESYNC_COLUMNS);
        // The simulated AWS and the client of etcd run in this JVM, and would slow down the first row.
        addResync(new TextTable(RESYNC_COLUMNS), "warm-up", ToolRunner.bundled("lbmanager"), 150);
        for (Map.Entry<String, ToolRunner> way : ToolRunner.ways("lbmanager").entrySet()) {
            addResync(table, way.getKey(), way.getValue(), 350);
        }
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            aws.make(names(410), Set.of());
            if (awscli()) {
                try (Run run = withEtcdctl(ToolRunner.command("sh", "-c", SHELL), aws, etcd)
                        .start()) {
                    // The loop does not report when it has begun to watch.
                    while (!aws.has(name(0), member(999))) {
                        etcd.put(key(name(0), member(999)), "");
                        Thread.sleep(2_000);
                    }
                    double[] millis = latencies(aws, etcd, 400, 410);
                    table.row(
                            "etcdctl watch and awscli",
                            millis.length,
                            "%.1f".formatted(percentile(millis, 50)),
                            "",
                            "",
                            "",
                            "",
                            "",
                            "");
                }
            }
        }
        return table;
    }

    /** Writes a key for each load balancer in a range, ten per second, and returns the sorted latencies in milliseconds. */
    private static double[] latencies(StandInElb aws, EtcdServer etcd, int from, int to) throws InterruptedException {
        double[] millis = new double[to - from];
        for (int n = from; n < to; n++) {
            String name = name(n);
            long start = System.nanoTime();
            etcd.put(key(name, member(1)), "");
            aws.await(() -> aws.has(name, member(1)));
            millis[n - from] = seconds(start) * 1_000;
            Thread.sleep(100);
        }
        Arrays.sort(millis);
        return millis;
    }

    private static void addLatencies(TextTable table, String who, double[] millis, Run run, double cpuBefore) {
        double median = percentile(millis, 50);
        double p99 = percentile(millis, 99);
        table.row(
                who,
                millis.length,
                "%.1f".formatted(median),
                "%.1f".formatted(p99),
                "%.1f".formatted(p99 / median),
                "%.0f".formatted(Measurements.rss(run.handle())),
                "%.0f".formatted(Measurements.anonymous(run.handle())),
                "%.0f".formatted(Measurements.peak(run.handle())),
                "%.1f".formatted(Measurements.cpu(run.handle()) - cpuBefore));
    }

    private static double percentile(double[] sorted, int percent) {
        return sorted[(sorted.length * percent + 99) / 100 - 1];
    }

    /** Returns the command of a daemon. It inherits {@code ROLLCALL_JAVA_OPTIONS}, for profiling. */
    private static ToolRunner profiled(ToolRunner tool, StandInElb aws, EtcdServer etcd, String... args) {
        return withEtcdctl(tool, aws, etcd)
                .env("ROLLCALL_JAVA_OPTIONS", System.getenv().getOrDefault("ROLLCALL_JAVA_OPTIONS", ""))
                .args("--aws-rate", "50")
                .args(args);
    }

    private static String who(String what, boolean slow) {
        return what + (slow ? ", 50 ms added" : "");
    }

    private static ToolRunner manager(StandInElb aws, EtcdServer etcd, String... args) {
        return aws.https()
                .serving(ToolRunner.bundled("lbmanager"))
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("--aws-rate", "50")
                .args(args);
    }

    private static String name(int n) {
        return "web-%04d".formatted(n);
    }

    private static String member(int n) {
        return "i-%08x".formatted(n);
    }

    private static Set<String> members(int count) {
        return IntStream.range(0, count)
                .mapToObj(LbManagerBench::member)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(LbManagerBench::name).toList();
    }

    private static String key(String name, String member) {
        return "/lbManager/elb/" + Moto.REGION + "/" + name + "/multiple/" + member;
    }

    /** As many keys, a hundred a transaction, some of which are under way at once. */
    private static void putAll(EtcdServer etcd, Stream<String> keys) {
        List<String> all = keys.toList();
        try (EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            IntStream.range(0, (all.size() - 1) / EtcdTransaction.MOST + 1)
                    .mapToObj(n ->
                            all.subList(n * EtcdTransaction.MOST, Math.min(all.size(), (n + 1) * EtcdTransaction.MOST)))
                    .parallel()
                    .forEach(some -> {
                        EtcdTransaction puts = connection.transaction();
                        some.forEach(key -> puts.put(key, ""));
                        puts.commit();
                    });
        }
    }

    // --- changes beside polls of health

    private static final Duration BETWEEN_KEYS = Duration.ofMillis(200);

    private static TextTable measureLoad() throws Exception {
        TextTable table = new TextTable("", "changes", "median ms", "p99 ms");
        addLoad(table, "5 new keys per second, --resync 10s", newKeys());
        addLoad(table, "a deletion elsewhere, keys replaced in 200 target groups", unrelatedDeletions());
        return table;
    }

    private static void addLoad(TextTable table, String row, double[] millis) {
        Arrays.sort(millis);
        table.row(
                row, millis.length, "%.1f".formatted(percentile(millis, 50)), "%.1f".formatted(percentile(millis, 99)));
    }

    /** Each key is for another classic load balancer, and its member is in service at once. */
    private static double[] newKeys() throws Exception {
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            populate(aws, etcd, 350);
            try (Run run = withEtcdctl(ToolRunner.bundled("lbmanager"), aws, etcd)
                    .args("--resync", "10s")
                    .start()) {
                says(run, "lbmanager: ready");
                double[] millis = new double[350];
                for (int n = 0; n < millis.length; n++) {
                    String name = name(n);
                    long start = System.nanoTime();
                    etcd.put(key(name, member(1)), "");
                    aws.await(() -> aws.has(name, member(1)));
                    millis[n] = seconds(start) * 1_000;
                    Thread.sleep(BETWEEN_KEYS);
                }
                // The first calls of a JVM are slower, and a daemon runs for a long time.
                return Arrays.copyOfRange(millis, 50, millis.length);
            }
        }
    }

    /**
     * Replaces the keys of 200 target groups within 40 seconds, with members that stay unhealthy. Meanwhile, and for 40 more seconds, it
     * deletes a key of another group every 4 seconds. AWS's own limits are off, because it allows only 4 changes per second.
     */
    private static double[] unrelatedDeletions() throws Exception {
        Set<String> others = members(21);
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection connection = EtcdServer.connect(etcd.url());
                StrictAws aws = StrictAws.inRealTime().withoutLimits()) {
            names(200).forEach(name -> aws.targetGroup(name).with(member(0)).failHealthChecks(member(1)));
            Balancer other = aws.targetGroup("other").with(others.toArray(String[]::new));
            putAll(
                    etcd,
                    Stream.concat(
                            names(200).stream().map(name -> groupKey(name, member(0))),
                            others.stream().map(id -> groupKey("other", id))));
            ToolRunner manager = ToolRunner.bundled("lbmanager")
                    .aws(aws.url())
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
            try (Run run = manager.start()) {
                says(run, "lbmanager: ready");
                // lbmanager is ready before it has read all groups, and a key of an unread group costs two more
                // requests.
                while (aws.calls("DescribeTargetHealth").size() <= 200 && run.isAlive()) {
                    Thread.sleep(100);
                }
                Thread replacing = Thread.ofPlatform().start(() -> replaceKeys(etcd));
                double[] millis = new double[others.size() - 1];
                for (int n = 0; n < millis.length; n++) {
                    Thread.sleep(4_000);
                    long start = System.nanoTime();
                    connection
                            .transaction()
                            .delete(groupKey("other", member(n)))
                            .commit();
                    while (other.state(member(n)).isRegistered() && run.isAlive()) {
                        Thread.sleep(1);
                    }
                    millis[n] = seconds(start) * 1_000;
                }
                replacing.join();
                if (other.registered().size() != 1) {
                    throw new IllegalStateException("lbmanager has not deregistered the members: " + run);
                }
                return millis;
            }
        }
    }

    private static void replaceKeys(EtcdServer etcd) {
        try (EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            long start = System.nanoTime();
            for (int n = 0; n < 200; n++) {
                connection
                        .transaction()
                        .put(groupKey(name(n), member(1)), "")
                        .delete(groupKey(name(n), member(0)))
                        .commit();
                LockSupport.parkNanos(start + BETWEEN_KEYS.toNanos() * (n + 1) - System.nanoTime());
            }
        }
    }

    private static String groupKey(String name, String member) {
        return "/lbManager/alb/" + Moto.REGION + "/" + name + "/multiple/" + member;
    }

    // --- how soon, with how many calls

    private void measure(boolean slow, Measurements into) throws Exception {
        String who = who("lbmanager", slow);
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            aws.delay(slow ? ADDED : Duration.ZERO);
            aws.make(names(100), Set.of());
            putAll(etcd, names(100).stream().flatMap(n -> members(10).stream().map(m -> key(n, m))));
            long start = System.nanoTime();
            try (Run run = manager(aws, etcd).start()) {
                run.says("initial keys loaded");
                long read = System.nanoTime();
                aws.await(() -> aws.size() == 1_000);
                into.add(who, "100x10 cold: from start s", seconds(start));
                into.add(who, "from keys read s", seconds(read));
                into.add(who, "calls", aws.calls());
                run.says("ready");

                String burst = name(0);
                int before = aws.calls();
                long first = System.nanoTime();
                for (int i = 0; i < 200; i++) {
                    etcd.put(key(burst, member(1_000 + i)), "");
                }
                long put = System.nanoTime();
                aws.await(() -> aws.size(burst) == 210);
                into.add(who, "200 keys: s", seconds(first));
                into.add(who, "after last put s", seconds(put));
                into.add(who, "calls ", aws.calls() - before);

                String large = name(1);
                before = aws.calls();
                first = System.nanoTime();
                putAll(etcd, IntStream.range(0, 2_500).mapToObj(i -> key(large, member(10_000 + i))));
                aws.await(() -> aws.size(large) == 2_510);
                into.add(who, "2,500 keys: s", seconds(first));
                into.add(who, "calls  ", aws.calls() - before);
            }
        }
        putToVisible(slow, into);
    }

    /** One key after the other, slowly enough for --aws-rate. */
    private void putToVisible(boolean slow, Measurements into) throws Exception {
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            aws.delay(slow ? ADDED : Duration.ZERO);
            aws.make(names(1), Set.of());
            etcd.put(key(name(0), member(0)), "");
            try (Run run = manager(aws, etcd).start()) {
                aws.await(() -> aws.size() == 1);
                run.says("ready");
                for (int i = 1; i <= 200; i++) {
                    String id = member(i);
                    Thread.sleep(50);
                    long start = System.nanoTime();
                    etcd.put(key(name(0), id), "");
                    aws.await(() -> aws.has(name(0), id));
                    // The first calls of a JVM are slower; a manager runs for long.
                    if (i > 100) {
                        into.add(who("lbmanager", slow), "put to visible ms", seconds(start) * 1_000);
                    }
                }
            }
        }
    }

    private void measureShell() throws Exception {
        if (!awscli()) {
            return;
        }
        String who = "etcdctl watch and awscli";
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            aws.make(names(1), Set.of());
            ToolRunner shell = withEtcdctl(ToolRunner.command("sh", "-c", SHELL), aws, etcd);
            try (Run run = shell.start()) {
                // It tells nobody that it watches; what was put before is missed.
                while (!aws.has(name(0), member(999))) {
                    etcd.put(key(name(0), member(999)), "");
                    Thread.sleep(2_000);
                }
                for (int i = 0; i < 20; i++) {
                    String id = member(i);
                    long start = System.nanoTime();
                    etcd.put(key(name(0), id), "");
                    aws.await(() -> aws.has(name(0), id));
                    measured.add(who, "put to visible ms", seconds(start) * 1_000);
                }
                int before = aws.calls();
                long first = System.nanoTime();
                for (int i = 0; i < 200; i++) {
                    etcd.put(key(name(0), member(1_000 + i)), "");
                }
                aws.await(() -> aws.size(name(0)) == 221);
                measured.add(who, "200 keys: s", seconds(first));
                measured.add(who, "calls ", aws.calls() - before);
            }
        }
    }

    private void measureOnce(int runs) throws Exception {
        Map<String, ToolRunner> contestants = ToolRunner.ways("lbmanager");
        contestants.replaceAll((name, tool) -> tool.args("--once"));
        if (awscli()) {
            contestants.put("etcdctl get and awscli", ToolRunner.command("sh", "-c", SHELL_ONCE, "sh", name(0)));
        }
        if (ToolRunner.command("python3", "-c", "import boto3").run().exit() == 0) {
            contestants.put(BOTO3, ToolRunner.command("python3", "-c", BOTO3_CALL, name(0), member(1)));
        }
        try (EtcdServer etcd = EtcdServer.start();
                EtcdServer secureEtcd = EtcdServer.startWithTls();
                StandInElb aws = StandInElb.start()) {
            for (String member : members(2)) {
                etcd.put(key(name(0), member), "");
                secureEtcd.put(key(name(0), member), "");
            }
            contestants.put(
                    ToolRunner.bundleRow("lbmanager") + ", etcd with TLS",
                    ToolRunner.bundled("lbmanager")
                            .args("--once", "--endpoints", secureEtcd.url().toString())
                            .args(secureEtcd.tlsOptions()));
            for (int run = -1; run < runs; run++) {
                for (Duration roundTrip : TlsFront.ROUND_TRIPS) {
                    aws.https().roundTrip(roundTrip);
                    runEachOnce(contestants, aws, etcd, run < 0 ? new Measurements() : once);
                }
            }
        }
        System.out.printf("--once, with one member to register%n%s%n", once);
    }

    private static void runEachOnce(
            Map<String, ToolRunner> contestants, StandInElb aws, EtcdServer etcd, Measurements into) {
        TlsFront https = aws.https();
        contestants.forEach((who, tool) -> {
            aws.make(names(1), members(1));
            into.addRun(who, withEtcdctl(tool, aws, etcd), https);
            if (aws.size(name(0)) != 2) {
                throw new IllegalStateException(who + " has not registered the member");
            }
        });
        into.addRatiosToBundle("lbmanager", https::row);
        if (contestants.containsKey(BOTO3)) {
            contestants.keySet().forEach(who -> into.addRatio(https.row(who), "relative to boto3", https.row(BOTO3)));
        }
    }

    private static boolean awscli() {
        return ToolRunner.command("sh", "-c", "command -v aws").run().exit() == 0;
    }

    private static ToolRunner withEtcdctl(ToolRunner tool, StandInElb aws, EtcdServer etcd) {
        Path client = Servers.unpacked("etcd-client").resolve("usr/bin");
        return aws.https()
                .serving(tool)
                .env("ETCDCTL_API", "3")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .env("PATH", client + ":" + System.getenv("PATH"));
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / 1e9;
    }

    // --- at rest

    private void measureRest(int balancers, boolean slow) throws Exception {
        String who = who(String.format("%,d load balancers", balancers), slow);
        int resync = 10;
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            aws.delay(slow ? ADDED : Duration.ZERO);
            aws.make(names(balancers), members(100));
            putAll(
                    etcd,
                    names(balancers).stream().flatMap(n -> members(100).stream().map(m -> key(n, m))));
            try (Run run = manager(aws, etcd, "--resync", resync + "s").start()) {
                run.says("ready");
                // The start is over after the first of them.
                Thread.sleep(resync * 1_000L + 2_000);
                for (int i = 0; i < 3; i++) {
                    int calls = aws.calls();
                    double cpu = Measurements.cpu(run.handle());
                    Thread.sleep(resync * 1_000L);
                    atRest.add(who, "AWS calls", aws.calls() - calls);
                    atRest.add(who, "CPU s", Measurements.cpu(run.handle()) - cpu);
                    atRest.addMemory(who, run.handle());
                }
            }
        }
    }

    // --- at scale

    private void measureScale(int keys, String way, ToolRunner tool) throws Exception {
        String who = String.format("%,d keys: %s", keys, way);
        int resync = 10;
        try (EtcdServer etcd = EtcdServer.start();
                StandInElb aws = StandInElb.start()) {
            populate(aws, etcd, keys / 100);
            ToolRunner manager = profiled(tool, aws, etcd, "--resync", resync + "s");
            long start = System.nanoTime();
            try (Run run = manager.start()) {
                says(run, "lbmanager: ready");
                scale.add(who, "start to ready s", seconds(start));
                Thread.sleep(resync * 1_000L);
                int calls = aws.calls();
                double cpu = Measurements.cpu(run.handle());
                Thread.sleep(resync * 1_000L);
                scale.add(who, "AWS calls a resync", aws.calls() - calls);
                scale.add(who, "CPU s a resync", Measurements.cpu(run.handle()) - cpu);
                for (double millis : latencies(aws, etcd, 0, Math.min(30, keys / 100))) {
                    scale.add(who, "put to visible ms", millis);
                }
                scale.addMemory(who, run.handle());
                scale.add(who, "peak MiB", Measurements.peak(run.handle()));
            }
        }
    }

    /** However long it takes, on a busy machine. */
    private static void says(Run run, String text) throws InterruptedException {
        while (run.count(text) == 0 && run.isAlive()) {
            Thread.sleep(10);
        }
    }

    // --- faults, on moto

    /** One load balancer with two members; a fault, a key that is put meanwhile, and how long it takes when it is over. */
    private static final class Faults {
        private static final int SECONDS = 5;

        private final Moto moto = Moto.start();
        private final TextTable table = new TextTable("FAULT", "WHAT LBMANAGER SAID FIRST", "RIGHT AGAIN");

        private interface Step {
            void run(Scene scene) throws Exception;
        }

        /** What a fault is played in. */
        private final class Scene implements AutoCloseable {
            final EtcdServer etcd = EtcdServer.start();
            final AwsProxy aws = AwsProxy.before(moto);
            final String web = moto.classic();
            final String old = moto.instance().instanceId();
            final String fresh = moto.instance().instanceId();
            Run manager;
            Run standBy;

            Run start(String... args) {
                return ToolRunner.bundled("lbmanager")
                        .aws(aws.url())
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .args("--resync", "10s")
                        .args(args)
                        .start();
            }

            void put(String id) {
                etcd.put(key(web, id), "");
            }

            List<String> members() {
                return moto.members(web);
            }

            void rest() throws InterruptedException {
                Thread.sleep(SECONDS * 1_000L);
            }

            @Override
            public void close() {
                manager.close();
                if (standBy != null) {
                    standBy.close();
                }
                aws.close();
                etcd.close();
            }
        }

        TextTable measure() throws Exception {
            fault(
                    "AWS throttles every call for 5 s",
                    s -> s.aws.throttle(AwsProxy.ANY, AwsProxy.ALWAYS),
                    s -> s.aws.heal());
            fault("AWS answers 503 for 5 s", s -> s.aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS), s -> s.aws.heal());
            fault("AWS breaks connections for 5 s", s -> s.aws.cut(AwsProxy.ANY, AwsProxy.ALWAYS), s -> s.aws.heal());
            fault(
                    "AWS does not answer for 5 s",
                    s -> s.aws.delay(AwsProxy.ANY, AwsProxy.ALWAYS, Duration.ofSeconds(8)),
                    s -> s.aws.heal());
            fault("IAM refuses for 5 s", s -> s.aws.refuse(AwsProxy.ANY, AwsProxy.ALWAYS), s -> s.aws.heal());
            fault(
                    "the load balancer is deleted, and made again after 5 s",
                    s -> moto.elb.deleteLoadBalancer(r -> r.loadBalancerName(s.web)),
                    s -> moto.classic(s.web));
            afterwards("etcd is killed, and started after 5 s", s -> {
                s.etcd.kill();
                s.rest();
                s.etcd.startAgain();
            });
            afterwards("etcd does not answer for 5 s", s -> {
                s.etcd.freeze();
                s.rest();
                s.etcd.thaw();
            });
            fault("a member is taken out by hand", s -> {}, s -> {
                await(s, s.old, s.fresh);
                moto.elb.deregisterInstancesFromLoadBalancer(r -> r.loadBalancerName(s.web)
                        .instances(Instance.builder().instanceId(s.old).build()));
            });
            fault("what it watched is compacted while it is paused", s -> s.manager.signal("STOP"), s -> {
                s.put(s.fresh);
                s.etcd.compact();
                s.manager.signal("CONT");
            });
            fault(
                    "kill -9 while AWS answers 503, and started again",
                    s -> s.aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS),
                    s -> {
                        s.manager.close();
                        s.aws.heal();
                        s.manager = s.start();
                    });
            ha("--ha --ttl 5s: the leader is killed", s -> s.manager.close());
            ha("--ha --ttl 5s: the leader is paused", s -> s.manager.signal("STOP"));
            moto.close();
            return table;
        }

        /** @param fault begins it; the key is put after that @param end ends it, after a while */
        private void fault(String what, Step fault, Step end) throws Exception {
            try (Scene s = new Scene()) {
                s.put(s.old);
                s.manager = s.start().says("lbmanager: ready");
                await(s, s.old);
                Run first = s.manager;
                int before = first.err().length();
                fault.run(s);
                s.put(s.fresh);
                s.rest();
                end.run(s);
                row(what, first, before, s);
            }
        }

        /** The key is put when the fault is over. */
        private void afterwards(String what, Step fault) throws Exception {
            try (Scene s = new Scene()) {
                s.put(s.old);
                s.manager = s.start().says("lbmanager: ready");
                await(s, s.old);
                int before = s.manager.err().length();
                fault.run(s);
                s.put(s.fresh);
                row(what, s.manager, before, s);
            }
        }

        private void ha(String what, Step fault) throws Exception {
            try (Scene s = new Scene()) {
                s.put(s.old);
                s.manager = s.start("--ha", "--ttl", "5s").says("lbmanager: ready");
                await(s, s.old);
                s.standBy = s.start("--ha", "--ttl", "5s").says("lbmanager: ready");
                fault.run(s);
                s.put(s.fresh);
                row(what, s.standBy, s.standBy.err().length(), s);
                s.manager.signal("CONT");
            }
        }

        private void row(String what, Run who, int before, Scene s) throws InterruptedException {
            long start = System.nanoTime();
            await(s, s.old, s.fresh);
            double seconds = seconds(start);
            String words = who.err()
                    .substring(before)
                    .lines()
                    .filter(line -> line.matches(".*: (error|warning): .*"))
                    .findFirst()
                    .orElse("-")
                    .replace(s.web, "web");
            table.row(what, words, "after %.1f s".formatted(seconds));
        }

        private static void await(Scene s, String... ids) throws InterruptedException {
            List<String> expected = Stream.of(ids).sorted().toList();
            for (long i = 0; !s.members().equals(expected); i++) {
                if (i > 12_000) {
                    throw new IllegalStateException(s.manager.toString());
                }
                Thread.sleep(10);
            }
        }
    }
}
