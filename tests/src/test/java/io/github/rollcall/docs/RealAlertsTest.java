package io.github.rollcall.docs;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.Alerts;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.PrometheusServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests each tool's alerts with its real series: while it is healthy, while it is out on purpose, and while it cannot do its job. */
class RealAlertsTest {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Alerts alerts = new Alerts();
    private final Moto moto = Moto.shared();
    private final AwsProxy aws = opened(AwsProxy.before(moto));
    private final String web = moto.classic();
    private final String id = moto.instance().instanceId();
    private final MetadataServer metadata = opened(MetadataServer.of(id, "10.0.0.1"));
    private final String balancer = "elb/" + Moto.REGION + "/" + web + "/multiple";
    private final String key = "/lbManager/" + balancer + "/" + id;

    @BeforeEach
    void requirePromtool() {
        assumeTrue(PrometheusServer.whyNot() == null, PrometheusServer.whyNot());
    }

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Test
    void elbPresence() {
        metadata.targetState("Warmed:Running");
        InProcess.Run run = start("a", tool("ElbPresence").args("--elb", web, "--leave-on=scale-in", "--reassert=1s"));
        alerts.awaitExactly();

        metadata.targetState("InService");
        run.says("elb-presence: ready");
        alerts.awaitExactly();

        aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        alerts.awaitExactly("RollcallAwsSilent");

        // The instance cannot leave, so it still gets traffic on standby.
        metadata.targetState("Standby");
        run.says("scale-in", 2);
        alerts.awaitExactly("RollcallAwsSilent");

        aws.heal();
        await().until(() -> moto.members(web).isEmpty());
        alerts.awaitExactly();
    }

    @Test
    void elbPresenceThatAnotherClientDeregistered() {
        start("a", tool("ElbPresence").args("--elb", web, "--reassert=1s")).says("elb-presence: ready");

        aws.unavailable("RegisterInstancesWithLoadBalancer", AwsProxy.ALWAYS);
        moto.elb.deregisterInstancesFromLoadBalancer(
                request -> request.loadBalancerName(web).instances(instance -> instance.instanceId(id)));

        alerts.awaitExactly("RollcallNotRegistered");
    }

    @Test
    void lbmanager() throws Exception {
        EtcdServer etcd = opened(EtcdServer.start());
        etcd.put(key, "");
        InProcess replica = tool("LbManager", etcd).args("--ha", "--resync=1s", "--ttl=5s");
        start("leader", replica).says("changed registered=" + id);
        start("standby", replica).says("lbmanager: ready");
        alerts.awaitExactly();

        alerts.remove("leader");
        alerts.awaitExactly("RollcallNoLeader");
        alerts.remove("standby");
        alerts.awaitExactly("RollcallReplicasGone");
    }

    @Test
    void lbmanagerWithoutAwsOrEtcd() throws Exception {
        EtcdServer etcd = opened(EtcdServer.start());
        etcd.put(key, "");
        start("a", tool("LbManager", etcd).args("--resync=1s")).says("changed registered=" + id);

        aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        alerts.awaitExactly("RollcallNoSuccess");

        etcd.kill();
        alerts.awaitExactly("RollcallNoSuccess", "RollcallEtcdSilent");
    }

    @Test
    void announce() {
        EtcdServer etcd = opened(EtcdServer.start());
        etcd.kill();
        metadata.targetState("Warmed:Running");
        InProcess.Run run =
                start("a", announce(etcd).args("--leave-on=scale-in")).says("not announcing");
        alerts.awaitExactly();

        metadata.targetState("InService");
        alerts.awaitExactly("RollcallNotAnnounced");

        etcd.startAgain();
        run.says(": ready");
        alerts.awaitExactly();

        etcd.kill();
        alerts.awaitExactly("RollcallNotAnnounced");

        metadata.targetState("Standby");
        alerts.awaitExactly();
    }

    @Test
    void announceThatIsSupersededOrStopping() {
        EtcdServer etcd = opened(EtcdServer.start());
        InProcess.Run superseded = start("superseded", announce(etcd)).says(": ready");
        delete(etcd, key);
        superseded.says("another client deleted the key");
        InProcess.Run stopping = start("stopping", announce(etcd).args("--config-path=/other", "--linger=10m"))
                .says(": ready");
        stopping.signal("TERM").says("withdrawn");

        alerts.awaitExactly();

        stopping.signal("TERM");
    }

    @Test
    void announceWithoutTheRightToWrite() {
        EtcdServer etcd = opened(EtcdServer.start());
        etcd.addUser("app", "right", "/containers/");
        etcd.enableAuth("root");

        start("a", announce(etcd).args("--user=app").env("ETCDCTL_PASSWORD", "right"));

        alerts.awaitExactly("RollcallNotAnnounced");
    }

    @Test
    void etcdPresence() throws Exception {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        EtcdServer etcd = opened(EtcdServer.start());
        metadata.targetState("Warmed:Running");
        // With this interval, Docker's last response is old although nothing is wrong.
        start("a", presence(etcd, balancer).args("--leave-on=scale-in", "--interval=1h"));
        alerts.awaitExactly();

        metadata.targetState("InService");
        await().until(() -> etcd.all("/lbManager/").containsKey(key));
        alerts.awaitExactly();

        metadata.targetState("Standby");
        await().until(() -> etcd.all("/lbManager/").isEmpty());
        alerts.awaitExactly();

        metadata.targetState("InService");
        await().until(() -> etcd.all("/lbManager/").containsKey(key));
        etcd.kill();
        alerts.awaitRunbook("RollcallNotPublished");
    }

    @Test
    void etcdPresenceWithoutDocker() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        DockerProxy docker = DockerProxy.before(DockerServer.shared());
        InProcess presence = presence(opened(EtcdServer.start()), balancer).env("DOCKER_HOST", docker.host());
        try (docker) {
            start("a", presence.args("--interval=1s")).says("etcd-presence: ready");
        }

        alerts.awaitExactly("RollcallDockerSilent");
    }

    @Test
    void etcdPresenceThatMayPublishPortsButNotAnnounce() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        EtcdServer etcd = opened(EtcdServer.start());
        etcd.addUser("app", "right", "/containers/", "/rollcall/");
        etcd.grant("app", "READ", "/lbManager/");
        etcd.enableAuth("root");

        start("a", presence(etcd, balancer).args("--user=app", "--interval=1s").env("ETCDCTL_PASSWORD", "right"))
                .says("retrying");

        alerts.awaitExactly("RollcallNotPublished");
    }

    @Test
    void etcdPresenceWithAMalformedLabel() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());

        start("a", presence(opened(EtcdServer.start()), "elb/" + web).args("--interval=1s"));

        alerts.awaitExactly("RollcallContainerProblems");
    }

    @Test
    void etcdWatch() throws Exception {
        EtcdLab lab = opened(EtcdLab.cluster(3));
        String bucket = Moto.name("backups");
        S3Client s3 = opened(moto.client(S3Client.builder()));
        s3.createBucket(request -> request.bucket(bucket));
        List<EtcdLab.Node> nodes = lab.nodes();
        List<MetadataServer> notices = nodes.stream()
                .map(node -> opened(MetadataServer.of(node.id, node.address)))
                .toList();
        List<InProcess.Run> runs = nodes.stream()
                .map(node -> start(
                        node.id,
                        node.tool("--watch", "--leave-on=scale-in", "--backup-url=s3://" + bucket + "/etcd")
                                .on(notices.get(nodes.indexOf(node)))))
                .toList();
        alerts.awaitExactly();

        notices.get(0).targetState("Standby");
        runs.get(0).says("Standby");
        alerts.awaitExactly();

        nodes.get(1).kill();
        alerts.awaitRunbook("RollcallEtcdMemberNotServing");
        alerts.awaitRunbook("RollcallEtcdQuorumAtRisk");

        nodes.get(2).kill();
        alerts.awaitRunbook("RollcallEtcdNoCoordinator");

        nodes.forEach(node -> alerts.remove(node.id));
        alerts.awaitExactly("RollcallEtcdNodesGone");
    }

    @Test
    void etcdWatchWithoutItsStoreAndWithAnAlarm() throws Exception {
        EtcdLab.Node node = opened(EtcdLab.cluster(1)).nodes().get(0);
        start("a", node.tool("--watch", "--backup-url=s3://" + Moto.name("missing") + "/etcd"))
                .says("watch: started");
        node.raiseAlarm("NOSPACE");

        alerts.awaitRunbook("RollcallEtcdAlarm");
        alerts.awaitRunbook("RollcallEtcdBackupTooOld");
        alerts.awaitRunbook("RollcallEtcdTaskFailing");
    }

    @Test
    void jobMetrics() {
        moto.elb.registerInstancesWithLoadBalancer(
                request -> request.loadBalancerName(web).instances(instance -> instance.instanceId(id)));
        InProcess cron = tool("ClusterCron", opened(EtcdServer.start()));
        InProcess otherStore = tool("ClusterCron", opened(EtcdServer.start()));
        job(cron, "report", 0);
        job(otherStore, "invoice", 0);
        String stale = report(cron);
        alerts.add("a", () -> report(cron));
        alerts.add("b", () -> stale);
        alerts.awaitExactly();

        String staleInOtherStore = report(otherStore);
        alerts.add("c", () -> staleInOtherStore);
        alerts.awaitExactly("RollcallCronReportStale");

        alerts.remove("b");
        alerts.remove("c");
        job(cron, "report", 3);
        alerts.awaitExactly("RollcallCronJobFailed");

        alerts.remove("a");
        alerts.awaitExactly("RollcallCronReportMissing");
    }

    @Test
    @Tag(Tier.LONG)
    void aFleetWithTwoVersions() {
        EtcdServer etcd = opened(EtcdServer.start());
        String other = moto.instance().instanceId();
        start("new manager", tool("LbManager", etcd).args("--ha", "--resync=1s"));
        start("new announce", announce(etcd)).says(": ready");
        List.of(
                        released("LbManager", etcd, "old manager", "--ha", "--resync=1s"),
                        released("LbManager", etcd, "old announce", "announce", balancer + "/" + other),
                        released("ElbPresence", etcd, "old presence", "--elb", moto.classic(), "--reassert=1s"))
                .forEach(run -> run.says(": ready"));
        await().until(() -> moto.members(web).size() == 2);
        alerts.awaitExactly();

        delete(etcd, "/lbManager/" + balancer + "/" + other);
        await().until(() -> moto.members(web).size() == 1);
        alerts.awaitExactly();
    }

    private ToolRunner.Run released(String script, EtcdServer etcd, String instance, String... args) {
        return opened(PreviousRelease.tool(script)
                .aws(aws.url())
                .on(metadata)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(args)
                .args("--http", alerts.listen(instance))
                .start());
    }

    /** A run has a short timeout for etcd, so it is repeated until the job itself has exited. */
    private void job(InProcess cron, String name, int exit) {
        InProcess job = cron.args("--job", name, "--no-overlap", "elb", web, "sh", "-c", "exit " + exit);
        await().until(() -> job.run().exit() == exit);
    }

    private static String report(InProcess cron) {
        return await().until(() -> cron.args("jobs", "--prometheus").run().out(), text -> !text.isEmpty());
    }

    private InProcess announce(EtcdServer etcd) {
        return tool("LbManager", etcd).args("announce", balancer, "--ttl=3s");
    }

    /** Starts a container with this announce label, and returns an etcd-presence for it. */
    private InProcess presence(EtcdServer etcd, String label) {
        String name = Moto.name("web");
        DockerServer.shared().runContainer(name, "-p", "80", "--label", "rollcall.announce=" + label);
        open.push(() -> DockerServer.shared().docker("rm", "-f", name));
        return tool("EtcdPresence", etcd)
                .env("DOCKER_HOST", DockerServer.shared().host())
                .args("--container", name, "--announce", "--host-ip=10.0.0.1", "--ttl=3s");
    }

    private InProcess tool(String script) {
        return InProcess.script(script).aws(aws.url()).on(metadata);
    }

    private InProcess tool(String script, EtcdServer etcd) {
        return tool(script).env("ETCDCTL_ENDPOINTS", etcd.url().toString());
    }

    private InProcess.Run start(String instance, InProcess daemon) {
        return opened(daemon.args("--http", alerts.listen(instance)).start());
    }

    private static void delete(EtcdServer etcd, String key) {
        try (EtcdConnection connection = etcd.connect()) {
            connection.transaction().delete(key).commit();
        }
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.push(resource);
        return resource;
    }
}
