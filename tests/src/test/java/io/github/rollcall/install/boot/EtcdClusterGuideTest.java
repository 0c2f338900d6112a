package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.install.boot.Fleet.Instance;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the guide for etcd on three guests, and on their three replacements. */
// The guide keeps the default --peer-timeout of 2 seconds, which expires if other tests take the processors.
@Isolated
class EtcdClusterGuideTest extends GuideScene {
    /** The guests' image has no AWS CLI. This command makes the same request, to which the role's policy applies. */
    private static final String S3_DOWNLOAD =
            """
            #!/bin/sh
            [ "$1 $2" = "s3 cp" ] || exit 64
            exec curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 -u ASIAROLLCALLTEST:test -o "$4" "$AWS_ENDPOINT_URL/${3#s3://}"
            """;

    @Test
    void aClusterWithTlsIsRestoredAfterATotalLoss() throws Exception {
        open("etcd-cluster.md", "etcd", guest -> guest.program("/usr/local/bin/aws", S3_DOWNLOAD));
        release("etcd-aws-cluster");

        grantThePolicy();
        guide.run(workstation, "/CN=etcd-ca");
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "set-desired-capacity");
        List<Instance> founders = fleet.inService();
        assertThat(founders).hasSize(3).allSatisfy(founder -> assertThat(
                        founder.lifecycle().completions())
                .containsExactly("join CONTINUE"));
        Guest node = founders.get(0).guest();
        guide.run(node, "--check-unit");
        guide.run(node, "--verify-backup");
        for (int port : List.of(2379, 2380)) {
            String request =
                    "curl -fsS --http1.1 --cacert /etc/etcd/ca.pem https://" + node.address() + ":" + port + "/version";
            node.sh(request + " --cert /etc/etcd/node.pem --key /etc/etcd/node.key");
            assertThat(node.run(request).exit())
                    .as("port %d without a certificate", port)
                    .isNotZero();
        }

        guide.run(workstation, "terminate-instances");
        List<Instance> replacements = fleet.inService();
        assertThat(replacements).hasSize(3).doesNotContainAnyElementsOf(founders);
        guide.run(replacements.get(0).guest(), "etcdctl get drill");
        guide.assertFollowed();
    }
}
