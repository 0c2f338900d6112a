package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.OptionalFeatures.succeeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the job history, pauses, announcements, journals and backups of each format version, with today's tools. */
class StoredFeatureDataTest {
    @AutoClose
    private static final FleetServers.Pool SERVERS = new FleetServers.Pool();

    private Fleet fleet;
    private OptionalFeatures features;

    @BeforeEach
    void takeServers(@TempDir Path home) throws IOException {
        fleet = new Fleet(SERVERS, home);
        features = new OptionalFeatures(fleet);
    }

    @AfterEach
    void returnServers() {
        features.close();
        fleet.close();
    }

    @ParameterizedTest
    @EnumSource(from = "V3")
    void clustercronContinuesTheHistoryAndRespectsThePause(Format format) throws IOException {
        strings(json(format, "job-keys.json")).forEach(fleet.etcd::put);

        JsonObject jobs = parse(features.clustercron("jobs", "--json").out());
        assertContains(jobs.get("jobs"), json(format, "jobs.json").get("jobs"));
        assertContains(history().get("runs"), json(format, "history.json").get("runs"));
        assertThat(features.job("nightly", "echo again").exit()).isEqualTo(1);

        succeeded(features.clustercron("resume", "nightly"));
        succeeded(features.job("nightly", "echo again"));

        assertThat(history().getAsJsonArray("runs"))
                .extracting(run -> run.getAsJsonObject().get("output").getAsString())
                .containsExactlyInAnyOrder("all done\n", "again\n");
    }

    private JsonObject history() {
        return parse(succeeded(features.clustercron("history", "--json", "nightly")));
    }

    @ParameterizedTest
    @EnumSource(from = "V3")
    void etcdPresenceReplacesWhatTheJournalNames(Format format) throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        // The journal's key has a digest of the options, which include the path of Docker's socket.
        String scope = Digests.of(
                "[" + DockerServer.shared().host() + ", /containers, [" + format.container() + "], [], /lbManager]", 8);
        Map<String, String> stored = new TreeMap<>();
        strings(json(format, "container-keys.json"))
                .forEach((key, value) -> stored.put(key.replaceFirst("/[0-9a-f]{8}/", "/" + scope + "/"), value));
        assertThat(stored.keySet())
                .anyMatch(key -> key.startsWith("/lbManager/"))
                .anyMatch(key -> key.startsWith("/skydns/"));
        String journal = stored.keySet().stream()
                .filter(key -> key.startsWith("/rollcall/etcd-presence/"))
                .findFirst()
                .orElseThrow();
        try (EtcdConnection etcd = fleet.etcd.connect()) {
            long lease = Lease.grant(etcd, Duration.ofHours(1)).id();
            stored.forEach(
                    (key, value) -> etcd.transaction().put(key, value, lease).commit());
        }

        features.announce(format.container());

        // The lease lasts an hour, so only the journal can have led to the removal of the old keys.
        await().untilAsserted(() -> {
            Map<String, String> now = fleet.etcd.all("/");
            assertThat(now).doesNotContainKey(journal);
            assertThat(shapes(now)).isEqualTo(shapes(stored));
        });
    }

    @ParameterizedTest
    @EnumSource(from = "V9")
    void aContainerThatWasReplacedDoesNotTakeTheTrafficAgain(Format format) throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        String id = features.runContainer(fleet.container, "elb/us-east-1/shop/single");
        Instant started = Instant.parse(DockerServer.shared()
                .docker("inspect", "--format={{.State.StartedAt}}", id)
                .strip());
        Map<String, String> stored = new TreeMap<>();
        strings(json(format, "start-keys.json"))
                .forEach((key, value) -> stored.put(
                        key.replaceFirst("[0-9a-f]{64}$", id),
                        value.replaceFirst("(?<=\"started\":\")[^\"]+", started.toString())));
        String record = stored.keySet().stream()
                .filter(key -> key.endsWith("/starts/" + id))
                .findFirst()
                .orElseThrow();
        stored.forEach(fleet.etcd::put);

        features.startEtcdPresence(fleet.container);

        // The record gets a lease when the tool has decided about the container.
        try (EtcdConnection etcd = fleet.etcd.connect()) {
            await().until(() -> etcd.all(record).stream().anyMatch(entry -> entry.lease() != 0));
        }
        assertThat(fleet.etcd.all("/")).containsAllEntriesOf(stored);
        assertThat(fleet.etcd.all("/lbManager/")).containsOnlyKeys("/lbManager/elb/us-east-1/shop/single/i-2");
    }

    /** Returns the keys and values without the IDs and the ports that Docker chooses. */
    private static List<String> shapes(Map<String, String> keys) {
        return keys.entrySet().stream()
                .map(entry ->
                        entry.toString().replaceAll("/[0-9a-f-]{12,}=", "/ID=").replaceAll("\\b[3-6]\\d{4}\\b", "PORT"))
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @EnumSource(from = "V3")
    void theBackupIsListedRestoredAndKept(Format format) throws IOException {
        JsonObject backup = json(format, "backup.json");
        String key = backup.get("key").getAsString();
        features.s3.putObject(
                request -> request.bucket(features.bucket).key(key).metadata(strings(backup.get("metadata"))),
                format.sample().resolve("backup.db"));
        EtcdLab lab = features.newGroup();
        assertThat(list(lab)).contains(key);

        features.startCluster(lab, "--restore", "latest");

        assertThat(lab.nodes().get(0).etcd().get(OptionalFeatures.DATA)).isPresent();
        succeeded(features.clusterTool(lab)
                .args("--backup", "--keep-last=1", "--keep-hourly=0", "--keep-daily=0", "--keep-weekly=0")
                .run());
        // Retention never deletes the backups of an earlier history, and the list shows them last.
        assertThat(list(lab)).hasLineCount(3).endsWith(key + "\n");
    }

    private String list(EtcdLab lab) {
        return succeeded(features.clusterTool(lab).args("--list-backups").run());
    }

    /** A later version may add fields. An age is relative to the time of the report, so it is not compared. */
    static void assertContains(JsonElement actual, JsonElement recorded) {
        if (recorded.isJsonArray()) {
            assertThat(actual.getAsJsonArray()).isNotEmpty().hasSameSizeAs(recorded.getAsJsonArray());
            for (int i = 0; i < recorded.getAsJsonArray().size(); i++) {
                assertContains(
                        actual.getAsJsonArray().get(i),
                        recorded.getAsJsonArray().get(i));
            }
        } else if (recorded.isJsonObject()) {
            recorded.getAsJsonObject().entrySet().stream()
                    .filter(field -> !field.getKey().endsWith("AgeSeconds"))
                    .forEach(field -> assertContains(actual.getAsJsonObject().get(field.getKey()), field.getValue()));
        } else {
            assertThat(actual).isEqualTo(recorded);
        }
    }

    static JsonObject json(Format format, String file) throws IOException {
        return parse(Files.readString(format.sample().resolve(file)));
    }

    static JsonObject parse(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    static Map<String, String> strings(JsonElement object) {
        Map<String, String> strings = new TreeMap<>();
        object.getAsJsonObject().asMap().forEach((key, value) -> strings.put(key, value.getAsString()));
        return strings;
    }
}
