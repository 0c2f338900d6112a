package io.github.rollcall.lbmanager.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code lbmanager import-v2} with a real etcd that serves both APIs. */
class V2ImportTest {
    private static final String WEB = "elb/us-east-1/web/multiple/";
    private static final String BLUE_GREEN = "elb/us-east-1/app/single/";
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static EtcdServer etcd;

    private final String path = "/lb" + TESTS.incrementAndGet();
    private final EtcdConnection v3 = etcd.connect();

    @BeforeAll
    static void startEtcd() {
        assumeFalse(Servers.areNewest(), "etcd 3.6 has no v2 API");
        etcd = EtcdServer.start("--enable-v2");
    }

    @AfterAll
    static void stopEtcd() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @AfterEach
    void disconnect() {
        v3.close();
    }

    private InProcess importV2(String... args) {
        return InProcess.script("LbManager")
                .args("import-v2")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args("--config-path", path)
                .args(args);
    }

    private void v2(EtcdServer server, String method, String key, String form)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/v2/keys" + path + "/" + key))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(form))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
    }

    private void set(String... keys) throws IOException, InterruptedException {
        for (String key : keys) {
            v2(etcd, "PUT", key, "value=");
        }
    }

    /** etcd closes a connection whose first line exceeds 4 KiB, so a short request precedes the long one on the same connection. */
    private void setLongKey(String key) throws IOException {
        String requests = "GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n"
                + "PUT /v2/keys%s/%s?value= HTTP/1.1\r\nHost: etcd\r\nConnection: close\r\n\r\n".formatted(path, key);
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), etcd.url().getPort())) {
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .contains("HTTP/1.1 201");
        }
    }

    private void remove(String key) throws IOException, InterruptedException {
        v2(etcd, "DELETE", key, "");
    }

    private List<String> keys() {
        return v3.all(path + "/").stream()
                .map(entry -> entry.key().substring(path.length() + 1))
                .toList();
    }

    private void awaitKeys(String... expected) {
        await().untilAsserted(() -> assertThat(keys()).containsExactlyInAnyOrder(expected));
    }

    @Test
    void keysAreCopiedOnceAndADryRunChangesNothing() throws Exception {
        set(WEB + "i-1");
        v2(etcd, "PUT", WEB + "i-2", "value=note");
        v2(etcd, "PUT", "elb/us-east-1/empty", "dir=true");

        assertThat(importV2("--dry-run").run().out()).contains("would copy " + path + "/" + WEB + "i-1");
        assertThat(keys()).isEmpty();

        Run first = importV2().run();
        assertThat(first.exit()).as("%s", first).isZero();
        assertThat(first.out().lines())
                .containsExactly("copied " + path + "/" + WEB + "i-1", "copied " + path + "/" + WEB + "i-2");
        List<EtcdEntry> copies = v3.all(path + "/");
        assertThat(copies).extracting(EtcdEntry::value).containsExactly("", "note");

        remove(WEB + "i-2");
        Run second = importV2().run();
        assertThat(second.out()).isEmpty();
        assertThat(second.err()).contains("deleted from v2 are still in v3");
        assertThat(v3.all(path + "/")).isEqualTo(copies);
    }

    @Test
    void allKeysOfALoadBalancerAppearAtOneRevision() throws Exception {
        for (int i = 0; i < 200; i++) {
            set(WEB + "i-" + i);
        }

        assertThat(importV2().run().exit()).isZero();

        assertThat(keys()).hasSize(200);
        assertThat(v3.all(path + "/").stream().map(EtcdEntry::modRevision).distinct())
                .hasSize(1);
    }

    @Test
    void aMalformedKeyIsNamedAndDelaysNoOther() throws Exception {
        set(WEB + "i-1", "elb/us-east-1a/web/multiple/i-2");
        setLongKey("elb/us" + "-a".repeat(4_000) + "/web/multiple/i-3");

        Run run = importV2().run();

        assertThat(run.exit()).isEqualTo(65);
        assertThat(run.err()).contains("us-east-1a").hasSizeLessThan(2_000);
        assertThat(keys()).containsExactly(WEB + "i-1");
    }

    @Test
    void inClassSingleTheKeyThatWasSetLastWins() throws Exception {
        set(BLUE_GREEN + "i-2", BLUE_GREEN + "i-3", BLUE_GREEN + "i-1");

        assertThat(importV2().run().out()).contains("skipped " + path + "/" + BLUE_GREEN + "i-3: superseded by");

        assertThat(keys()).containsExactly(BLUE_GREEN + "i-1");
    }

    @Test
    void anImportDoesNotSwitchAwayFromAMigratedHost() throws Exception {
        set(BLUE_GREEN + "i-1");
        etcd.put(path + "/" + BLUE_GREEN + "i-2", "");

        assertThat(importV2().run().out()).contains("it would replace the v3 key " + BLUE_GREEN + "i-2");

        assertThat(keys()).containsExactly(BLUE_GREEN + "i-2");
    }

    @Test
    void followingMirrorsDeletionsAndExpiryAcrossRestarts() throws Exception {
        set(WEB + "i-1", WEB + "i-2");
        try (Run run = importV2("--follow").start().says("following")) {
            v2(etcd, "PUT", WEB + "i-3", "value=&ttl=600");
            awaitKeys(WEB + "i-1", WEB + "i-2", WEB + "i-3");
            v2(etcd, "PUT", WEB + "i-3", "value=&ttl=1&prevExist=true");
            awaitKeys(WEB + "i-1", WEB + "i-2");
            assertThat(run.signal("TERM").exit()).isZero();
        }
        remove(WEB + "i-1");
        assertThat(keys()).hasSize(2);

        try (Run run = importV2("--follow").start()) {
            run.says("following");
            assertThat(keys()).containsExactly(WEB + "i-2");
        }
    }

    @Test
    void aKeyThatAHostHasTakenOverIsLeftAlone() throws Exception {
        set(WEB + "i-1", WEB + "i-2");
        try (Run run = importV2("--follow").start().says("following")) {
            Lease lease = Lease.grant(v3, Duration.ofHours(1));
            v3.transaction()
                    .put(path + "/" + WEB + "i-1", "", lease.id())
                    .put(path + "/" + WEB + "i-2", "", lease.id())
                    .commit();

            remove(WEB + "i-1");
            set(WEB + "i-2", WEB + "i-3");
            run.says("copied key=" + WEB + "i-3");
            assertThat(keys()).hasSize(3);

            lease.revoke();
            set(WEB + "i-4");
            awaitKeys(WEB + "i-3", WEB + "i-4");
        }
    }

    @Test
    void aSwitchIsUndoneOnlyByADeliberateSet() throws Exception {
        set(BLUE_GREEN + "i-1");
        v2(etcd, "PUT", BLUE_GREEN + "i-2", "value=&ttl=600");
        try (Run run = importV2("--follow").start().says("following")) {
            // A migrated host takes over, and lbmanager deletes the old key.
            v3.transaction()
                    .put(path + "/" + BLUE_GREEN + "i-3", "")
                    .delete(path + "/" + BLUE_GREEN + "i-2")
                    .commit();

            v2(etcd, "PUT", BLUE_GREEN + "i-2", "value=&ttl=600");
            set(WEB + "i-9");
            run.says("copied key=" + WEB + "i-9");
            assertThat(keys()).containsExactly(BLUE_GREEN + "i-3", WEB + "i-9");

            set(BLUE_GREEN + "i-1");
            awaitKeys(BLUE_GREEN + "i-1", BLUE_GREEN + "i-3", WEB + "i-9");
        }
    }

    @Test
    void aLostV2StoreDeletesNothing() throws Exception {
        try (EtcdServer old = EtcdServer.start("--enable-v2")) {
            v2(old, "PUT", WEB + "i-1", "value=");
            try (Run run =
                    importV2("--follow", "--from", old.url().toString()).start().says("following")) {
                old.kill();
                run.says("cannot be reached");
                old.loseData();
                old.startAgain();
                run.says("does not exist in etcd's v2 API");
                assertThat(keys()).containsExactly(WEB + "i-1");

                v2(old, "PUT", WEB + "i-1", "value=");
                v2(old, "PUT", WEB + "i-2", "value=");
                awaitKeys(WEB + "i-1", WEB + "i-2");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "elb/us-east-1/web", WEB})
    void aDeletedDirectoryDeletesNoCopy(String directory) throws Exception {
        set(WEB + "i-1", WEB + "i-2");
        v2(etcd, "PUT", WEB + "i-3", "value=&ttl=600");
        try (Run run = importV2("--follow").start().says("following")) {
            remove(directory + "?recursive=true");
            set(WEB + "i-1", WEB + "i-4");
            run.says("copied key=" + WEB + "i-4");
            assertThat(keys()).containsExactly(WEB + "i-1", WEB + "i-2", WEB + "i-3", WEB + "i-4");
            run.says("warning: kept, so its member stays registered; see docs/import-v2.md#what-is-copied key=" + path
                    + "/" + WEB);

            // The hosts return, and their copies follow them again.
            v2(etcd, "PUT", WEB + "i-3", "value=&ttl=600");
            set(WEB + "i-5");
            run.says("copied key=" + WEB + "i-5");
            remove(WEB + "i-1");
            remove(WEB + "i-3");
            awaitKeys(WEB + "i-2", WEB + "i-4", WEB + "i-5");
        }
    }

    /** The new store has the same cluster ID, and creates its directories at the same index. */
    @Test
    void aReplacedStoreDeletesNoCopyWhenItsIndexCatchesUp() throws Exception {
        try (EtcdServer old = EtcdServer.start("--enable-v2")) {
            v2(old, "PUT", WEB + "i-1", "value=");
            v2(old, "PUT", WEB + "i-2", "value=");
            assertThat(importV2("--from", old.url().toString()).run().exit()).isZero();
            old.kill();
            old.loseData();
            old.startAgain();
            v2(old, "PUT", WEB + "i-3", "value=");

            try (Run run =
                    importV2("--follow", "--from", old.url().toString()).start().says("following")) {
                for (String id : List.of("i-4", "i-4", "i-4", "i-5")) {
                    v2(old, "PUT", WEB + id, "value=");
                }
                run.says("copied key=" + WEB + "i-5");
                assertThat(keys()).contains(WEB + "i-1", WEB + "i-2");
            }
        }
    }

    @Test
    void thePreviousReleaseStillOwnsItsCopiesAfterARollback() throws Exception {
        ToolRunner previous =
                PreviousRelease.tool("LbManager").args("import-v2", "--endpoints=" + etcd.url(), "--config-path", path);
        set(WEB + "i-1", WEB + "i-2");
        assertThat(previous.run().exit()).isZero();
        assertThat(importV2().run().exit()).isZero();
        remove(WEB + "i-1");

        try (ToolRunner.Run rolledBack = previous.args("--follow").start()) {
            rolledBack.says("following");
            assertThat(keys()).containsExactly(WEB + "i-2");
        }
    }

    @Test
    void aKeyThatExpiresWithItsDirectoryIsDeleted() throws Exception {
        set(BLUE_GREEN + "i-9");
        v2(etcd, "PUT", "elb/us-east-1/web", "dir=true&ttl=600");
        set(WEB + "i-1");
        try (Run _ = importV2("--follow").start().says("following")) {
            v2(etcd, "PUT", "elb/us-east-1/web", "dir=true&ttl=1&prevExist=true");
            awaitKeys(BLUE_GREEN + "i-9");
        }
    }

    @Test
    void aMissingApiOrPathIsExplained() {
        Run noPath = importV2().run();
        assertThat(noPath.exit()).isEqualTo(78);
        assertThat(noPath.err()).contains("--config-path");

        try (EtcdServer onlyV3 = EtcdServer.start()) {
            Run noApi =
                    importV2("--follow", "--endpoints", onlyV3.url().toString()).run();
            assertThat(noApi.exit()).isEqualTo(78);
            assertThat(noApi.err()).contains("is not enabled; see docs/import-v2.md");
        }

        Run password = importV2("--from", "http://root:hunter2@127.0.0.1:1").run();
        assertThat(password.exit()).isEqualTo(64);
        assertThat(password.err()).contains("--from").doesNotContain("hunter2");
    }
}
