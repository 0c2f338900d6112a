package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.OptionalFeatures.succeeded;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.assertContains;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.json;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the job store in S3, the backup store with its history and policy, and the standby file of each format version. */
class StoredStoresTest {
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
    @EnumSource(from = "V4")
    void clustercronRespectsTheSlotsAndThePauseAndForgetsEverything(Format format) throws IOException {
        new StoreSample(format.sample().resolve("job-store")).upload(features.s3, features.bucket);

        assertContains(
                parse(features.inS3("jobs", "--json").out()).get("jobs"),
                json(format, "job-store-jobs.json").get("jobs"));
        assertContains(
                parse(succeeded(features.inS3("history", "--json", "nightly"))).get("runs"),
                json(format, "job-store-history.json").get("runs"));
        for (String job : List.of("nightly", "paused")) {
            ToolRun skipped = features.jobInS3(job, "echo again");
            assertThat(skipped.exit()).as("%s", skipped).isEqualTo(1);
            assertThat(skipped.out()).isEmpty();
        }

        succeeded(features.inS3("resume", "paused"));
        assertThat(succeeded(features.jobInS3("paused", "echo again"))).isEqualTo("again\n");
        succeeded(features.inS3("forget", "broken"));
        assertThat(succeeded(features.inS3("jobs"))).doesNotContain("broken");
    }

    /** The store has an abandoned backup, a restore record, and a backup of the restored cluster with {@code --keep-last 30}. */
    @ParameterizedTest
    @EnumSource(from = "V4")
    void theLatestBackupIsRestoredAndThePolicyIsKept(Format format) throws IOException {
        StoreSample sample = new StoreSample(format.sample().resolve("backup-store"));
        sample.upload(features.s3, features.bucket);
        assertThat(sample.entries()).anyMatch(entry -> entry.key().endsWith(".json"));
        EtcdLab lab = features.newGroup();

        features.startCluster(lab, "--restore", "latest");

        assertThat(lab.nodes().get(0).etcd().all("/data/"))
                .extracting(EtcdEntry::key)
                .containsExactlyInAnyOrder(OptionalFeatures.DATA, "/data/after-the-restore");
        String key = succeeded(features.clusterTool(lab).args("--backup").run()).strip();
        assertThat(features.s3
                        .headObject(request -> request.bucket(features.bucket).key(key))
                        .metadata()
                        .values())
                .anyMatch(value -> value.contains("last=30"));
        assertThat(succeeded(features.clusterTool(lab).args("--list-backups").run()))
                .contains(sample.entries().stream()
                        .map(StoreSample.Entry::key)
                        .filter(name -> name.endsWith(".db"))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(from = "V4")
    void anInstanceOnStandbyStaysOutIfTheMetadataServiceHasNoState(Format format) throws IOException {
        Path file = fleet.stateFolder().resolve("target-lifecycle-state");
        Files.copy(format.sample().resolve(file.getFileName()), file);
        try (MetadataServer metadata = MetadataServer.of(OptionalFeatures.INSTANCE, "10.0.0.7")) {
            features.followScaling(metadata).awaitSaid("Standby", 1);
            assertThat(file).exists();

            metadata.targetState("InService");

            await().until(() -> !Files.exists(file));
        }
    }
}
