///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Compares backup and restore by etcd-aws-cluster with etcdctl plus the AWS CLI.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
// The bucket is in this heap. Its pages are mapped in advance, so that no measured run pays for that.
//RUNTIME_OPTIONS -XX:+UseG1GC -Xms4g -XX:MaxRAMPercentage=50 -XX:+AlwaysPreTouch
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall:0.22.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.3
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import com.google.gson.JsonObject;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.PacedBucket;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** ROLLCALL_BENCH_MB lists the database sizes in MB. The default is "100,1000". */
@NullMarked
class EtcdBackupBench {
    private static final String THEIRS = "etcdctl and aws s3 cp";
    private static final String STORE = "s3://" + PacedBucket.NAME;
    private static final Duration ROUND_TRIP = Duration.ofMillis(30);
    private static final long BYTES_PER_SECOND = 80_000_000;

    /** Values have a random size below this limit. A database of a few large values would be checked unrealistically fast. */
    private static final int VALUE_BYTES = 4_000;

    private static final int PUTS_PER_TRANSACTION = 128;

    /** Both methods check the structure of the database before the backup becomes visible. */
    private static final String SAVE = """
            etcdctl "$@" snapshot save "$FOLDER/snapshot.db"
            etcdctl snapshot status "$FOLDER/snapshot.db"
            aws s3 cp --quiet --sse AES256 "$FOLDER/snapshot.db" "$STORE/snapshot.db"
            rm "$FOLDER/snapshot.db"
            """;

    private static final String RESTORE = """
            aws s3 cp --quiet "$STORE/snapshot.db" "$FOLDER/snapshot.db"
            etcdctl snapshot restore "$FOLDER/snapshot.db" --data-dir "$1"
            rm "$FOLDER/snapshot.db"
            """;

    private record Method(ToolRunner backUp, ToolRunner restore) {}

    private final Map<String, Method> methods = new LinkedHashMap<>();
    private final Random random = new Random(1);
    private final Path folder;
    private final EtcdServer etcd;
    private final EtcdLab.Node node;
    private final TlsFront aws;
    private final PacedBucket bucket;

    EtcdBackupBench(Path folder, EtcdServer etcd, EtcdLab.Node node, TlsFront aws, PacedBucket bucket) {
        this.folder = folder;
        this.etcd = etcd;
        this.node = node;
        this.aws = aws;
        this.bucket = bucket;
        methods.put(THEIRS, new Method(withEtcd(shell(SAVE)), shell(RESTORE).args(node.dataDir.toString())));
        ToolRunner.ways("etcd-aws-cluster")
                .forEach((name, tool) -> methods.put(name, using(tool, "method" + methods.size())));
    }

    public static void main(String... args) throws IOException {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 3;
        int[] sizes = Stream.of(System.getenv()
                        .getOrDefault("ROLLCALL_BENCH_MB", "100,1000")
                        .split(",", -1))
                .mapToInt(size -> Integer.parseInt(size.strip()))
                .sorted()
                .toArray();
        Path folder = Files.createTempDirectory("etcd-backup-bench");
        try (EtcdServer etcd = EtcdServer.startWithTls();
                EtcdLab lab = EtcdLab.of(1);
                TlsFront aws = TlsFront.before(lab.aws.url()).warmedUp();
                PacedBucket bucket = new PacedBucket(ROUND_TRIP, BYTES_PER_SECOND)) {
            aws.roundTrip(ROUND_TRIP);
            EtcdBackupBench bench =
                    new EtcdBackupBench(folder, etcd, lab.nodes().get(0), aws, bucket);
            System.err.println("warming up the stand-ins");
            bench.compare(sizes[0], 2, table -> {});
            for (int megabytes : sizes) {
                bench.compare(megabytes, runs, System.out::println);
            }
        } finally {
            Servers.delete(folder);
        }
        System.exit(0);
    }

    private void compare(int megabytes, int runs, Consumer<String> tables) {
        fill(megabytes);
        tables.accept("Backup of " + megabytes + " MB\n" + backUp(runs));
        // A restore is refused while a member of the backup responds.
        etcd.kill();
        tables.accept("Restore of " + megabytes + " MB\n" + restore(runs));
        etcd.startAgain();
    }

    private Measurements backUp(int runs) {
        Measurements results = new Measurements();
        for (int run = 1; run <= runs; run++) {
            System.err.println("backup " + run + " of " + runs);
            bucket.clear();
            System.gc();
            methods.forEach((name, method) -> measure(results, name, method.backUp()));
            results.addRatiosToBundle("etcd-aws-cluster", way -> way);
        }
        return results;
    }

    private Measurements restore(int runs) {
        Measurements results = new Measurements();
        for (int run = 1; run <= runs; run++) {
            System.err.println("restore " + run + " of " + runs);
            methods.forEach((name, method) -> {
                measure(results, name, method.restore());
                if (!Files.exists(node.dataDir.resolve("member/snap/db"))) {
                    throw new IllegalStateException(name + " restored nothing to " + node.dataDir);
                }
                Servers.delete(node.dataDir);
            });
            results.addRatiosToBundle("etcd-aws-cluster", way -> way);
        }
        return results;
    }

    private void measure(Measurements results, String name, ToolRunner command) {
        Path programs = Path.of(Servers.program("etcd-client", "etcdctl"))
                .toAbsolutePath()
                .getParent();
        Duration before = ownCpuTime();
        results.addRun(
                name,
                aws.serving(command)
                        .env("AWS_ENDPOINT_URL_S3", bucket.url().toString())
                        .env("PATH", programs + ":" + System.getenv("PATH")));
        results.add(name, "stand-in CPU s", ownCpuTime().minus(before).toMillis() / 1000.0);
        results.addRatio(name, "wall ratio", THEIRS);
    }

    private static Duration ownCpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    /** The restore is for a group of one. Only etcd-aws-cluster also looks up the group and checks for other members. */
    private Method using(ToolRunner tool, String prefix) {
        ToolRunner withStore = tool.args("--backup-url", STORE + "/" + prefix);
        return new Method(
                withEtcd(withStore).args("--backup", "--backup-temp-dir", folder.toString()),
                node.own(withStore).args("--restore", "latest"));
    }

    private ToolRunner withEtcd(ToolRunner command) {
        return command.args("--endpoints", etcd.url().toString()).args(etcd.tlsOptions());
    }

    private ToolRunner shell(String script) {
        return ToolRunner.command("sh", "-euc", script, "sh")
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .env("FOLDER", folder.toString())
                .env("STORE", STORE);
    }

    private void fill(int megabytes) {
        System.err.println("filling etcd to " + megabytes + " MB");
        try (EtcdConnection connection = etcd.connect()) {
            while (etcd.ask("maintenance/status", new JsonObject())
                            .get("dbSize")
                            .getAsLong()
                    < megabytes * 1_000_000L) {
                EtcdTransaction transaction = connection.transaction();
                for (int i = 0; i < PUTS_PER_TRANSACTION; i++) {
                    byte[] bytes = new byte[random.nextInt(VALUE_BYTES / 4 * 3)];
                    random.nextBytes(bytes);
                    transaction = transaction.put(
                            "/key/" + random.nextLong(), Base64.getEncoder().encodeToString(bytes));
                }
                transaction.commit();
            }
        }
    }
}
