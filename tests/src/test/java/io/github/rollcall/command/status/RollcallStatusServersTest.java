package io.github.rollcall.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs {@code rollcall status} with a real etcd, and with moto's S3. */
class RollcallStatusServersTest {
    private static final String KEYS = "/lbManager/alb/us-east-1/";

    private static InProcess status(StrictAws aws, String endpoints) {
        return InProcess.script("rollcall")
                .aws(aws.url())
                .env("ETCDCTL_ENDPOINTS", endpoints)
                .args("status");
    }

    @Test
    void comparesTheKeysAsLbmanagerPlansThem() {
        try (StrictAws aws = StrictAws.inRealTime();
                EtcdServer etcd = EtcdServer.start()) {
            aws.targetGroup("web").with("i-00000001", "i-00000009");
            aws.targetGroup("primary").with("i-00000002");
            aws.group("db").attach(aws.targetGroup("primary")).instance("i-00000002");
            aws.group("db").instance("i-00000003");
            etcd.put(KEYS + "web/multiple/i-00000001", "");
            etcd.put(KEYS + "primary/single/i-00000002", "");
            InProcess status = status(aws, etcd.url().toString());

            Run agreeing = status.run();
            etcd.put(KEYS + "web/multiple/i-00000004", "");
            etcd.put(KEYS + "deleted/multiple/i-00000004", "");
            Run differing = status.args("--policy", "sync").run();

            assertThat(agreeing.out())
                    .containsPattern("etcd +ok +1 of 1 member serving")
                    .containsPattern("keys +ok +2 load balancers with keys")
                    .containsPattern("tg/primary +i-00000003 +not registered: a key of class single");
            assertThat(agreeing.exit()).as("%s", agreeing).isZero();
            assertThat(differing.out())
                    .containsPattern("tg/web:8080 +i-00000004 +has a key, but is not registered")
                    .containsPattern("tg/web:8080 +i-00000009 +is registered, but has no key")
                    .containsPattern("tg/deleted +- .*does not exist in AWS");
            assertThat(differing.exit()).isEqualTo(2);
            assertThat(status.args("primary").run().exit()).isZero();
        }
    }

    @Test
    void reportsAMemberThatIsDownAndALostQuorum() {
        List<EtcdServer> cluster = EtcdServer.startCluster(3);
        try (StrictAws aws = StrictAws.inRealTime()) {
            InProcess status = status(
                    aws, cluster.stream().map(one -> one.url().toString()).collect(Collectors.joining(",")));
            List<EtcdServer> followers =
                    cluster.stream().filter(one -> !one.isLeader()).toList();

            followers.get(0).kill();
            Run degraded = status.run();
            followers.get(1).kill();
            Run lost = status.run();

            assertThat(degraded.out())
                    .contains("unreachable", "2 of 3 members serving")
                    .doesNotContain("no quorum");
            assertThat(degraded.exit()).isEqualTo(2);
            assertThat(lost.out()).contains("the cluster has no quorum", "0 of 3 members serving");
            assertThat(lost.exit()).isEqualTo(2);
        } finally {
            cluster.forEach(EtcdServer::close);
        }
    }

    @Test
    void anUnreachableEtcdLeavesTheOtherSubjectsAlone() {
        try (StrictAws aws = StrictAws.inRealTime()) {
            aws.targetGroup("web").with("i-1");

            Run run = status(aws, Ports.hostAndPort() + "," + Ports.hostAndPort())
                    .args("--store", "etcd")
                    .run();

            assertThat(run.out())
                    .containsPattern("load balancers +ok ")
                    .containsPattern("jobs +not read ")
                    .containsPattern("etcd +not read ")
                    .containsPattern("keys +not read ");
            assertThat(run.err()).as("no subject tries the endpoints in turn").isEmpty();
            assertThat(run.exit()).as("%s", run).isEqualTo(69);
        }
    }

    @Test
    void readsJobsAndBackupsUnderTheReadOnlyPolicy(@TempDir Path folder) {
        // The status lists every instance, which takes long in the moto that all tests fill.
        try (Moto moto = Moto.start()) {
            readJobsAndBackups(moto, folder);
        }
    }

    private static void readJobsAndBackups(Moto moto, Path folder) {
        String id = moto.instance().instanceId();
        String web = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        String bucket = Moto.name("status");
        try (S3Client s3 = moto.client(S3Client.builder().forcePathStyle(true));
                IamProxy iam = IamProxy.before(moto.url())
                        .enforce(IamPolicy.of("read-only").with("BUCKET", bucket));
                EtcdServer etcd = EtcdServer.start()) {
            s3.createBucket(r -> r.bucket(bucket));
            String store = "s3://" + bucket + "/cron";
            String backups = "s3://" + bucket + "/etcd";
            InProcess cron = InProcess.script("clustercron").aws(moto.url()).env("CLUSTERCRON_STORE", store);
            assertThat(cron.args("--instance-id", id, "--job", "report", "elb", web, "false")
                            .run()
                            .exit())
                    .isOne();
            InProcess status = InProcess.script("rollcall")
                    .aws(iam.url())
                    .env("CLUSTERCRON_STORE", store)
                    .env("ROLLCALL_BACKUP_URL", backups)
                    .args("status", web, "--aws-timeout=60s");

            Run before = status.run();
            assertThat(cron.args("pause", "report", "--reason", "a\033[2Jb")
                            .run()
                            .exit())
                    .isZero();
            Run backup = InProcess.script("etcd-aws-cluster")
                    .aws(moto.url())
                    .args(
                            "--backup",
                            "--backup-url",
                            backups,
                            "--endpoints",
                            etcd.url().toString())
                    .args("--backup-temp-dir", folder.toString())
                    .run();
            assertThat(backup.exit()).as("%s", backup).isZero();
            Run after = status.run();

            assertThat(before.out())
                    .containsPattern("job report +" + id
                            + " \\([0-9.]+\\) +failed: the last run started \\w+ ago and exited with 1")
                    .contains("there is no backup")
                    .doesNotContain("not read");
            assertThat(before.exit()).isEqualTo(2);
            assertThat(after.out())
                    .contains("paused by ", ": a\\x1b[2Jb")
                    .containsPattern("backups +ok +the newest is \\w+ old");
            assertThat(after.exit()).as("%s", after).isZero();
        }
    }

    @Test
    void loadsNoClientOfEtcdOrS3UnlessTheyAreConfigured(@TempDir Path folder) throws IOException {
        try (StrictAws aws = StrictAws.inRealTime()) {
            aws.targetGroup("web").with("i-1");
            Path loaded = folder.resolve("loaded");

            ToolRunner.Run run = ToolRunner.withoutJbang("RollcallCommand")
                    .aws(aws.url())
                    .env("ETCDCTL_ENDPOINTS", null)
                    .env("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=" + loaded)
                    .args("status", "--aws-timeout=30s")
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(Files.readAllLines(loaded))
                    .anyMatch(line -> line.contains(".DescribeTargetHealthResponse "))
                    .noneMatch(line -> line.matches(
                            ".* (io\\.etcd|io\\.grpc|io\\.netty|software\\.amazon\\.awssdk\\.services\\.s3)\\..*"));
        }
    }
}
