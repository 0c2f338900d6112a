package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows "Turning on TLS in a running cluster" in {@code docs/etcd-aws-cluster-runbook.md} on real members, and then replaces a node. */
@Order(3)
class EtcdTlsStepsTest {
    /** The contents of each node's file in {@code /etc/default}. */
    private final Map<Node, Map<String, String>> files = new HashMap<>();

    private String section;
    private Map<String, String> certificates;

    @Test
    void threeMembers() throws IOException {
        follow(3);
    }

    @Test
    @Tag(Tier.LONG)
    void oneMember() throws IOException {
        follow(1);
    }

    private void follow(int size) throws IOException {
        section = Page.named("etcd-aws-cluster-runbook.md")
                .text()
                .split("# Turning on TLS in a running cluster\n", 2)[1]
                .split("\n#", 2)[0];
        try (EtcdLab lab = EtcdLab.cluster(size)) {
            List<Node> nodes = lab.nodes();
            Node first = nodes.get(0);
            certificates = lab.newTlsVariables();
            lab.write("/kept");
            long clusterId = lab.membership().clusterId();
            Map<Node, String> ids = new HashMap<>();
            for (Node node : nodes) {
                files.put(node, new HashMap<>(Map.of("ETCDCTL_ENDPOINTS", node.clientUrl())));
                ids.put(node, Long.toHexString(node.status().memberId()));
            }

            for (Node node : nodes) {
                addLines(node, code("ini\n   ETCD_CERT_FILE"));
                assertThat(restart(node).err())
                        .contains("client port is open and unencrypted", "peer port is open and unencrypted");
                awaitHealth(node, size);
            }
            assertThat(check(first).with("failed"))
                    .filteredOn(row -> row.check().equals("etcd variables"))
                    .hasSize(2);
            assertThat(first.etcd().get("/kept"))
                    .as("a read without a certificate")
                    .isPresent();

            for (Node node : nodes) {
                String update = code("etcdctl member update")
                        .replace("ADDRESS:PORT", URI.create(node.peerUrl()).getAuthority())
                        .replace("ID", ids.get(node));
                ToolRun updated = on(node, update);
                assertThat(updated.exit()).as("%s", updated).isZero();
                addLines(node, code("ETCD_PEER_SCHEME"));
                assertThat(restart(node).err()).doesNotContain("peer port is open");
                awaitHealth(node, size);
            }

            nodes.forEach(node -> addLines(node, code("ini\n   ETCD_CLIENT_SCHEME")));
            nodes.forEach(Node::stop);
            nodes.forEach(node -> assertThat(start(node).err()).doesNotContain("unencrypted"));
            awaitHealth(first, size);

            assertThat(check(first).row("etcd variables").result()).isEqualTo("ok");
            assertThat(on(first, "etcdctl get /kept -w json").out())
                    .contains(Long.toUnsignedString(clusterId), "\"count\":1");
            assertThat(on(first, "etcdctl member list").out())
                    .doesNotContain("http:")
                    .contains(ids.values());
            assertThat(on(first, "env -u ETCDCTL_CERT -u ETCDCTL_KEY etcdctl --command-timeout 1s get /kept")
                            .exit())
                    .isNotZero();

            Node added = size == 1 ? lab.scale(2).get(0) : lab.replace(nodes.get(size - 1));
            files.put(added, files.get(first));
            start(added);
            awaitHealth(first, lab.nodes().size());
        }
    }

    /** Returns the piece of code in the section that starts with this text. */
    private String code(String start) {
        return Pattern.compile("`(" + Pattern.quote(start) + "[^`]*)`")
                .matcher(section)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** The lab has its own files and addresses. Its certificate is its own CA. */
    private void addLines(Node node, String lines) {
        lines.lines()
                .filter(line -> line.contains("="))
                .map(line -> line.strip().split("=", 2))
                .forEach(pair -> files.get(node)
                        .put(
                                pair[0],
                                pair[1].replaceFirst("/etc/etcd/.*\\.pem", certificates.get("ETCD_CERT_FILE"))
                                        .replace("/etc/etcd/node.key", certificates.get("ETCD_KEY_FILE"))
                                        .replace(
                                                "127.0.0.1:2379",
                                                URI.create(node.clientUrl()).getAuthority())));
    }

    private ToolRun restart(Node node) {
        node.stop();
        return start(node);
    }

    private ToolRun start(Node node) {
        ToolRun run = tool(node, "--output", node.parameters.toString(), "--wait", "80s")
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        node.startEtcd(Way.ENVIRONMENT_FILE, files.get(node));
        return run;
    }

    private CheckReport check(Node node) {
        return CheckReport.of(tool(node, "--check", "--json").run());
    }

    private InProcess tool(Node node, String... args) {
        Map<String, String> file = files.get(node);
        InProcess tool = node.tool(args);
        for (Map.Entry<String, String> variable : file.entrySet()) {
            tool = tool.env(variable.getKey(), variable.getValue());
        }
        return tool;
    }

    private void awaitHealth(Node node, int members) {
        await().untilAsserted(() -> {
            ToolRun health = on(node, code("etcdctl endpoint health") + " 2>&1");
            assertThat(health.exit()).as("%s", health).isZero();
            assertThat(health.out().lines())
                    .filteredOn(line -> line.contains("is healthy"))
                    .hasSize(members);
        });
    }

    private ToolRun on(Node node, String command) {
        ToolRunner shell = ToolRunner.command("sh", "-c", command).env("PATH", EtcdLab.pathWithEtcd());
        for (Map.Entry<String, String> variable : files.get(node).entrySet()) {
            shell = shell.env(variable.getKey(), variable.getValue());
        }
        return shell.run();
    }
}
