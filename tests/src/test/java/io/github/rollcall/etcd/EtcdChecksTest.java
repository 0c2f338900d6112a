package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    void anExpiredServerCertificateIsReportedInItsOwnRow(@TempDir Path folder) throws IOException {
        String script = """
                cd "$0"
                new='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
                openssl req -x509 $new -subj /CN=ca -days 90 -keyout ca.key -out ca.pem
                openssl req $new -subj /CN=etcd -keyout key.pem -out request.pem
                openssl x509 -req -in request.pem -CA ca.pem -CAkey ca.key -set_serial 1 -days 0 -out cert.pem
                """;
        assertThat(ToolRunner.command("sh", "-ec", script, folder.toString())
                        .run()
                        .exit())
                .isZero();
        HttpsServer server = HttpsServer.create(Ports.loopback(), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                PemFiles.sslContext(null, folder.resolve("cert.pem"), folder.resolve("key.pem"))));
        server.start();
        try {
            String address = "127.0.0.1:" + server.getAddress().getPort();

            CheckReport.Row row = CheckReport.of(check("https://" + address)
                            .args("--cacert=" + folder.resolve("ca.pem"))
                            .run())
                    .row("etcd certificate of " + address);

            assertThat(row.result()).isEqualTo("failed");
            assertThat(row.detail()).contains("has expired");
            assertThat(row.remedy()).contains("renew");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void endpointsOfDifferentClustersFail() {
        EtcdServer one = etcd();
        EtcdServer other = etcd();
        String dead = "http://127.0.0.1:" + Ports.next();

        CheckReport mixed = CheckReport.of(check(one.url() + "," + other.url()).run());
        CheckReport same = CheckReport.of(check(one.url() + "," + one.url()).run());
        CheckReport unknown = CheckReport.of(check(one.url() + "," + dead).run());

        assertThat(mixed.exit()).isEqualTo(78);
        assertThat(mixed.row("etcd cluster ID").detail())
                .contains(one.url().toString(), other.url().toString());
        assertThat(same.row("etcd cluster ID").result()).isEqualTo("ok");
        assertThat(unknown.row("etcd cluster ID").result()).isEqualTo("not checked");
    }

    @Test
    void reportsEndpointsAndPermissions() {
        EtcdServer server = etcd();
        String dead = "http://127.0.0.1:" + Ports.next();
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
        assertThat(limited.with("failed"))
                .singleElement()
                .satisfies(row -> assertThat(row.remedy()).endsWith("docs/security.md#rights-in-etcd"));
        assertThat(limited.with("failed").get(0).check()).isEqualTo("etcd write /b/");

        CheckReport wrong = CheckReport.of(
                check(server.url()).env("ETCDCTL_USER", "tool:wrong").run());
        assertThat(wrong.row("etcd quorum").result()).isEqualTo("failed");
    }
}
