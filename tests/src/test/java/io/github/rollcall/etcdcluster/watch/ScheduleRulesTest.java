package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.backup.BackupScene;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.watch.LocalMember.Health;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when {@link BackupSchedule} takes a backup. The interval is ten minutes, and the last three backups are kept. */
class ScheduleRulesTest {
    private static final Duration INTERVAL = Duration.ofMinutes(10);
    private static final Duration TICK = Duration.ofSeconds(1);

    private final ChangeHistory history = new ChangeHistory();
    private boolean isServing = true;
    private boolean isCoordinator = true;
    private int handovers;
    private BackupScene scene;
    private LocalMember local;
    private BackupSchedule schedule;

    @BeforeEach
    void create(@TempDir Path folder) {
        scene = new BackupScene(folder);
        local = new LocalMember(new EtcdOptions(), BackupScene.url(1), null) {
            @Override
            public Health health() {
                EtcdMaintenance.Report report =
                        new EtcdMaintenance.Report(scene.clusterId, 1, 1, scene.revision, "3.5.30", 1, 1, false);
                return isServing ? new Serving(report, scene.members, Set.of()) : new Down("stopped");
            }
        };
        restart(3, INTERVAL);
    }

    @AfterEach
    void close() {
        local.close();
    }

    private void restart(int keptBackups, Duration interval) {
        Coordination coordination = new Coordination(null, local, "i-1", null) {
            @Override
            public boolean isCoordinator() {
                return isCoordinator;
            }

            @Override
            void stepDown() {
                handovers++;
            }
        };
        schedule = new BackupSchedule(
                scene.keeping(keptBackups), interval, local, coordination, history, scene.clock.host());
    }

    /** Takes one step after some seconds, and returns true if it stored a backup. */
    private boolean backsUpAfter(long seconds) {
        scene.clock.sleep(Duration.ofSeconds(seconds));
        List<Backup> before = scene.store.list();
        schedule.step();
        return !before.containsAll(scene.store.list());
    }

    private void backUpElsewhere() {
        scene.keeping(3).take(List.of(BackupScene.url(2)));
    }

    private List<String> failingTasks() {
        return schedule.tasks().stream()
                .filter(task -> task.failure().isPresent())
                .map(Task::name)
                .toList();
    }

    @Test
    void aBackupIsTakenAtOnceAndAfterEachInterval() {
        assertThat(backsUpAfter(0)).isTrue();
        for (int i = 0; i < 4; i++) {
            assertThat(backsUpAfter(599)).isFalse();
            assertThat(backsUpAfter(1)).isTrue();
        }
        assertThat(scene.store.list()).hasSize(3);
        assertThat(schedule.step()).isEqualTo(TICK);
        assertThat(handovers).isZero();
        assertThat(schedule.policy()).get().asString().contains("last=3");
    }

    @Test
    void aNewCoordinatorNeitherRepeatsNorSkipsABackup() {
        isCoordinator = false;
        assertThat(schedule.ageInSeconds()).isNaN();
        assertThat(backsUpAfter(0)).isFalse();
        assertThat(schedule.ageInSeconds()).isEqualTo(Double.POSITIVE_INFINITY);
        backUpElsewhere();
        isCoordinator = true;
        assertThat(backsUpAfter(30)).isFalse();
        assertThat(schedule.ageInSeconds()).isEqualTo(30);
        assertThat(backsUpAfter(570)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"another ID", "a lower revision", "a new member", "a new policy"})
    void aChangeIsBackedUpAtOnceAndOnlyOnce(String change) {
        backsUpAfter(0);
        switch (change) {
            case "another ID" -> scene.clusterId++;
            case "a lower revision" -> scene.revision--;
            case "a new member" -> scene.members.add(BackupScene.member(3));
            default -> restart(4, INTERVAL);
        }
        assertThat(backsUpAfter(1)).isTrue();
        assertThat(backsUpAfter(1)).isFalse();
        assertThat(backsUpAfter(60)).isFalse();
    }

    @ParameterizedTest(name = "{0} s")
    @ValueSource(ints = {-3600, 3600})
    void aWrongClockNeitherFloodsNorSuspendsTheSchedule(int skew) {
        scene.skew = Duration.ofSeconds(skew);
        backsUpAfter(0);
        assertThat(backsUpAfter(599)).isFalse();
        assertThat(backsUpAfter(1)).isTrue();
    }

    @ParameterizedTest(name = "interval {0} s")
    @CsvSource({"600, 60", "20, 20"})
    void aStandbyListsOncePerMinuteOrInterval(int interval, int seconds) {
        isCoordinator = false;
        restart(3, Duration.ofSeconds(interval));
        backsUpAfter(0);
        backsUpAfter(seconds - 1);
        assertThat(scene.listings).isOne();
        backsUpAfter(1);
        assertThat(scene.listings).isEqualTo(2);
    }

    @Test
    void aMemberThatNeverServedReportsTheStoreAndTakesNothing() {
        backUpElsewhere();
        isServing = false;
        assertThat(backsUpAfter(700)).isFalse();
        assertThat(schedule.ageInSeconds()).isEqualTo(700);
    }

    @Test
    void aFailedListingDelaysTheNextStepButNoBackup() {
        scene.listingFailure = ExitCode.REFUSED;
        assertThat(backsUpAfter(0)).isTrue();
        assertThat(failingTasks()).containsExactly("list", "prune");
        assertThat(backsUpAfter(60)).isFalse();
        assertThat(Stream.generate(schedule::step).limit(8)).anyMatch(pause -> pause.compareTo(TICK) > 0);
        isCoordinator = false;
        schedule.step();
        assertThat(failingTasks()).containsExactly("list");
    }

    @Test
    void everyThirdFailureHandsTheWorkToAnotherNode() {
        scene.uploadFailure = ExitCode.UNAVAILABLE;
        for (int failures = 1; failures <= 6; failures++) {
            assertThat(schedule.step()).isGreaterThanOrEqualTo(TICK);
            assertThat(handovers).isEqualTo(failures / 3);
        }
        assertThat(failingTasks()).containsExactly("backup");
        isCoordinator = false;
        schedule.step();
        assertThat(failingTasks()).isEmpty();
    }

    @Test
    void aMemberThatStopsServingIgnoresOtherClustersBackups() {
        backsUpAfter(0);
        isServing = false;
        scene.clock.sleep(Duration.ofSeconds(60));
        scene.clusterId++;
        backUpElsewhere();
        schedule.step();
        assertThat(schedule.ageInSeconds()).isEqualTo(60);
    }
}
