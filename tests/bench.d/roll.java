///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Deploys to 12 hosts under load with rollcall roll and with Ansible, and times take-out and put-back.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.util.logging.config.file=/dev/null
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
//SOURCES ../src/main/java/io/github/rollcall/harness/traffic/*.java

import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.harness.traffic.DeployedFleet;
import io.github.rollcall.harness.traffic.WebFleet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The rows mostly wait, so they run at the same time. {@code ROLLCALL_BENCH_ROWS} selects rows by a regular expression. */
@NullMarked
class RollBench {
    private static final Duration STAGGER = Duration.ofSeconds(7);
    private static final Duration LONG_DELAY = Duration.ofMinutes(5);
    private static final Duration SHORT_DELAY = Duration.ofSeconds(30);
    private static final Duration FIRST_HEALTH_CHECKS = Duration.ofSeconds(10);

    private static final List<Duration> EQUAL = Collections.nCopies(12, Duration.ofSeconds(20));
    private static final List<Duration> UNEQUAL = Stream.of(20, 5, 60, 15, 45, 10, 30, 55, 25, 40, 35, 50)
            .map(Duration::ofSeconds)
            .toList();

    private record Figure(String name, double value) {}

    private record Row(String name, Callable<List<Figure>> scene) {}

    public static void main(String... args) throws InterruptedException {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 1;
        Pattern selection = Pattern.compile(System.getenv().getOrDefault("ROLLCALL_BENCH_ROWS", ""));
        List<Row> rows = rows(ToolRunner.bundled("rollcall"))
                .filter(row -> selection.matcher(row.name()).find())
                .toList();
        if (rows.isEmpty()) {
            System.err.println("ROLLCALL_BENCH_ROWS matches no row; a row has a name such as 'delay 30 s: Ansible'");
            System.exit(64);
        }
        Measurements measured = new Measurements();
        boolean isComplete = true;
        for (int run = 0; run < runs; run++) {
            isComplete &= playAtOnce(rows, measured);
        }
        System.out.printf("Deployments to 12 hosts, %d runs%n%s", runs, measured);
        System.exit(isComplete ? 0 : 1);
    }

    /** Returns true if every row was measured. */
    private static boolean playAtOnce(List<Row> rows, Measurements measured) throws InterruptedException {
        boolean isComplete = true;
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Map.Entry<Row, Future<List<Figure>>>> started = new ArrayList<>();
            for (Row row : rows) {
                started.add(Map.entry(row, threads.submit(() -> play(row))));
                Thread.sleep(STAGGER);
            }
            for (var entry : started) {
                try {
                    entry.getValue()
                            .get()
                            .forEach(one -> measured.add(entry.getKey().name(), one.name(), one.value()));
                } catch (ExecutionException reported) {
                    isComplete = false;
                }
            }
        }
        return isComplete;
    }

    private static List<Figure> play(Row row) throws Exception {
        try {
            List<Figure> figures = row.scene().call();
            System.err.printf("%s: %s%n", row.name(), figures);
            return figures;
        } catch (Exception e) {
            System.err.printf("%s: not measured: %s%n", row.name(), e);
            throw e;
        }
    }

    private static Stream<Row> rows(ToolRunner rollcall) {
        ToolRunner roll = rollcall.args("roll", "tg/" + DeployedFleet.GROUP, "--parallel", "25%");
        DeployedFleet.Deployer whole = (_, program, _) -> roll.args("--", program.toString(), "{}");
        DeployedFleet.Deployer shortened =
                (_, program, _) -> roll.args("--drain", "30s", "--", program.toString(), "{}");
        return Stream.of(
                deployment("delay 300 s: Ansible", LONG_DELAY, EQUAL, RollBench::ansible),
                deployment("delay 300 s: rollcall", LONG_DELAY, EQUAL, whole),
                deployment("delay 300 s: rollcall --drain 30s", LONG_DELAY, EQUAL, shortened),
                deployment("delay 30 s: Ansible", SHORT_DELAY, EQUAL, RollBench::ansible),
                deployment("delay 30 s: rollcall", SHORT_DELAY, EQUAL, whole),
                deployment("delay 30 s, commands of 5 to 60 s: Ansible", SHORT_DELAY, UNEQUAL, RollBench::ansible),
                deployment("delay 30 s, commands of 5 to 60 s: rollcall", SHORT_DELAY, UNEQUAL, whole),
                new Row("delay 300 s: one host", () -> outAndBack(rollcall, LONG_DELAY)),
                new Row("delay 30 s: one host", () -> outAndBack(rollcall, SHORT_DELAY)));
    }

    private static Row deployment(
            String name, Duration delay, List<Duration> commands, DeployedFleet.Deployer deployer) {
        return new Row(name, () -> {
            WebFleet.Result result = DeployedFleet.play(delay, commands, deployer);
            return List.of(
                    new Figure("time s", seconds(result.length())),
                    new Figure("failed", result.losses().failed()),
                    new Figure("sent", result.losses().sent()),
                    new Figure("client lag s", seconds(result.clientLag())));
        });
    }

    /** Runs Debian's Ansible. Its AWS modules use the Python on the PATH, which has boto3. */
    private static ToolRunner ansible(List<String> hosts, Path program, Path home) throws IOException {
        Path core = Servers.unpacked("ansible-core-whole").resolve("usr");
        return ToolRunner.command("/usr/bin/python3", core + "/bin/ansible-playbook")
                .args(
                        "--inventory",
                        Files.write(home.resolve("inventory"), hosts).toString())
                .args("--extra-vars", "deploy=%s group=%s".formatted(program, DeployedFleet.GROUP))
                .args(ToolRunner.root() + "/tests/bench.d/roll.yml")
                .env("PYTHONPATH", core + "/lib/python3/dist-packages")
                .env("ANSIBLE_COLLECTIONS_PATH", Servers.unpacked("ansible") + "/usr/lib/python3/dist-packages")
                .env("ANSIBLE_PIPELINING", "true")
                .env("HOME", home.toString())
                .env("LC_ALL", "C.UTF-8");
    }

    /** Measures the time that each command needs beyond the deregistration delay or the first health checks. */
    private static List<Figure> outAndBack(ToolRunner rollcall, Duration delay) {
        String host = "i-00000000000000001";
        try (StrictAws aws = StrictAws.inRealTime().lag(WebFleet.READ_LAG)) {
            aws.targetGroup("web")
                    .deregistrationDelay(delay)
                    .healthyAfter(FIRST_HEALTH_CHECKS)
                    .with(host, "i-00000000000000002");
            aws.instance(host).addresses("10.0.0.1");
            Duration out = timeOf(rollcall.aws(aws.url()).args("take-out", host));
            Duration back = timeOf(rollcall.aws(aws.url()).args("put-back", host));
            return List.of(
                    new Figure("take-out adds s", seconds(out.minus(delay))),
                    new Figure("put-back adds s", seconds(back.minus(FIRST_HEALTH_CHECKS))));
        }
    }

    private static Duration timeOf(ToolRunner command) {
        long start = System.nanoTime();
        try (ToolRunner.Run run = command.start()) {
            if (run.exit(ToolRunner.LONG_PATIENCE) != 0) {
                throw new IllegalStateException(run.toString());
            }
            return Duration.ofNanos(System.nanoTime() - start);
        }
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }
}
