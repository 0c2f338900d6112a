package io.github.rollcall.docs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the examples in {@code docs/etcd-presence.md} and compares their output with the page. */
@Order(3)
class EtcdPresencePageTest {
    @Test
    void etcdPresencePrintsWhatThePagesShow() throws Exception {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        try (Console console = new Console()) {
            console.container("web", "-p", "80", "-p", "127.0.0.1::53/udp");
            console.play(
                    "$ etcd-presence --container web\nweb: published ports=\"53-udp=127.0.0.1:5353 80=172.17.0.1:8080\"\netcd-presence: ready published=web\n"
                            + Page.named("etcd-presence.md").block("$ etcdctl get --prefix /containers"));
        }
        try (Console console = new Console()) {
            console.container("web", "-p", "80", "-p", "127.0.0.1::53/udp");
            console.before("db: published ports=", () -> console.container("db", "-p", "5432"));
            console.before("web: withdrawn", () -> DockerServer.shared().docker("stop", "-t", "0", "web"));
            console.before("etcd-presence: stopping", () -> console.signal("TERM"));
            console.play(
                    Page.named("etcd-presence.md").block("$ ./jbang etcd-presence --container web --container db"));
        }
    }
}
