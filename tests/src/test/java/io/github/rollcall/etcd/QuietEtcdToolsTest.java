package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.QuietProxy;
import io.github.rollcall.harness.Tier;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** The daemons resume their work after a proxy in front of etcd has frozen. They run with their real time limits. */
@Tag(Tier.LONG)
class QuietEtcdToolsTest extends EtcdScene {
    private final EtcdServer etcd = etcd();
    private final QuietProxy proxy = closed(QuietProxy.before(etcd.url()));

    private InProcess tool(String name) {
        return InProcess.script(name).env("ETCDCTL_ENDPOINTS", proxy.url().toString());
    }

    /** Silences the tool's connection, and also the connection that replaces it. Later connections work. */
    private void freezeProxy() {
        int before = proxy.connections();
        proxy.neverRespond().silenceOpenConnections();
        await().atMost(Duration.ofMinutes(3)).until(() -> proxy.connections() > before);
        proxy.heal();
    }

    private void assertKeysExpireAndReturn(InProcess.Run daemon, String prefix) {
        await().until(() -> !etcd.all(prefix).isEmpty());

        freezeProxy();

        await().until(() -> etcd.all(prefix).isEmpty());
        await().until(() -> !etcd.all(prefix).isEmpty());
        assertThat(daemon.isAlive()).isTrue();
    }

    @Test
    void announceWritesItsKeyAgain() {
        InProcess.Run daemon = closed(tool("lbmanager")
                .args("announce", "elb/us-east-1/web/multiple/i-0123456789abcdef0")
                .start());

        assertKeysExpireAndReturn(daemon, "/lbManager/");
    }

    @Test
    void etcdPresencePublishesItsContainerAgain() {
        DockerServer docker = DockerServer.shared();
        String container = Moto.name("quiet");
        docker.runContainer(container, "-p", "127.0.0.1::80");
        closed(() -> docker.docker("rm", "-f", container));
        InProcess.Run daemon = closed(tool("etcd-presence")
                .env("DOCKER_HOST", docker.host())
                .args("--container", container, "--ttl", "10s")
                .start());

        assertKeysExpireAndReturn(daemon, "/");
    }

    @Test
    void lbmanagerRegistersAMemberThatWasAnnouncedMeanwhile(@TempDir Path state) {
        String group = Moto.name("quiet");
        Moto.shared().targetGroup(group, TargetTypeEnum.IP);
        String keys = "/lbManager/alb/us-east-1/" + group + "/multiple/";
        etcd.put(keys + "10.0.0.1:80", "");
        closed(tool("lbmanager")
                .aws(Moto.shared().url())
                .env("STATE_DIRECTORY", state.toString())
                .start());
        await().until(() -> Moto.shared().targets(group).size() == 1);

        freezeProxy();
        etcd.put(keys + "10.0.0.2:80", "");

        await().until(() -> Moto.shared().targets(group).size() == 2);
    }
}
