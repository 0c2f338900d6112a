///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Compares backup and restore by etcd-aws-cluster with etcdctl plus the AWS CLI.
//JAVA 17+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.8.0@pom
//DEPS io.github.rollcall:rollcall:0.8.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.2
//DEPS org.awaitility:awaitility:4.3.0
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** ROLLCALL_BENCH_MB lists the database sizes in MB. The default is 100; "100,1000" adds the 1 GB case. */
@NullMarked
class EtcdBackupBench {
    private static final String OURS = "etcd-aws-cluster, installed";
    private static final String THEIRS = "etcdctl and aws s3 cp";
    private static final int VALUE_BYTES = 100_000;

    /** Both methods check the structure of the database before the upload. */
    private static final String SAVE =
            """
            set -eu
            "$ETCDCTL" --endpoints "$1" snapshot save "$2/snapshot.db"
            "$ETCDCTL" snapshot status "$2/snapshot.db"
            aws s3 cp --quiet --sse AES256 "$2/snapshot.db" s3://bench/theirs/snapshot.db
            rm "$2/snapshot.db"
            """;

    private static final String RESTORE =
            """
            set -eu
            aws s3 cp --quiet s3://bench/theirs/snapshot.db "$1/snapshot.db"
            "$ETCDCTL" snapshot restore "$1/snapshot.db" --data-dir "$1/restored"
            rm "$1/snapshot.db"
            """;

    private final Moto moto = Moto.shared();
    private final TlsFront aws = TlsFront.before(moto.url()).warmedUp();
    private final Path etcdctl = Path.of(Servers.program("etcd-client", "etcdctl"));
    private final ToolRunner tool = ToolRunner.installed("etcd-aws-cluster");
    private final Path folder;

    EtcdBackupBench(Path folder) {
        this.folder = folder;
    }

    public static void main(String... args) throws IOException {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 3;
        Path folder = Files.createTempDirectory("etcd-backup-bench");
        try {
            System.err.println("installing etcd-aws-cluster");
            EtcdBackupBench bench = new EtcdBackupBench(folder);
            bench.prepare("aws s3 mb s3://bench");
            for (String size :
                    System.getenv().getOrDefault("ROLLCALL_BENCH_MB", "100").split(",", -1)) {
                int megabytes = Integer.parseInt(size.strip());
                System.out.println("Backup of " + megabytes + " MB\n" + bench.backUp(megabytes, runs));
                System.out.println("Restore of " + megabytes + " MB\n" + bench.restore(runs));
            }
        } finally {
            Servers.delete(folder);
        }
        System.exit(0);
    }

    private Measurements backUp(int megabytes, int runs) {
        Measurements measured = new Measurements();
        try (EtcdServer etcd = EtcdServer.start()) {
            fill(etcd, megabytes);
            for (int run = 1; run <= runs; run++) {
                System.err.println("backup " + run + " of " + runs);
                for (Duration roundTrip : TlsFront.ROUND_TRIPS) {
                    prepare("aws s3 rm --recursive s3://bench");
                    aws.roundTrip(roundTrip);
                    measured.addRun(
                            OURS,
                            tool.args("--backup", "--backup-url", "s3://bench/ours")
                                    .args("--endpoints", etcd.url().toString(), "--backup-temp-dir", folder.toString()),
                            aws);
                    measured.addRun(THEIRS, shell(SAVE).args(etcd.url().toString(), folder.toString()), aws);
                }
            }
        }
        return measured;
    }

    /** Restores a group of one. Only etcd-aws-cluster also looks up the group and checks for other members. */
    private Measurements restore(int runs) {
        Measurements measured = new Measurements();
        try (EtcdLab lab = EtcdLab.of(1)) {
            EtcdLab.Node node = lab.nodes().get(0);
            for (int run = 1; run <= runs; run++) {
                System.err.println("restore " + run + " of " + runs);
                for (Duration roundTrip : TlsFront.ROUND_TRIPS) {
                    aws.roundTrip(roundTrip);
                    measured.addRun(
                            OURS,
                            node.own(tool)
                                    .env("PATH", etcdctl.toAbsolutePath().getParent() + ":" + System.getenv("PATH"))
                                    .args("--backup-url", "s3://bench/ours", "--restore", "latest"),
                            aws);
                    if (!Files.exists(node.dataDir.resolve("member/snap/db"))) {
                        throw new IllegalStateException("nothing was restored to " + node.dataDir);
                    }
                    node.loseDisk();
                    measured.addRun(THEIRS, shell(RESTORE).args(folder.toString()), aws);
                    Servers.delete(folder.resolve("restored"));
                }
            }
        }
        return measured;
    }

    private void prepare(String script) {
        ToolRunner.Run run = shell(script).run();
        if (run.exit() != 0) {
            throw new IllegalStateException(run.toString());
        }
    }

    private ToolRunner shell(String script) {
        return ToolRunner.command("sh", "-c", script, "sh")
                .aws(moto.url())
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .env("ETCDCTL", etcdctl.toString());
    }

    private static void fill(EtcdServer etcd, int megabytes) {
        System.err.println("writing " + megabytes + " MB to etcd");
        Random random = new Random(1);
        byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
        try (EtcdConnection connection = etcd.connect()) {
            for (int key = 0; key < megabytes * (1_000_000 / VALUE_BYTES); key++) {
                random.nextBytes(bytes);
                connection
                        .transaction()
                        .put("key" + key, Base64.getEncoder().encodeToString(bytes))
                        .commit();
            }
        }
    }
}
