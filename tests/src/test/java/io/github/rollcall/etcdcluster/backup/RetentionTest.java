package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.MemoryStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.RecordedPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which backups the retention rules delete. */
class RetentionTest {
    private static final Instant MONDAY = Instant.parse("2026-03-02T00:00:00Z");
    private static final Retention DEFAULTS = new Retention(8, 24, 7, 4);
    private static final Retention ONLY_NEWEST = new Retention(1, 0, 0, 0);

    private final MemoryStore store = new MemoryStore();

    @Test
    void recentBackupsAreDenseAndOldOnesSparse() {
        for (int i = 0; i < 96 * 38; i++) {
            add(DEFAULTS, 1, i * 15L, i);
        }

        List<String> times =
                store.list().stream().map(b -> b.time().toString()).sorted().toList();
        // The last day is a Wednesday. The rules overlap: 8 recent, 22 more hourly, 6 more daily and 2 more weekly.
        assertThat(times).hasSize(38);
        assertThat(times.subList(0, 3))
                .containsExactly("2026-03-22T23:45:00Z", "2026-03-29T23:45:00Z", "2026-04-02T23:45:00Z");
        assertThat(times)
                .contains("2026-04-08T00:45:00Z", "2026-04-08T22:00:00Z")
                .doesNotContain("2026-04-08T21:30:00Z");
    }

    @Test
    void anOutageExpiresNothing() {
        for (int hour = 0; hour < 10; hour++) {
            add(DEFAULTS, 1, hour * 60L, hour);
        }
        add(DEFAULTS, 1, Duration.ofDays(400).toMinutes(), 10);

        assertThat(store.list()).hasSize(11);
    }

    @Test
    void aNewClusterDoesNotAgeOutTheOldOne() {
        List<Backup> old = List.of(add(DEFAULTS, 1, 0, 500), add(DEFAULTS, 1, 15, 600));
        for (int i = 2; i < 50; i++) {
            add(ONLY_NEWEST, 2, i * 1000L, i * 100L);
        }

        assertThat(store.list()).containsAll(old).hasSize(3);
    }

    @Test
    void aNewClusterWithTheOldIdDoesNotAgeItOutEither() {
        List<Backup> old = List.of(add(DEFAULTS, 1, 0, 500), add(DEFAULTS, 1, 15, 600));
        // The new cluster's revision starts low and later overtakes the old one's.
        for (int i = 2; i < 50; i++) {
            add(ONLY_NEWEST, 1, i * 1000L, i * 100L);
        }

        assertThat(store.list()).containsAll(old).hasSize(4);
    }

    @Test
    void nothingExpiresUnlessTheNewBackupIsListed() {
        add(DEFAULTS, 1, 0, 1);
        add(DEFAULTS, 1, 1, 2);

        new Pruner(new HistoryReader(store), new RetentionRule.Given(ONLY_NEWEST))
                .prune(new Backup("unlisted", MONDAY.plusSeconds(120), 1, 3, "3.5.30", "", 1));

        assertThat(store.list()).hasSize(2);
    }

    @Test
    void backupsNewerThanTheVerifiedOneAreKept() {
        Backup oldest = add(DEFAULTS, 1, 0, 1);
        Backup verified = add(DEFAULTS, 1, 1, 2);
        add(DEFAULTS, 1, 2, 3);
        add(DEFAULTS, 1, 1_000_000, 3);

        prune(ONLY_NEWEST, verified);

        assertThat(store.list()).hasSize(3).doesNotContain(oldest);
    }

    @Test
    void aWrongClockNeitherProtectsOldDataNorExpiresNewData() {
        Provenance provenance = Provenance.of(Map.of("rollcall-history", "1"));
        store.add(MONDAY.plusSeconds(9000), 1, 5, provenance);
        Backup newest = store.add(MONDAY, 1, 6, provenance);

        prune(ONLY_NEWEST, newest);

        assertThat(store.list()).containsExactly(newest);
    }

    @Test
    void aRecordedPolicyThatIsNotUnderstoodDeletesNothing() {
        assertThat(Retention.parse(DEFAULTS.text())).isEqualTo(DEFAULTS);
        assertThat(Retention.parse(DEFAULTS.text() + ",monthly=12")).isEqualTo(Retention.KEEP_ALL);
        assertThat(Retention.parse("last=0,hourly=0,daily=0,weekly=0")).isEqualTo(Retention.KEEP_ALL);
    }

    @Test
    void aSingleRunMakesTheDaemonKeepMoreButNeverLess() {
        RetentionRule watch = new RetentionRule.RecordedOrDefault();
        Retention many = new Retention(100, 0, 0, 0);
        RecordedPolicy ofDefaults = watch.policy(RecordedPolicy.NONE);
        RecordedPolicy ofMany = new RetentionRule.Given(many).policy(ofDefaults);

        for (RecordedPolicy before :
                List.of(RecordedPolicy.NONE, ofDefaults, new RecordedPolicy(ONLY_NEWEST.text(), ""))) {
            assertThat(watch.policy(byHand(ONLY_NEWEST, before))).isEqualTo(ofDefaults);
        }
        assertThat(watch.policy(byHand(ONLY_NEWEST, ofMany))).isEqualTo(ofMany);
        assertThat(watch.policy(byHand(many, ofDefaults)).current()).isEqualTo("last=100,hourly=24,daily=7,weekly=4");

        RecordedPolicy raised = watch.policy(byHand(Retention.KEEP_ALL, ofDefaults));
        assertThat(raised.current()).isEqualTo("all");
        assertThat(watch.source(raised)).contains("--backup");
        assertThat(watch.policy(byHand(DEFAULTS, raised))).isEqualTo(ofDefaults);
    }

    @Test
    void aSingleRunMakesLaterSingleRunsKeepMoreButNeverLess() {
        RetentionRule later = new RetentionRule.RecordedOrDefault().forOneRun();
        Retention many = new Retention(100, 0, 0, 0);
        RecordedPolicy ofMany = new RetentionRule.Given(many).policy(RecordedPolicy.NONE);

        assertThat(later.policy(byHand(ONLY_NEWEST, RecordedPolicy.NONE)).current())
                .isEqualTo(DEFAULTS.text());
        assertThat(later.policy(byHand(ONLY_NEWEST, ofMany))).isEqualTo(ofMany);
        assertThat(later.policy(byHand(many, RecordedPolicy.NONE)).current())
                .isEqualTo("last=100,hourly=24,daily=7,weekly=4");
        assertThat(later.policy(byHand(Retention.KEEP_ALL, ofMany)).current()).isEqualTo("all");
    }

    @Test
    void aSingleRunWithoutOptionsFollowsTheDaemonAndRecordsNoPolicyOfItsOwn() {
        RetentionRule later = new RetentionRule.RecordedOrDefault().forOneRun();
        RecordedPolicy ofFew = new RetentionRule.Given(ONLY_NEWEST).policy(RecordedPolicy.NONE);
        RecordedPolicy ofLaterRelease = new RecordedPolicy("monthly=12", "monthly=12");

        for (RecordedPolicy recorded : List.of(RecordedPolicy.NONE, ofFew, ofLaterRelease)) {
            assertThat(later.policy(recorded)).isEqualTo(recorded);
        }
    }

    @Test
    void aPolicyOfVersion040CountsOnlyIfItKeepsMore() {
        RetentionRule watch = new RetentionRule.RecordedOrDefault();

        assertThat(watch.policy(new RecordedPolicy(ONLY_NEWEST.text(), "")).current())
                .isEqualTo(DEFAULTS.text());
        assertThat(watch.policy(byHand(ONLY_NEWEST, new RecordedPolicy("all", "")))
                        .current())
                .isEqualTo("all");
    }

    private static RecordedPolicy byHand(Retention retention, RecordedPolicy recorded) {
        return new RetentionRule.Given(retention).forOneRun().policy(recorded);
    }

    private Backup add(Retention retention, long cluster, long minute, long revision) {
        Backup backup = store.add(MONDAY.plusSeconds(minute * 60), cluster, revision, Provenance.NONE);
        prune(retention, backup);
        return backup;
    }

    private void prune(Retention retention, Backup verified) {
        Histories histories = new HistoryReader(store).read();
        histories
                .of(verified)
                .ifPresent(history ->
                        retention.expired(histories, history, verified).forEach(store::delete));
    }
}
