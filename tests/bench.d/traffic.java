///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Counts the requests that fail while hosts restart or leave, with and without elb-presence and lbmanager.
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
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.traffic.Contender;
import io.github.rollcall.harness.traffic.Losses;
import io.github.rollcall.harness.traffic.ManagedFleet;
import io.github.rollcall.harness.traffic.ReplacedFleet;
import io.github.rollcall.harness.traffic.Scene;
import io.github.rollcall.harness.traffic.WebFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Plays every scene with every contender. {@code ROLLCALL_BENCH_ROWS} selects rows by a regular expression. A busy machine distorts
 * the counts: a daemon that starts slowly prolongs an outage, and a script that exits slowly gives the load balancer more time.
 */
@NullMarked
class TrafficBench {
    /** The scenes mostly wait, so they overlap. Their starts are spread out, so that few daemons start at the same time. */
    private static final Duration STAGGER = Duration.ofSeconds(7);

    private static final int MOST_AT_ONCE = 12;
    private static final Duration LONGEST_CLIENT_LAG = Duration.ofSeconds(1);

    private record Row(String name, Callable<WebFleet.Result> scene) {
        WebFleet.Result play() throws Exception {
            WebFleet.Result result = scene.call();
            if (result.clientLag().compareTo(LONGEST_CLIENT_LAG) > 0) {
                throw new IllegalStateException("the machine is too busy: a request was sent "
                        + result.clientLag().toMillis() + " ms late");
            }
            System.err.printf(
                    "%s: %d of %d requests failed%n",
                    name(), result.losses().failed(), result.losses().sent());
            return result;
        }
    }

    public static void main(String... args) throws InterruptedException {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 1;
        List<Row> rows = rows(Pattern.compile(System.getenv().getOrDefault("ROLLCALL_BENCH_ROWS", "")));
        if (rows.isEmpty()) {
            System.err.println("ROLLCALL_BENCH_ROWS matches no row; a row has a name such as 'scale-in: no tool'");
            System.exit(64);
        }
        ExecutorService threads = Executors.newFixedThreadPool(MOST_AT_ONCE);
        List<Map.Entry<Row, Future<WebFleet.Result>>> started = new ArrayList<>();
        for (int run = 1; run <= runs; run++) {
            for (Row row : rows) {
                started.add(Map.entry(row, threads.submit(row::play)));
                Thread.sleep(STAGGER.toMillis());
            }
        }
        Measurements measured = new Measurements();
        int exitCode = 0;
        for (var entry : started) {
            try {
                add(measured, entry.getKey().name(), entry.getValue().get());
            } catch (ExecutionException e) {
                System.err.printf("%s: not measured: %s%n", entry.getKey().name(), e.getCause());
                exitCode = 1;
            }
        }
        System.out.printf("Requests through HAProxy, %d runs%n%s", runs, measured);
        System.exit(exitCode);
    }

    private static List<Row> rows(Pattern selection) {
        return Stream.concat(ofElbPresence(), ofLbManager())
                .filter(row -> selection.matcher(row.name()).find())
                .toList();
    }

    private static Stream<Row> ofLbManager() {
        ToolRunner tool = ToolRunner.bundled("lbmanager");
        String immediately = "--policy sync --switch-timeout 0";
        Map<String, Optional<ToolCommand>> contenders = new LinkedHashMap<>();
        contenders.put("no tool", Optional.empty());
        contenders.put("lbmanager", Optional.of(tool));
        contenders.put("lbmanager " + immediately, Optional.of(tool.args(immediately.split(" ", -1))));
        return Stream.concat(
                Stream.of(ManagedFleet.Change.values())
                        .flatMap(change ->
                                contenders.entrySet().stream().map(one -> row(change, one.getKey(), one.getValue()))),
                contenders.entrySet().stream()
                        .map(one -> new Row(
                                ReplacedFleet.TITLE + ": " + one.getKey(), () -> ReplacedFleet.play(one.getValue()))));
    }

    private static Row row(ManagedFleet.Change change, String contender, Optional<ToolCommand> tool) {
        return new Row(change.title() + ": " + contender, () -> ManagedFleet.play(change, tool));
    }

    private static Stream<Row> ofElbPresence() {
        ToolRunner tool = ToolRunner.bundled("elb-presence");
        List<Contender> contenders = List.of(
                Contender.NO_TOOL,
                Contender.boto3(),
                Contender.withCommand(tool),
                Contender.unit(tool),
                Contender.unit(tool, "--no-take-turns"),
                Contender.unit(tool, "--no-soft-drain"));
        boolean isRoot = "root".equals(System.getProperty("user.name"));
        if (!isRoot) {
            System.err.println("skipped, because it needs root: " + Scene.API_DOWN.title());
        }
        return Stream.of(Scene.values())
                .filter(scene -> isRoot || scene != Scene.API_DOWN)
                .flatMap(scene -> contenders.stream()
                        .map(contender -> new Row(
                                scene.title() + ": " + contender.name(), () -> WebFleet.play(scene, contender))));
    }

    private static void add(Measurements measured, String row, WebFleet.Result result) {
        Losses losses = result.losses();
        measured.add(row, "failed", losses.failed());
        measured.add(row, "outage s", losses.outage().toMillis() / 1e3);
        measured.add(row, "sent", losses.sent());
        measured.add(row, "scene s", result.length().toMillis() / 1e3);
        result.exitCodes().stream()
                .max(Integer::compare)
                .ifPresent(code -> measured.add(row, "highest exit code", code));
    }
}
