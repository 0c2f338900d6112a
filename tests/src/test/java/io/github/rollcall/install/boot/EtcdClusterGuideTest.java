package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Fleet.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the guide for etcd on three nodes, on their three replacements, and on a client that outlives the nodes. */
// The guide keeps the default --peer-timeout of 2 seconds, which expires if other tests take the processors.
@Isolated
class EtcdClusterGuideTest extends GuideScene {
    private static final String DNS_NAME = "etcd.example.com";
    private static final List<String> CLIENT_FILES = List.of("ca.pem", "client.pem", "client.key");

    /** The guests' image has no AWS CLI. This command makes the same request, to which the role's policy applies. */
    static final String S3_DOWNLOAD = """
            #!/bin/sh
            [ "$1 $2" = "s3 cp" ] || exit 64
            exec curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 -u ASIAROLLCALLTEST:test -o "$4" "$AWS_ENDPOINT_URL/${3#s3://}"
            """;

    @Test
    void aClusterWithTlsIsRestoredAfterATotalLoss() throws Exception {
        open("etcd-cluster.md", "etcd", guest -> guest.program("/usr/local/bin/aws", S3_DOWNLOAD));
        release("etcd-aws-cluster", "lbmanager");
        String zone = moto.zone(DNS_NAME);
        guide.with("ZONE_ID", zone);

        grantThePolicy();
        guide.run(workstation, "/CN=etcd-ca");
        guide.run(workstation, "/CN=client");
        Guest client = bootClient();
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "set-desired-capacity");
        List<Instance> founders = fleet.inService();
        assertThat(founders)
                .hasSize(3)
                .allSatisfy(
                        founder -> assertThat(founder.lifecycle().completions()).containsExactly("join CONTINUE"));
        Guest node = founders.get(0).guest();
        followDns(client, zone, founders);
        guide.run(node, "--check-unit");
        guide.run(client, "etcdctl put drill");
        guide.run(node, "--verify-backup");
        for (int port : List.of(2379, 2380)) {
            String request =
                    "curl -fsS --http1.1 --cacert /etc/etcd/ca.pem https://" + node.address() + ":" + port + "/version";
            node.sh(request + " --cert /etc/etcd/node.pem --key /etc/etcd/node.key");
            assertThat(node.run(request).exit())
                    .as("port %d without a certificate", port)
                    .isNotZero();
        }
        rebootInTurn(founders);

        guide.run(workstation, "terminate-instances");
        List<Instance> replacements = fleet.inService();
        assertThat(replacements).hasSize(3).doesNotContainAnyElementsOf(founders);
        followDns(client, zone, replacements);
        guide.await(client, "etcdctl get drill");
        guide.assertFollowed();

        replaceTheCa(replacements.stream().map(Instance::guest).toList(), client);
        followDns(client, zone, replacements);
        guide.await(client, "etcdctl get drill");
    }

    /** Follows the guide for deployments. The cluster must be complete afterwards. */
    private void rebootInTurn(List<Instance> nodes) throws IOException, InterruptedException {
        Guide deployments = guide("deploy.md");
        provideRollcall(workstation.bin(), workstation.aws());

        new SshAccess(fleet, workstation, nodes).whileRebooting(() -> deployments.run(workstation, "asg/etcd"));

        nodes.getFirst().guest().sh("set -a; . /etc/default/etcd-in-group; etcdctl endpoint health --cluster");
    }

    /** Follows the recovery page's steps for an expired CA. The old CA is still valid, but the client stops trusting it. */
    private void replaceTheCa(List<Guest> nodes, Guest client) throws IOException {
        String firstLine = "mkdir -p /etc/etcd";
        String lastLine = "chmod 640 node.key";
        String restartEtcd = "systemctl restart etcd-in-group";
        assertThat(Files.readString(ToolRunner.root().resolve("docs/etcd-recovery.md")))
                .containsSubsequence("## Renew expired certificates", firstLine, lastLine, restartEtcd);
        String setUp = guide.block("#!/bin/sh").text();
        String renewal = setUp.substring(setUp.indexOf(firstLine), setUp.indexOf(lastLine)) + lastLine;

        nodes.forEach(node -> node.sh("systemctl disable --now lbmanager"));
        guide.run(workstation, "/CN=etcd-ca");
        guide.run(workstation, "/CN=client");
        for (String file : CLIENT_FILES) {
            client.sh("echo '" + Files.readString(workstation.folder().resolve(file)) + "' > /" + file);
        }
        nodes.forEach(node -> node.sh(renewal));
        nodes.forEach(node -> node.sh(restartEtcd + " --no-block"));
        guide.await(client, "etcdctl get drill");
        nodes.forEach(node -> node.awaitActive("lbmanager-announce@etcd-in-group"));
        nodes.forEach(node -> node.sh("systemctl enable --now lbmanager"));
    }

    /** Boots a guest outside the group, with etcdctl and the files that the reader copies from the workstation. */
    private Guest bootClient() throws IOException {
        Guest client = guest("i-0123456789abcdef0");
        for (String file : CLIENT_FILES) {
            client.write("/" + file, Files.readString(workstation.folder().resolve(file)));
        }
        client.boot().sh("apt-get update; apt-get install -y etcd-client");
        return client;
    }

    /** Waits until Route 53 has exactly these nodes. moto serves no DNS, so the record is copied to the client's hosts file. */
    private void followDns(Guest client, String zone, List<Instance> nodes) {
        Set<String> expected =
                nodes.stream().map(node -> node.guest().address()).collect(Collectors.toSet());
        nodes.get(0)
                .guest()
                .eventually(
                        DNS_NAME + " has the addresses " + expected,
                        () -> Set.copyOf(moto.addresses(zone, DNS_NAME)).equals(expected));
        client.sh("printf '%s " + DNS_NAME + "\\n' " + String.join(" ", moto.addresses(zone, DNS_NAME))
                + " > /etc/hosts");
    }
}
