package io.github.rollcall.etcd.secured;

import static io.github.rollcall.etcd.secured.SecuredCluster.succeeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.etcd.secured.SetUp.Role;
import io.github.rollcall.etcd.secured.SetUp.Route;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.tool.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs each tool's main job and its check, and the modes of etcd-aws-cluster, in each {@link SetUp}. */
@Order(2)
@Tag("servers")
class SecuredEtcdTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Moto moto = Moto.shared();
    private final String targetGroup = Moto.name("secured");
    private final String keys = "/lbManager/alb/us-east-1/" + targetGroup + "/multiple/";
    private final String bucket = Moto.name("secured");

    @TempDir
    private Path folder;

    private SetUp setUp;
    private SecuredCluster cluster;

    private interface Job {
        void run() throws IOException;
    }

    @ParameterizedTest
    @MethodSource("io.github.rollcall.etcd.secured.SetUp#ofThisRun")
    void everyToolDoesItsJob(SetUp given) {
        setUp = given;
        moto.targetGroup(targetGroup, TargetTypeEnum.IP);
        try (S3Client s3 = moto.client(S3Client.builder())) {
            s3.createBucket(request -> request.bucket(bucket));
        }
        try (SecuredCluster secured = new SecuredCluster(setUp, folder)) {
            cluster = secured.start();
            SoftAssertions jobs = new SoftAssertions();
            run(jobs, "lbmanager", this::lbmanager);
            run(jobs, "clustercron", this::clustercron);
            if (setUp.renewsLeases()) {
                run(jobs, "announce", this::announce);
            }
            if (setUp.role() == Role.LIMITED) {
                run(jobs, "a denial", this::denial);
            }
            run(jobs, "--client", this::client);
            run(jobs, "backups", this::backups);
            if (setUp.route() == Route.DIRECT) {
                run(jobs, "members", this::members);
            }
            jobs.assertAll();
            // This comes last, because it skips the rest of the test if there is no Docker.
            if (setUp.renewsLeases()) {
                etcdPresence();
            }
        }
    }

    private static void run(SoftAssertions jobs, String name, Job job) {
        jobs.assertThatCode(job::run).as(name).doesNotThrowAnyException();
    }

    private void lbmanager() {
        cluster.etcdctl("put", keys + "10.0.0.1:80", "");
        InProcess plan = cluster.client("lbmanager plan").args("plan");
        InProcess run = cluster.client("lbmanager run").args("run");
        run = setUp.renewsLeases() ? run.args("--ha") : run;
        succeeded(run.args("--check").run());
        ToolRun planned = plan.run();
        assertThat(planned.exit()).as("%s", planned).isEqualTo(2);

        try (ToolRun daemon = run.start()) {
            daemon.awaitSaid("10.0.0.1", 1);
            cluster.etcdctl("put", keys + "10.0.0.2:80", "");
            await().until(() -> moto.targets(targetGroup).size() == 2);
            assertThat(succeeded(
                            cluster.client("lbmanager status").args("status").run()))
                    .contains("10.0.0.2");
            succeeded(daemon.signal("TERM"));
        }
    }

    private void announce() {
        String key = "/lbManager/elb/us-east-1/" + moto.classic() + "/multiple/"
                + moto.instance().instanceId();
        InProcess announce = cluster.client("lbmanager announce").args("announce", key);
        succeeded(announce.args("--check").run());

        try (ToolRun daemon = announce.start()) {
            await().until(() -> cluster.etcdctl("get", key).contains(key));
            succeeded(daemon.signal("TERM"));
        }
        assertThat(cluster.etcdctl("get", key)).isEmpty();

        try (EtcdConnection etcd =
                cluster.options("lbmanager announce").connect(List.of(cluster.endpoint()), TIMEOUT)) {
            Lease lease = Lease.grant(etcd, Duration.ofMinutes(5));
            etcd.transaction().put(key, "", lease.id()).commit();
            lease.renew();
            lease.revoke();
        }
    }

    private void clustercron() throws IOException {
        String instance = moto.instance().instanceId();
        String balancer = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(
                request -> request.loadBalancerName(balancer).instances(member -> member.instanceId(instance)));
        Path runs = folder.resolve("runs");
        InProcess cron = cluster.client("clustercron");
        InProcess options = cron.args("--instance-id", instance, "--job", "report", "--slot", "438000h");
        options = setUp.renewsLeases() ? options.args("--no-overlap") : options;
        String[] job = {"elb", balancer, "sh", "-c", "echo ran >> \"$0\"", runs.toString()};

        succeeded(options.args("--check").args(job).run());
        succeeded(options.args(job).run());
        ToolRun second = options.args(job).run();

        assertThat(second.exit()).as("%s", second).isEqualTo(1);
        assertThat(Files.readAllLines(runs)).containsExactly("ran");
        assertThat(succeeded(cron.args("history", "--json", "report").run())).contains(instance);
    }

    /** clustercron's user has no right to lbmanager's keys. */
    private void denial() {
        InProcess lbmanager = cluster.toolAs("lbmanager", "clustercron");

        assertThat(List.of(
                        lbmanager.args("--check").run(), lbmanager.args("plan").run()))
                .allSatisfy(run -> assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.REFUSED));
    }

    private void etcdPresence() {
        DockerServer docker = DockerServer.shared();
        String container = Moto.name("secured");
        InProcess presence = cluster.client("etcd-presence", "etcd-presence --announce", "etcd-presence --dns")
                .env("DOCKER_HOST", docker.host())
                .args("--container", container, "--announce", "--dns", "svc.example.com")
                .args("--instance-id", "i-0123456789abcdef0", "--host-ip", "10.0.0.7");
        docker.runContainer(
                container, "-p", "80", "--label", "rollcall.announce=alb/us-east-1/" + targetGroup + "/multiple");
        try {
            succeeded(presence.args("--check").run());
            try (ToolRun daemon = presence.start()) {
                await().untilAsserted(() -> assertThat(cluster.etcdctl("get", "--prefix", "--keys-only", "/"))
                        .as("%s", daemon)
                        .contains("/containers/", keys, "/skydns/", "/rollcall/etcd-presence/"));
                succeeded(daemon.signal("TERM"));
            }
        } finally {
            docker.docker("rm", "-f", container);
        }
    }

    /** This mode finds the members in the group, so it does not use the route. */
    private void client() {
        InProcess client =
                cluster.onNode(cluster.first, "etcd-aws-cluster --client").args("--client", "--asg", cluster.lab.group);

        succeeded(client.args("--check").run());
        assertThat(succeeded(client.run())).isEqualTo("ETCDCTL_ENDPOINTS=" + cluster.clientUrl(cluster.first) + "\n");
    }

    private InProcess withStore(Node node, String command) {
        return cluster.onNode(node, command).args("--backup-url", "s3://" + bucket + "/etcd");
    }

    private void backups() {
        InProcess backup = withStore(cluster.first, "--backup").args("--backup");
        backup = setUp.route() == Route.DIRECT
                ? backup
                : backup.args("--endpoints", cluster.endpoint().toString());
        succeeded(backup.args("--check").run());
        String key = succeeded(backup.run()).strip();

        assertThat(succeeded(withStore(cluster.first, "--list-backups")
                        .args("--list-backups")
                        .run()))
                .contains(key.substring(key.lastIndexOf('/') + 1));
        succeeded(withStore(cluster.first, "--verify-backup")
                .args("--verify-backup", "latest")
                .run());
    }

    private void members() {
        Node second = cluster.lab.scale(2).get(0);
        succeeded(cluster.onNode(second, "etcd-aws-cluster").args("--check").run());
        cluster.join(second, "--learner");
        succeeded(cluster.onNode(second, "--promote")
                .args("--promote", "--wait", "80s")
                .run());
        assertThat(cluster.etcdctl("member", "list").lines()).hasSize(2).allMatch(line -> line.endsWith("false"));

        InProcess watch = withStore(second, "--watch").args("--watch", "--backup-every", "1s");
        succeeded(watch.args("--check").run());
        try (ToolRun daemon = watch.start()) {
            daemon.awaitSaid("backup: stored", 2);
            succeeded(daemon.signal("TERM"));
        }
        // Defragmentation is the first call on its connection, as in --watch.
        try (EtcdMaintenance member = new EtcdMaintenance(cluster.options("--watch"), cluster.endpoint(), TIMEOUT)) {
            member.defragment();
        }

        InProcess leave = cluster.onNode(second, "--leave").args("--leave");
        succeeded(leave.args("--check").run());
        succeeded(leave.args("--wait", "80s").run());
        await().untilAsserted(() -> assertThat(cluster.etcdctl("member", "list").lines())
                .singleElement()
                .asString()
                .contains(cluster.first.id));
    }
}
