package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs the opt-in features: job history, pauses, announced containers, backups and the watch. */
final class OptionalFeatures implements AutoCloseable {
    static final String INSTANCE = "i-0123456789abcdef0";
    static final String DATA = "/data/greeting";

    final Fleet fleet;
    final S3Client s3 = Moto.shared().client(S3Client.builder());
    final String bucket = Moto.name("backups");

    private final Deque<Runnable> cleanUp = new ArrayDeque<>();
    private final String watchAddress = Ports.hostAndPort();

    OptionalFeatures(Fleet fleet) {
        this.fleet = fleet;
        s3.createBucket(request -> request.bucket(bucket));
    }

    /** Runs the job {@code nightly}, which succeeds, and the job {@code broken}, which fails. Then pauses {@code nightly}. */
    void runJobs() {
        succeeded(job("nightly", "echo all done"));
        assertThat(job("broken", "echo no disk; exit 3").exit()).isEqualTo(3);
        succeeded(clustercron("pause", "nightly", "--reason", "repair"));
    }

    /** The expectation is 50 years, so a recorded job is not overdue when a test reads it. */
    ToolRun job(String name, String script) {
        return fleet.tool("clustercron")
                .args("--instance-id=" + fleet.instance, "--job=" + name)
                .args("--no-overlap", "--keep-output", "--expect-every=438000h")
                .args("elb", "web", "sh", "-c", script)
                .run();
    }

    /** Runs a command of clustercron that runs no job, with its store in the bucket. */
    ToolRun inS3(String... args) {
        return withS3Store(fleet.clustercronWithoutJob()).args(args).run();
    }

    /** Returns clustercron with its store in the bucket. */
    ToolCommand withS3Store() {
        return withS3Store(fleet.tool("clustercron"));
    }

    private ToolCommand withS3Store(ToolCommand clustercron) {
        return clustercron
                .env("ETCDCTL_ENDPOINTS", null)
                .env("AWS_ENDPOINT_URL_S3", Moto.shared().url().toString())
                .env("CLUSTERCRON_STORE", "s3://" + bucket + "/cron");
    }

    /** Starts a run of the job {@code import} that continues, lets a second run time out, and returns the history as JSON. */
    String startOverlappingRuns(ToolCommand clustercron) {
        ToolCommand job = clustercron.args("--instance-id=" + fleet.instance, "--job=import", "--expect-every=438000h");
        ToolCommand history = clustercron.args("history", "--json", "import");
        ToolRun first = job.args("elb", "web", "sleep", "1200").start();
        cleanUp.push(fleet.stopperOf(first));
        await().failFast(() -> assertThat(first.isAlive()).as("%s", first).isTrue())
                .until(() -> history.run().out().contains("\"running\""));
        ToolRun second = job.args("--timeout=1s", "elb", "web", "sleep", "1200").run();
        assertThat(second.exit()).as("%s", second).isGreaterThan(1);
        return succeeded(history.run());
    }

    /** Returns the job {@code locked}, which holds the lock in S3 while it runs. */
    ToolCommand lockedJob() {
        return withS3Store().args("--instance-id=" + fleet.instance, "--job=locked", "--no-overlap", "elb", "web");
    }

    /** Starts a run of {@link #lockedJob} that continues. */
    void startLockedRun() {
        ToolRun run = lockedJob()
                .args("sh", "-c", "echo started >&2; exec sleep 1200")
                .start();
        cleanUp.push(fleet.stopperOf(run));
        run.awaitSaid("started", 1);
    }

    /** Runs a job with its store in the bucket. The slot is 50 years long, so it is still the current one when a test reads it. */
    ToolRun jobInS3(String name, String script) {
        return withS3Store()
                .args("--instance-id=" + fleet.instance, "--job=" + name)
                .args("--slot=438000h", "--keep-output", "-o")
                .args("elb", "web", "sh", "-c", script)
                .run();
    }

    /** Starts elb-presence for the load balancer {@code shop}, on an instance that follows Auto Scaling. */
    ToolRun followScaling(MetadataServer metadata) {
        ToolRun daemon = fleet.tool("elb-presence")
                .on(metadata)
                .args("--elb", "shop", "--leave-on", "scale-in")
                .start();
        cleanUp.push(fleet.stopperOf(daemon));
        return daemon;
    }

    /** Runs a command of clustercron that runs no job. */
    ToolRun clustercron(String... args) {
        return fleet.clustercronWithoutJob().args(args).run();
    }

    /** Starts a container with a label, and etcd-presence with announcements and DNS. Returns the container's ID. */
    String announce(String container) {
        String id = runContainer(container, "alb/us-east-1/shop/multiple");
        startEtcdPresence(container);
        await().until(() ->
                fleet.etcd.all("/rollcall/etcd-presence/").keySet().stream().anyMatch(key -> key.endsWith(id)));
        return id;
    }

    /** Starts a container that announces itself in a folder of lbmanager. Returns the container's ID. */
    String runContainer(String container, String folder) {
        DockerServer docker = DockerServer.shared();
        docker.runContainer(container, "-p", "80", "--label", "rollcall.announce=" + folder);
        cleanUp.push(() -> docker.docker("rm", "-f", container));
        return docker.docker("inspect", "--format={{.Id}}", container).strip();
    }

    void startEtcdPresence(String container) {
        ToolRun daemon = fleet.tool("etcd-presence")
                .env("DOCKER_HOST", DockerServer.shared().host())
                .args("--container", container, "--announce", "--dns", "svc.example.com")
                .args("--instance-id", INSTANCE, "--host-ip", "10.0.0.7")
                .start();
        cleanUp.push(fleet.stopperOf(daemon));
    }

    /** Returns a group of one instance, on which nothing runs yet. */
    EtcdLab newGroup() {
        EtcdLab lab = EtcdLab.of(1);
        cleanUp.push(lab::close);
        return lab;
    }

    /** Returns etcd-aws-cluster on the group's first instance, with the bucket as its store. */
    ToolCommand clusterTool(EtcdLab lab) {
        return lab.nodes()
                .get(0)
                .own(fleet.tool("etcd-aws-cluster"))
                .env("ETCDCTL_ENDPOINTS", null)
                .env("PATH", EtcdLab.pathWithEtcd())
                .args("--backup-url", "s3://" + bucket + "/etcd");
    }

    /** Starts etcd with the parameters that the tool writes. */
    void startCluster(EtcdLab lab, String... options) {
        ToolRun start = clusterTool(lab)
                .args("--output", lab.nodes().get(0).parameters.toString())
                .args(options)
                .start();
        lab.startWhenDone(lab.nodes(), List.of(start));
        lab.awaitQuorum();
    }

    /** Founds a cluster, writes a key, takes a backup, and starts the watch. */
    EtcdLab backUpAndWatch() {
        EtcdLab lab = newGroup();
        startCluster(lab);
        lab.write(DATA);
        succeeded(clusterTool(lab).args("--backup").run());
        ToolRun watch = clusterTool(lab)
                .args("--watch", "--leave-on", "spot", "--http", watchAddress)
                .start();
        cleanUp.push(fleet.stopperOf(watch));
        watch.awaitSaid("watch: started", 1);
        return lab;
    }

    /** Adds the routes, the metrics and the status fields of the watch. */
    void observeWatch(Interfaces interfaces) throws IOException, InterruptedException {
        interfaces.addDaemon("etcd-aws-cluster", watchAddress);
    }

    /** Adds the formats in which jobs and backups are listed. */
    void observeLists(EtcdLab lab, Interfaces interfaces) {
        interfaces.addJson(
                "etcd-aws-cluster --list-backups --json",
                succeeded(clusterTool(lab).args("--list-backups", "--json").run()));
        interfaces.addJson(
                "clustercron jobs --json", clustercron("jobs", "--json").out());
        interfaces.addJson("clustercron history --json", succeeded(clustercron("history", "--json", "nightly")));
        interfaces.addMetrics("clustercron", clustercron("jobs", "--prometheus").out());
    }

    /** Adds the format of the report of {@code --check}. */
    void observeCheck(Interfaces interfaces) {
        interfaces.addJson(
                "clustercron --check --json",
                succeeded(clustercron("--check", "--json", "--instance-id=" + fleet.instance, "elb", "web")));
    }

    static String succeeded(ToolRun run) {
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @Override
    public void close() {
        cleanUp.forEach(Runnable::run);
        s3.close();
    }
}
