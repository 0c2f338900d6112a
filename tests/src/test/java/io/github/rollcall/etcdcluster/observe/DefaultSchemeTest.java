package io.github.rollcall.etcdcluster.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts real members that have certificates and no scheme. */
@Order(3)
class DefaultSchemeTest {
    private final EtcdLab lab = EtcdLab.of(1);
    private final Node founder = lab.nodes().get(0);
    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void createCertificates() {
        variables.putAll(lab.newTlsVariables());
        variables.put("ETCDCTL_CACERT", variables.get("ETCD_TRUSTED_CA_FILE"));
        variables.put("ETCDCTL_CERT", variables.get("ETCD_CERT_FILE"));
        variables.put("ETCDCTL_KEY", variables.get("ETCD_KEY_FILE"));
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    @Tag("servers")
    void aNewClusterHasTlsAndKeepsIt() {
        start(founder, founder.tool(), "https");
        assertThat(check(founder).row("etcd variables").result()).isEqualTo("ok");
        assertThat(ToolRunner.command("env", "etcdctl", "--command-timeout=1s", "get", "a")
                        .args("--endpoints=" + founder.clientUrl())
                        .env("PATH", EtcdLab.pathWithEtcd())
                        .run()
                        .exit())
                .isNotZero();
        Node joiner = lab.scale(2).get(0);

        ToolRun withoutCertificate = configured(joiner.tool("--wait", "0s"))
                .env("ETCD_CERT_FILE", "")
                .run();
        assertThat(withoutCertificate.exit()).as("%s", withoutCertificate).isEqualTo(78);
        assertThat(withoutCertificate.err()).contains("ETCD_CERT_FILE is not set");
        start(joiner, joiner.tool(), "https");
        ToolRun client = configured(joiner.tool("--client", "--asg", lab.group))
                .env("ETCD_CERT_FILE", "")
                .env("ETCD_PEER_CERT_FILE", "")
                .run();
        assertThat(client.out()).as("%s", client).contains("https://" + founder.address, "https://" + joiner.address);

        joiner.kill();
        founder.kill();
        ToolRun withoutSettings = founder.tool().run();
        assertThat(withoutSettings.out())
                .as("%s", withoutSettings)
                .contains("https://")
                .doesNotContain("http://");
    }

    @Test
    @Tag("servers")
    void anOpenClusterStaysOpenAndFailsTheCheck() {
        start(founder, founder.tool("--client-scheme", "http", "--peer-scheme", "http"), "http");
        lab.write("/kept");
        founder.kill();

        assertThat(start(founder, founder.tool(), "http").err()).contains("client port is open and unencrypted");
        Node joiner = lab.scale(2).get(0);
        try (InProcess.Run watch =
                (InProcess.Run) configured(joiner.tool("--watch")).start()) {
            watch.says("the local member is unavailable");
            start(joiner, joiner.tool(), "http");
            watch.says("the local member is serving");
        }
        assertThat(joiner.etcd().get("/kept")).isPresent();

        CheckReport open = check(joiner);
        assertThat(open.exit()).as("%s", open).isEqualTo(78);
        assertThat(open.with("failed")).hasSize(2).allMatch(row -> row.remedy().contains("_SCHEME=http"));
        variables.putAll(Map.of("ETCD_CLIENT_SCHEME", "http", "ETCD_PEER_SCHEME", "http"));
        assertThat(check(joiner).with("failed")).isEmpty();
    }

    private ToolRun start(Node node, ToolCommand tool, String scheme) {
        ToolRun run =
                configured(tool).args("--output", node.parameters.toString()).run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(node.printed().get("ETCD_LISTEN_CLIENT_URLS")).startsWith(scheme + ":");
        assertThat(node.printed().get("ETCD_LISTEN_PEER_URLS")).startsWith(scheme + ":");
        node.startEtcd(Way.ENVIRONMENT_FILE, variables);
        // etcd exits if it joins a cluster that has not decided its version yet.
        await().until(() -> node.etcdLog().contains("initial cluster version")
                && node.etcdLog().contains("ready to serve client requests"));
        return run;
    }

    private CheckReport check(Node node) {
        return CheckReport.of(configured(node.tool("--check", "--json")).run());
    }

    private ToolCommand configured(ToolCommand tool) {
        ToolCommand result = tool;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            result = result.env(variable.getKey(), variable.getValue());
        }
        return result;
    }
}
