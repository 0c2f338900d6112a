package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.etcd.internal.check.EtcdChecks;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.tool.Tool;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class EtcdChecksTest extends EtcdScene {
    @Command(name = "checked")
    static final class Checked extends Tool {
        @Mixin
        CheckOptions.WithJson check;

        @Mixin
        EtcdOptions options;

        @Override
        public Integer call() {
            return Checklist.run(check, list -> {
                Fact<EtcdConnection> etcd = EtcdChecks.cluster(list, options);
                EtcdChecks.read(list, etcd, "/a/");
                EtcdChecks.write(list, etcd, "/a/");
                EtcdChecks.writeUnobserved(list, etcd, "/b/");
            });
        }
    }

    private static InProcess check(Object endpoints) {
        return InProcess.of(Checked::new).args("--check", "--json", "--endpoints", endpoints.toString());
    }

    @Test
    void passesWithTlsAndLeavesNoKey() {
        EtcdServer server = closed(EtcdServer.startWithTls());

        CheckReport report =
                CheckReport.of(check(server.url()).args(server.tlsOptions()).run());

        assertThat(report.checks()).hasSize(7).allMatch(row -> row.result().matches("ok|warning"));
        assertThat(report.row("etcd client certificate").detail()).containsPattern("valid until|expires at");
    }

    @Test
    void reportsEndpointsAndPermissions() {
        EtcdServer server = etcd();
        String dead = "http://127.0.0.1:" + Servers.freePort();
        long revision = server.revision();

        CheckReport open = CheckReport.of(check(server.url() + "," + dead).run());
        assertThat(open.exit()).isZero();
        assertThat(open.row("etcd " + dead).result()).isEqualTo("warning");
        assertThat(server.all("/")).isEmpty();
        assertThat(server.revision())
                .as("only the probe below /a/ is written and deleted")
                .isEqualTo(revision + 2);

        CheckReport down = CheckReport.of(check(dead).run());
        assertThat(down.exit()).isEqualTo(69);
        assertThat(down.with("not checked")).hasSize(3);

        server.addUser("tool", "secret", "/a/");
        server.enableAuth("root-secret");
        CheckReport limited = CheckReport.of(
                check(server.url()).env("ETCDCTL_USER", "tool:secret").run());
        assertThat(limited.exit()).isEqualTo(77);
        assertThat(limited.with("failed")).singleElement().satisfies(row -> assertThat(row.remedy())
                .endsWith("readwrite /b/"));

        CheckReport wrong = CheckReport.of(
                check(server.url()).env("ETCDCTL_USER", "tool:wrong").run());
        assertThat(wrong.row("etcd quorum").result()).isEqualTo("failed");
    }
}
