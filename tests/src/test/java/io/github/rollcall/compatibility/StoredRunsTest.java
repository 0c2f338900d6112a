package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.OptionalFeatures.succeeded;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.assertContains;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.json;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.parse;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.strings;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.core.sync.RequestBody;

/** Opens a job that was recorded while one run was in progress and a later run had timed out. */
class StoredRunsTest {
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
    @EnumSource(from = "V5")
    void aRunInEtcdIsRunningUntilItsKeyExpires(Format format) throws IOException {
        Map<String, String> keys = strings(json(format, "heartbeat-keys.json"));
        keys.forEach(fleet.etcd::put);
        assertContains(runsInEtcd(), json(format, "heartbeat-history.json").get("runs"));

        try (EtcdConnection etcd = fleet.etcd.connect()) {
            keys.keySet().stream()
                    .filter(key -> key.contains("/running/"))
                    .forEach(key -> etcd.transaction().delete(key).commit());
        }

        assertLostAndFailed(runsInEtcd());
    }

    @ParameterizedTest
    @EnumSource(from = "V5")
    void aRunInS3IsRunningUntilItsHeartbeatExpires(Format format) throws IOException {
        StoreSample sample = new StoreSample(format.sample().resolve("heartbeat-store"));

        upload(sample, Instant.now().plus(Duration.ofHours(1)));
        assertContains(runsInS3(), json(format, "heartbeat-store-history.json").get("runs"));

        upload(sample, Instant.now().minus(Duration.ofHours(1)));
        assertLostAndFailed(runsInS3());
    }

    @ParameterizedTest
    @EnumSource(from = "V8")
    void aLockInS3KeepsAnotherRunFromStarting(Format format) throws IOException {
        StoreSample sample = new StoreSample(format.sample().resolve("lock-store"));
        // The first use of a tool installs it, which can take longer than the lock lasts.
        ToolCommand job = features.lockedJob().args("echo", "ran");
        sample.upload(features.s3, features.bucket);

        ToolRun skipped = job.run();

        assertThat(skipped.out()).as("%s", skipped).isEmpty();
        assertThat(skipped.exit()).isEqualTo(1);
        String lock = sample.entries().getFirst().key();
        features.s3.deleteObject(request -> request.bucket(features.bucket).key(lock));
        assertThat(succeeded(job.run())).isEqualTo("ran\n");
    }

    /** Uploads the sample with another time at which its heartbeats expire. */
    private void upload(StoreSample sample, Instant lostAt) throws IOException {
        for (StoreSample.Entry entry : sample.entries()) {
            String text = Files.readString(sample.folder().resolve(entry.file()))
                    .replaceAll("(\"lostAt\":\")[^\"]+", "$1" + lostAt);
            features.s3.putObject(
                    request -> request.bucket(features.bucket).key(entry.key()).metadata(entry.metadata()),
                    RequestBody.fromString(text));
        }
    }

    private JsonElement runsInEtcd() {
        return parse(succeeded(features.clustercron("history", "--json", "import")))
                .get("runs");
    }

    private JsonElement runsInS3() {
        return parse(succeeded(features.inS3("history", "--json", "import"))).get("runs");
    }

    private static void assertLostAndFailed(JsonElement runs) {
        assertThat(runs.getAsJsonArray())
                .extracting(run -> run.getAsJsonObject().get("state").getAsString())
                .containsExactlyInAnyOrder("lost", "failed");
    }
}
