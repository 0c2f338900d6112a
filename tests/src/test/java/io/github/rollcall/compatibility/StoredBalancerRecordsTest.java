package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.StoredFeatureDataTest.json;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.DnsChangeLog;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens lbmanager's records of members, of Route 53 changes and of imported keys, and elb-presence's mark of a deregistration. */
class StoredBalancerRecordsTest {
    static final String IMPORTED = "/lbManager/elb/us-east-1/web/multiple/i-1";

    @ParameterizedTest
    @EnumSource(from = "V7")
    void bothKindsOfRoute53ChangesAreFound(Format format) throws IOException {
        Map<String, String> keys = strings(json(format, "dns-keys.json"));
        try (EtcdServer server = EtcdServer.start();
                EtcdConnection etcd = server.connect()) {
            keys.forEach(server::put);
            DnsChangeLog log = DnsChangeLog.in(etcd, "/lbManager");

            Map.of(DnsChangeLog.Kind.ADDITION, "/dns-change/", DnsChangeLog.Kind.REMOVAL, "/dns-removal/")
                    .forEach((kind, folder) -> assertThat(keys.keySet())
                            .filteredOn(key -> key.contains(folder))
                            .singleElement()
                            .satisfies(key -> assertThat(log.last(kind, key.split(folder, 2)[1]))
                                    .contains(keys.get(key))));
        }
    }

    /** Only the records show that i-1 is existing, and that the unhealthy i-3 has never served. */
    @ParameterizedTest
    @EnumSource(from = "V8")
    void existingAndRetiringMembersStay(Format format) throws IOException {
        Map<String, String> keys = new HashMap<>(strings(json(format, "replacement-keys.json")));
        // The sample is from another cluster, which would suspend all removals.
        keys.remove("/rollcall/lbmanager/lbManager/cluster");
        try (EtcdServer server = EtcdServer.start();
                StrictAws aws = StrictAws.inRealTime().withoutLimits()) {
            keys.forEach(server::put);
            Balancer api = aws.targetGroup("api")
                    .healthyAfter(Duration.ZERO)
                    .with("i-1", "i-2", "i-3")
                    .failHealthChecks("i-3");
            ToolCommand once = InProcess.script("LbManager")
                    .aws(aws.url())
                    .args("--once", "--switch-timeout=1s", "--endpoints=" + server.url());

            assertThat(once.run().exit()).isEqualTo(75);
            assertThat(api.registered()).map(Member::id).containsExactlyInAnyOrder("i-1", "i-2", "i-3");

            api.passHealthChecks("i-3");
            assertThat(once.run().exit()).isZero();
            assertThat(api.registered()).map(Member::id).containsExactlyInAnyOrder("i-1", "i-3");
        }
    }

    /** Only the record shows that the key is a copy, and that no host has written it. */
    @ParameterizedTest
    @EnumSource(from = "V7")
    void theImportDeletesItsCopyOfAKeyThatHasLeftV2(Format format) throws Exception {
        assumeFalse(Servers.areNewest(), "etcd 3.6 has no v2 API");
        String other = IMPORTED.replace("i-1", "i-2");
        try (EtcdServer server = EtcdServer.start("--enable-v2");
                EtcdConnection etcd = server.connect()) {
            // The recorded key was the first in its store. Its directory stays when it is deleted.
            String cluster = setInV2(server, IMPORTED);
            EtcdTransaction copy = etcd.transaction();
            strings(json(format, "import-keys.json"))
                    .forEach((key, value) -> copy.put(key, value.replaceFirst(" \\p{XDigit}+/", " " + cluster + "/")));
            copy.commit();
            assertThat(server.all("/lbManager/")).containsOnlyKeys(IMPORTED);
            sendToV2(server, "DELETE", IMPORTED, 200);
            setInV2(server, other);

            try (ToolRun run = InProcess.script("LbManager")
                    .args("import-v2", "--follow", "--endpoints=" + server.url())
                    .start()) {
                await().untilAsserted(() ->
                        assertThat(server.all("/lbManager/")).as("%s", run).containsOnlyKeys(other));
            }
        }
    }

    /** Returns the ID of the cluster. */
    static String setInV2(EtcdServer etcd, String key) throws IOException, InterruptedException {
        return sendToV2(etcd, "PUT", key, 201).firstValue("X-Etcd-Cluster-Id").orElseThrow();
    }

    private static HttpHeaders sendToV2(EtcdServer etcd, String method, String key, int status)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(etcd.url() + "/v2/keys" + key + "?value="))
                .version(HttpClient.Version.HTTP_1_1)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<Void> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
        assertThat(response.statusCode()).isEqualTo(status);
        return response.headers();
    }

    /** AWS still shows the member as healthy, so only the mark can cause a registration. */
    @ParameterizedTest
    @EnumSource(from = "V7")
    void elbPresenceUndoesTheMarkedDeregistration(Format format, @TempDir Path state) throws IOException {
        List<Path> marks = files(format.sample().resolve("departure-marks"));
        assertThat(marks).hasSize(2);
        for (Path mark : marks) {
            Files.copy(mark, state.resolve(mark.getFileName()));
        }
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits()) {
            aws.targetGroup("web").healthyAfter(Duration.ZERO).with("i-1");

            try (ToolRun run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .env("STATE_DIRECTORY", state.toString())
                    .args("--target-group=web", "--instance-id=i-1")
                    .start()) {
                run.awaitSaid(": ready", 1);

                assertThat(aws.calls("RegisterTargets")).as("%s", run).hasSize(1);
                assertThat(files(state))
                        .map(Path::getFileName)
                        .doesNotContainAnyElementsOf(
                                marks.stream().map(Path::getFileName).toList());
            }
        }
    }

    static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
