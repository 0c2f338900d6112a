package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.boot.Fleet.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Restarts, repairs and replaces the nodes of the etcd guide. The repairs follow {@code docs/etcd-recovery.md}. The nodes run the
 * guide's {@code setup.sh} with a restrictive umask.
 */
@Execution(ExecutionMode.SAME_THREAD)
class EtcdRunbooksTest extends GuideScene {
    private static final String DNS_NAME = "etcd.example.com";
    private static final String UMASK = "umask 027\n";
    private static final String PUT_100_KB =
            "head -c 100000 /dev/zero | tr '\\0' x | etcdctl --command-timeout 1m put ";

    /** The image has the commands and the units already, so this script does only the rest of the installer's work. */
    private static final String INSTALLER = """
            id etcd || useradd --system etcd
            systemctl daemon-reload
            while [ $# -gt 0 ]; do
              [ "$1" != --start ] || systemctl enable --now --no-block "$2"
              shift
            done
            """;

    /** This etcd has a default quota of 1 MiB instead of 2 GiB. */
    private static final String ETCD = """
            #!/bin/sh
            export ETCD_QUOTA_BACKEND_BYTES=${ETCD_QUOTA_BACKEND_BYTES:-1048576}
            exec /opt/etcd/usr/bin/etcd
            """;

    private String zone;
    private String setUp;
    private List<Guest> nodes;
    private Guest first;
    private String loadVariables;

    @BeforeEach
    void followTheGuide() throws Exception {
        open("etcd-cluster.md", "etcd", this::prepareImage);
        zone = moto.zone(DNS_NAME);
        guide.with("ZONE_ID", zone);
        grantThePolicy();
        guide.run(workstation, "/CN=etcd-ca");
        // Several guests share the machine, so a peer can need more time than on EC2.
        setUp = guide.block("#!/bin/sh")
                .text()
                .replaceFirst("(?s)curl .*?download/v[^/]+/install\\.sh\n", UMASK)
                .replace("/run/install.sh", "/opt/install.sh")
                .replace("_OPTIONS=\"", "_OPTIONS=\"--peer-timeout 5s ");
        Files.writeString(workstation.folder().resolve("setup.sh"), setUp);
        guide.run(workstation, "set-desired-capacity");
        nodes = awaitNodes(3);
        first = nodes.get(0);
    }

    @Test
    void aFullDatabaseStaysWritableAfterANodeIsReplaced() throws Exception {
        Runbook runbook = open("Free space in a full database");
        on(first, PUT_100_KB + "/unwanted/1");
        Run fill = first.run(loadVariables + "for n in $(seq 40); do " + PUT_100_KB + "/kept/$n || exit; done");
        assertThat(fill.err()).contains("database space exceeded");

        stopLbManager(runbook);
        on(first, runbook.next("etcd-aws-cluster --backup"));
        assertThat(on(first, runbook.with("PREFIX", "/unwanted/").next("etcdctl del")))
                .isEqualTo("1\n");
        String revision =
                on(first, runbook.next("etcdctl endpoint status")).replaceFirst("(?s).*\"revision\":(\\d+).*", "$1");
        on(first, runbook.with("REVISION", revision).next("etcdctl compact"));
        onEachNode(runbook.next("etcdctl defrag"));
        assertThat(on(first, runbook.next("etcdctl endpoint status"))).contains("DB SIZE");
        String quota = runbook.with("BYTES", "67108864").next("ETCD_QUOTA_BACKEND_BYTES=");
        runbook.says("In the user data, add");
        addToUserData(quota);
        onEachNode("echo " + quota + " >> /etc/default/etcd-in-group; " + runbook.next("systemctl restart"));
        on(first, runbook.next("etcdctl alarm disarm"));
        resumeLbManager(runbook);
        runbook.assertFollowed();

        on(first, "for n in $(seq 8); do " + PUT_100_KB + "/more/$n; done");
        replaceANode();
        onEachNode(PUT_100_KB + "/after");
        assertThat(on(first, "etcdctl alarm list")).isEmpty();
        assertThat(on(first, "etcdctl get --prefix --keys-only /kept/")).contains("/kept/1\n");
    }

    @Test
    void renewedCertificatesWorkWithoutARestartOfTheWatcher() throws Exception {
        Runbook runbook = open("Renew expired certificates");
        String watcher = "systemctl show -p MainPID etcd-watch";
        String watcherBefore = first.sh(watcher);
        on(first, "etcdctl put /kept yes");
        onEachNode("cd /etc/etcd; aws s3 cp s3://" + BUCKET + "/ca/ca.key /run/old.key;"
                + " openssl req -new -key node.key -subj /CN=etcd-node | openssl x509 -req -days -1 -CA ca.pem -CAkey /run/old.key -out /run/expired.pem;"
                + " cat /run/expired.pem > node.pem");
        assertThat(first.run(loadVariables + "etcdctl get /kept").exit()).isNotZero();

        stopLbManager(runbook);
        String firstLine = runbook.next("mkdir");
        String lastLine = runbook.next("chmod");
        String renewal = UMASK + setUp.substring(setUp.indexOf(firstLine), setUp.indexOf(lastLine)) + lastLine;
        String restart = runbook.next("systemctl restart");
        String health = runbook.next("etcdctl endpoint health");
        onEachNode(renewal);
        awaitHealth(health);

        // The steps for an expired CA follow. They also make the files useless that the watcher has loaded at its
        // start.
        guide.run(workstation, "/CN=etcd-ca");
        onEachNode(renewal);
        onEachNode(restart + " --no-block");
        awaitHealth(health);
        resumeLbManager(runbook);
        runbook.assertFollowed();

        String cursor = first.sh("journalctl -n 0 --show-cursor").replaceFirst("(?s).*cursor: (\\S+).*", "$1");
        replaceANode();
        assertThat(on(first, "etcdctl get --print-value-only /kept")).isEqualTo("yes\n");
        assertThat(first.sh(watcher)).isEqualTo(watcherBefore);
        assertThat(first.sh("journalctl -u etcd-in-group --after-cursor '" + cursor + "'")
                        .lines())
                .as("etcd's log, in which a watcher with old files appears")
                .anyMatch(line -> line.contains("removed member"))
                // A watcher reads the certificates of its own member with handshakes that it aborts.
                .filteredOn(line -> !line.contains('"' + first.address() + ":") && !line.contains("\"127.0.0.1:"))
                .noneMatch(line -> line.matches(".*rejected connection.*certificate.*"));
    }

    @Test
    void theNameHasOnlyRunningNodesDuringRestartsAndARefresh() throws Exception {
        loadVariables = "set -a; . /etc/default/etcd-in-group\n";
        List<Instance> founders = fleet.instances();
        onEachNode("sed -i s,s3://,s3:/, /etc/default/etcd-in-group");
        for (Guest node : nodes) {
            node.sh("systemctl stop etcd-in-group");
            awaitAddresses(nodes.stream().filter(other -> !other.equals(node)).toList());
            node.sh("systemctl start etcd-in-group");
            node.awaitActive("lbmanager-announce@etcd-in-group");
            awaitAddresses(nodes);
            first.eventually("no removal is held back", () -> !isRemovalHeldBack());
        }
        onEachNode("sed -i s,s3:/,s3://, /etc/default/etcd-in-group");

        // As in the runbook's instance refresh, new nodes join before old nodes leave.
        fleet.resize(5);
        awaitNodes(5);
        fleet.scaleIn(founders.get(2), Fleet.Vacancy.REMOVED);
        awaitNodes(4);
        fleet.scaleIn(founders.get(1), Fleet.Vacancy.REMOVED);
        nodes = awaitNodes(3);
        first.eventually("no removal is held back", () -> !isRemovalHeldBack());
    }

    /** Evaluates the condition of the alert {@code RollcallRemovalsHeldBack}, which fires if it lasts for 5 minutes. */
    private boolean isRemovalHeldBack() {
        return nodes.stream()
                .map(node -> node.run("curl -fsS http://127.0.0.1:9102/metrics").out())
                .filter(metrics -> metrics.contains("\nrollcall_leader 1"))
                .flatMap(String::lines)
                .anyMatch(line -> line.matches("rollcall_lb_held_back_changes\\S* [1-9].*"));
    }

    private Runbook open(String heading) throws IOException {
        Runbook runbook = new Runbook("etcd-recovery.md", heading);
        runbook.says("(#load-the-units-variables)");
        loadVariables = new Runbook("etcd-recovery.md", "Load the unit's variables").next("set -a") + "\n";
        return runbook;
    }

    private void stopLbManager(Runbook runbook) throws IOException {
        runbook.says("(lbmanager-runbook.md#stopping-all-changes)");
        onEachNode(new Runbook("lbmanager-runbook.md", "Stopping all changes").next("systemctl disable"));
    }

    private void resumeLbManager(Runbook runbook) throws IOException {
        runbook.says("(lbmanager-runbook.md#resuming-changes)");
        Runbook resume = new Runbook("lbmanager-runbook.md", "Resuming changes");
        String plan = resume.next("systemd-run");
        nodes.forEach(node -> node.awaitActive("lbmanager-announce@etcd-in-group"));
        first.eventually("the plan is empty", () -> {
            Run preview = first.run(plan);
            return preview.exit() == 0 && preview.out().isEmpty();
        });
        onEachNode(resume.next("systemctl enable"));
    }

    private void addToUserData(String line) throws IOException {
        String start = "cat > /etc/default/etcd-in-group <<'EOF'\n";
        Files.writeString(workstation.folder().resolve("setup.sh"), setUp.replace(start, start + line + "\n"));
        onWorkstation(guide.block("create-launch-template-version").commands().split("aws autoscaling", 2)[0]);
    }

    /** Terminates the last node as the guide does. Its watcher must remove the member and complete the hook. */
    private void replaceANode() throws Exception {
        Instance last = fleet.instances().get(2);
        onWorkstation("aws autoscaling terminate-instance-in-auto-scaling-group --instance-id " + last.id()
                + " --no-should-decrement-desired-capacity");
        nodes = awaitNodes(3);
        assertThat(last.lifecycle().completions()).contains("leave CONTINUE");
        assertThat(nodes).contains(first).doesNotContain(last.guest());
        assertThat(on(first, "etcdctl member list")).hasLineCount(3).doesNotContain(last.id());
    }

    /** Waits until the nodes are in service and the DNS name has exactly their addresses. */
    private List<Guest> awaitNodes(int size) throws Exception {
        List<Guest> guests = fleet.inService().stream().map(Instance::guest).toList();
        assertThat(guests).hasSize(size);
        awaitAddresses(guests);
        return guests;
    }

    private void awaitAddresses(List<Guest> guests) {
        Set<String> addresses = guests.stream().map(Guest::address).collect(Collectors.toSet());
        guests.get(0)
                .eventually(
                        DNS_NAME + " has " + addresses,
                        () -> Set.copyOf(moto.addresses(zone, DNS_NAME)).equals(addresses));
    }

    private void awaitHealth(String command) {
        first.eventually(
                "the cluster is healthy",
                () -> first.run(loadVariables + command).exit() == 0);
    }

    private String on(Guest node, String commands) {
        return node.sh(loadVariables + commands);
    }

    private void onEachNode(String commands) {
        nodes.forEach(node -> on(node, commands));
    }

    private void prepareImage(Guest guest) throws IOException {
        provideCommands(guest, Map.of("etcd-aws-cluster", "EtcdAwsCluster", "lbmanager", "LbManager"));
        provideUnits(guest);
        // The proxies before moto are too slow for the upload of a backup.
        guest.env("AWS_ENDPOINT_URL_S3", vpc.expose(moto.url()).toString());
        guest.bind(Servers.unpacked("etcd-server"), "/opt/etcd")
                .bind(Servers.unpacked("etcd-client"), "/opt/etcdctl")
                .link("/usr/bin/etcdctl", "/opt/etcdctl/usr/bin/etcdctl")
                .program("/usr/local/bin/etcd", ETCD)
                .program("/usr/local/bin/aws", EtcdClusterGuideTest.S3_DOWNLOAD)
                .write("/opt/install.sh", INSTALLER);
    }
}
