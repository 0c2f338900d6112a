package io.github.rollcall.docs;

import io.github.rollcall.harness.EtcdLab;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the examples in {@code docs/etcd-aws-cluster.md} and compares their output with the page. */
@Order(3)
class EtcdAwsClusterPageTest {
    @Test
    void etcdAwsClusterPrintsWhatThePagesShow() throws Exception {
        try (EtcdLab lab = EtcdLab.cluster(3)) {
            EtcdLab.Node replacement = lab.replace(lab.nodes().get(0));
            lab.awaitQuorum();
            try (Console console = new Console(replacement)) {
                console.play(Page.named("etcd-aws-cluster.md")
                        .block("$ ./jbang etcd-aws-cluster --output /run/etcd/cluster"));
            }
        }
    }
}
