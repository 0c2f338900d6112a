package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdJson;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An etcd user who may read the DNS domain, but may write only the names of one service. */
class DeniedDnsNameTest extends EtcdPresenceScene {
    private static final String DOMAIN = "/skydns/com/example/";

    private EtcdServer guarded;

    @BeforeEach
    void limitTheUser() {
        guarded = closed(EtcdServer.start());
        guarded.addUser("presence", "right", root + "/", DOMAIN + "api/");
        JsonObject range = new JsonObject();
        range.addProperty("permType", "READ");
        range.addProperty("key", EtcdJson.encode("/"));
        range.addProperty("range_end", EtcdJson.encode("0"));
        JsonObject permission = new JsonObject();
        permission.addProperty("name", "presence");
        permission.add("perm", range);
        guarded.ask("auth/role/grant", permission);
        guarded.enableAuth("root");
    }

    private String[] options(String service) {
        container(
                web,
                "-p",
                "80",
                "--label",
                "com.docker.compose.project=shop",
                "--label",
                "com.docker.compose.service=" + service);
        return new String[] {
            "--endpoints", guarded.url().toString(), "--container", web, "--dns", "example.com", "--host-ip", "10.0.1.7"
        };
    }

    private String keysInEtcd() {
        return ToolRunner.command("env", "etcdctl", "--endpoints", guarded.url().toString(), "--user", "presence:right")
                .env("PATH", EtcdLab.pathWithEtcd())
                .args("get", "--prefix", "--keys-only", "/")
                .run()
                .out();
    }

    @Test
    void theContainerIsPublishedWithoutItsComposeName() throws Exception {
        String[] options = options("api");

        InProcess.Run run = closed(etcdPresence(options)
                .args("--http", Ports.hostAndPort(), "--interval", "1s")
                .env("ETCDCTL_USER", "presence:right")
                .start());

        run.says(web + ": published");
        assertThat(keysInEtcd())
                .contains(DOMAIN + "api/80/", root + "/" + web + "/80/port")
                .doesNotContain("compose");
        assertThat(run.err()).containsOnlyOnce("warning").contains(DOMAIN + "compose/shop/api/");
        assertThat(run.err().lines().filter(line -> line.startsWith(web + ": published")))
                .noneMatch(line -> line.contains("compose"));
        await().until(() -> http(run, "/readyz").statusCode() == 200);
        assertThat(http(run, "/status.json").body()).contains("api.shop.compose.example.com", "may not write");
        assertThat(run.signal("TERM").exit()).isZero();
        assertThat(keysInEtcd()).isBlank();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAdvisedGrantLetsTheDaemonWriteOtherNamesUnlessItsRoleIsLimited(boolean isLimited) throws IOException {
        guarded = closed(EtcdServer.start());
        guarded.addUser("presence", "right", root + "/", DOMAIN + "api/");
        guarded.enableAuth("root");
        InProcess check = etcdPresence(options("api")).args("--check", "--json").env("ETCDCTL_USER", "presence:right");
        String remedy = CheckReport.of(check.run()).row("etcd read " + DOMAIN).remedy();
        assertThat(remedy).isEqualTo("see docs/etcd-presence-reference.md#limited-write-access");
        String grant = Files.readString(ToolRunner.root().resolve("docs/etcd-presence-reference.md"))
                .replaceFirst("(?s).*`etcdctl (role grant-permission [^`]*)`.*", "$1")
                .replace("ROLE", "presence")
                .replace("PREFIX", DOMAIN);

        assertThat(etcdctl("root:root", isLimited ? grant : grant.replace(" read ", " readwrite ")))
                .isZero();

        assertThat(CheckReport.of(check.run()).exit()).isZero();
        assertThat(etcdctl("presence:right", "put " + DOMAIN + "db/x y") != 0).isEqualTo(isLimited);
    }

    @Test
    @Tag(Tier.LONG)
    void aDeletedRecordOfManyIsRestoredForALimitedUser() {
        container(web, "--expose", "8000-8019", "--publish-all", "--label", "rollcall.service=api");
        InProcess.Run run = closed(etcdPresence("--endpoints", guarded.url().toString(), "--container", web)
                .args("--dns", "example.com", "--host-ip", "10.0.1.7", "--interval", "1s", "-v")
                .env("ETCDCTL_USER", "presence:right")
                .start());
        run.says(web + ": published");

        assertThat(etcdctl("presence:right", "del --prefix " + DOMAIN + "api/8007/"))
                .isZero();

        run.says("restoring the deleted keys");
        await().until(() -> keysInEtcd().contains(DOMAIN + "api/8007/"));
        assertThat(run.err()).doesNotContain("cannot list the keys");
    }

    private int etcdctl(String user, String line) {
        return ToolRunner.command("env", "etcdctl", "--endpoints", guarded.url().toString(), "--user", user)
                .env("PATH", EtcdLab.pathWithEtcd())
                .args(line.split(" ", -1))
                .run()
                .exit();
    }

    @Test
    void aDeniedServiceNameStillWithholdsAllKeys() {
        InProcess.Run run = closed(etcdPresence(options("db"))
                .env("ETCDCTL_USER", "presence:right")
                .start());

        run.says("permission denied");

        assertThat(keysInEtcd()).isBlank();
    }
}
