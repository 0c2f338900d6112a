package io.github.rollcall.etcdcluster.backup;

import static io.github.rollcall.etcdcluster.backup.BackupScene.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MemoryBucket;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@link BackupService} stores, records and deletes. */
class BackupRulesTest {
    @TempDir
    private Path folder;

    private BackupScene scene;
    private BackupService service;

    @BeforeEach
    void createService() {
        scene = new BackupScene(folder);
        service = scene.keeping(2);
    }

    private Backup take() {
        scene.clock.sleep(Duration.ofSeconds(10));
        scene.revision++;
        return service.take(List.of(url(1)));
    }

    private Backup takeAndPrune() {
        Backup backup = take();
        service.prune(backup);
        return backup;
    }

    private Provenance provenance(Backup backup) {
        return new HistoryReader(scene.store).provenance(backup);
    }

    @Test
    void pruningDeletesTheOlderBackupsOfItsOwnHistoryOnly() {
        List<Backup> kept = new ArrayList<>(List.of(take(), take(), take()));
        scene.clusterId = 8;
        take();
        kept.addAll(List.of(take(), takeAndPrune()));
        assertThat(scene.store.list()).containsExactlyInAnyOrderElementsOf(kept);
    }

    /** The reader takes a backup between two backups of one history for a part of that history, without reading its metadata. */
    @Test
    void aBackupThatNamesAnotherHistoryIsNeverDeleted() {
        List<Backup> stored = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Provenance provenance = Provenance.of(Map.of("rollcall-history", i == 2 ? "1" : "2"));
            stored.add(scene.store.add(Instant.EPOCH.plusSeconds(i), 7, i, provenance));
        }
        service.prune(stored.get(7));
        assertThat(scene.store.list()).containsExactly(stored.get(7), stored.get(6), stored.get(2));
    }

    @Test
    void s3DeletesOnlyObjectsThatRollcallHasMarked() throws IOException {
        try (MemoryBucket bucket = new MemoryBucket(scene.clock.host(), () -> false)) {
            S3Bucket writer = new S3Bucket(bucket.clients(), MemoryBucket.NAME, new Encryption.S3Managed());
            writer.write("own", "data", Map.of("rollcall-backup", "1"));
            writer.write("foreign", "data");
            BackupStore store = S3BackupStore.open(
                    bucket.clients(),
                    new S3Location(MemoryBucket.NAME, ""),
                    new Encryption.S3Managed(),
                    PrefixGuard.none());
            assertThat(Stream.of("own", "foreign")
                            .map(key -> store.delete(new Backup(key, Instant.EPOCH, 7, 1, "", "", 4))))
                    .containsExactly(true, false);
            assertThat(bucket.keys("")).containsExactly("foreign");
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"a single run without options, 12, 8", "the daemon without options, 0, 8", "keep all, 12, 12"})
    void backupsOfVersion030ExpireOnlyUnderARecordedPolicy(String run, int earlier, int own) {
        service = switch (run) {
            case "keep all" ->
                scene.service(new RetentionRule.Given(Retention.KEEP_ALL)).forOneRun();
            case "the daemon without options" -> scene.service(new RetentionRule.RecordedOrDefault());
            default ->
                scene.service(new RetentionRule.RecordedOrDefault()).forOneRun().forOneRun();
        };
        for (int i = 0; i < 12; i++) {
            scene.store.add(scene.clock.host().instant().plusMillis(i), 7, 1, Provenance.NONE);
        }
        for (int i = 0; i < 12; i++) {
            takeAndPrune();
        }
        assertThat(scene.store.list())
                .filteredOn(backup -> backup.revision() == 1)
                .hasSize(earlier);
        assertThat(scene.store.list()).hasSize(earlier + own);
    }

    @Test
    void keepingEverythingNeedsNoListing() {
        Backup backup = take();
        scene.listingFailure = ExitCode.REFUSED;
        BackupService keepsAll = scene.service(new RetentionRule.Given(Retention.KEEP_ALL));
        keepsAll.prune(backup);
        keepsAll.forOneRun().forOneRun().prune(backup);
        assertThatThrownBy(() -> service.forOneRun().prune(backup)).isInstanceOf(RollcallException.class);
    }

    @Test
    void coverageNamesTheHistoryAndThePolicyInForce() {
        List<Backup> backups = List.of(take(), take());
        BackupService.Coverage coverage = service.coverage(url(1), scene.members);
        assertThat(coverage.backups()).containsExactly(backups.get(1), backups.get(0));
        assertThat(coverage.recordedMembers()).isEqualTo(scene.members);
        assertThat(coverage.isPolicyRecorded()).isTrue();
        assertThat(scene.keeping(3).coverage(url(1), scene.members).isPolicyRecorded())
                .isFalse();

        BackupService plain = scene.service(new RetentionRule.RecordedOrDefault());
        assertThat(sources(service, service.forOneRun())).allMatch(source -> source.contains("options"));
        assertThat(sources(plain, plain.forOneRun())).allMatch(source -> source.startsWith("the store"));
        scene.revision = 1;
        assertThat(service.coverage(url(1), scene.members).backups())
                .as("founded again")
                .isEmpty();
        assertThat(sources(plain, plain.forOneRun())).containsOnly("the defaults");
    }

    private List<String> sources(BackupService... services) {
        return Stream.of(services)
                .map(each -> each.coverage(url(1), scene.members).policySource())
                .toList();
    }

    @Test
    void aDryRunNamesWhatWouldExpireAndDeletesNothing() {
        Backup oldest = take();
        Backup newest = take();
        assertThat(InProcess.logOf(() -> service.dryRun(List.of(url(1)))))
                .contains(oldest.key())
                .doesNotContain(newest.key());
        assertThat(service.list().backups()).containsExactly(newest, oldest);
        assertThat(service.resolve("latest", Optional.of("etcd"))).isEqualTo(newest);
        assertThat(service.resolve(oldest.key(), Optional.empty())).isEqualTo(oldest);
        assertThatThrownBy(() -> service.resolve("missing.db", Optional.empty()))
                .hasMessageContaining("missing.db");
    }

    @Test
    void aStoreThatCannotBeListedStillGetsItsBackup() {
        scene.listingFailure = ExitCode.REFUSED;
        Backup backup = take();
        assertThat(provenance(backup).isNumbered()).isFalse();
        assertThat(service.list().backups()).containsExactly(backup);
        assertThat(service.rescue(url(1))).isPresent();

        scene.listingFailure = ExitCode.UNAVAILABLE;
        assertThatThrownBy(() -> service.rescue(url(1))).isInstanceOf(RollcallException.class);
        assertThatThrownBy(service::list).isInstanceOf(RollcallException.class);
    }

    @ParameterizedTest(name = "revision {0}")
    @CsvSource({"10, false", "11, false", "12, true"})
    void aFinalBackupIsTakenOnlyOfNewerData(long revision, boolean isTaken) throws IOException {
        Backup earlier = take();
        scene.revision = revision;
        Optional<Backup> rescued = service.rescue(url(1));
        assertThat(rescued.isPresent()).isEqualTo(isTaken);
        rescued.ifPresent(scene.store::delete);

        Path database = Files.write(folder.resolve("db"), TestDatabase.of(revision, 1));
        rescued = service.rescue(database, new EtcdMembership(7, scene.members), 1);
        assertThat(rescued.isPresent()).isEqualTo(isTaken);
        rescued.ifPresent(backup -> assertThat(provenance(backup).history())
                .isEqualTo(provenance(earlier).history()));
    }

    @Test
    void aRevisionThatWentDownStartsAHistory() {
        Backup earlier = take();
        scene.revision = 1;
        assertThat(provenance(take()).history())
                .isGreaterThan(provenance(earlier).history());
    }

    @ParameterizedTest(name = "alarm for {0}, member 2 {1}")
    @CsvSource({
        "2, is healthy,            1, false",
        "1, is healthy,            2, false",
        "0, is healthy,            1, true",
        "1, fails,                 1, true",
        "1, is in another cluster, 1, true",
        "1, has not started,       1, true"
    })
    void aCorruptMemberIsTheLastChoiceAndExpiresNothing(int alarm, String second, long member, boolean isSuspect) {
        take();
        take();
        scene.corrupt = alarm;
        if (second.equals("has not started")) {
            scene.members.set(1, new EtcdMember(2, "", List.of("http://127.0.1.1:2"), List.of(), false));
        }
        scene.beforeSnapshot = id -> {
            if (id == 2 && second.equals("fails")) {
                throw new RollcallException(ExitCode.UNAVAILABLE, "no response");
            }
            scene.clusterId = id == 2 && second.equals("is in another cluster") ? 8 : 7;
        };
        Backup backup = takeAndPrune();
        Snapshot.Origin origin = scene.uploads.get(2);
        assertThat(origin.memberId()).isEqualTo(member);
        assertThat(provenance(backup).isSuspect()).isEqualTo(isSuspect);
        assertThat(origin.quorum() == Snapshot.Quorum.UNCONFIRMED).isEqualTo(isSuspect);
        assertThat(scene.store.list()).hasSize(isSuspect ? 3 : 2);
    }

    @Test
    void aBackupWarnsAboutAnotherGroupInTheStore() {
        scene.store.add(
                Instant.EPOCH, 8, 1, Provenance.of(Map.of("rollcall-history", "1", "rollcall-group", "staging")));
        assertThat(InProcess.logOf(this::take)).contains("another cluster's backups", "staging");
    }
}
