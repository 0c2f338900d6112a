package io.github.rollcall.etcdcluster.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.history.Requester.GroupState;
import io.github.rollcall.etcdcluster.history.Succession.Group;
import io.github.rollcall.etcdcluster.history.Succession.Source;
import io.github.rollcall.etcdcluster.observe.Origin;
import io.github.rollcall.etcdcluster.restore.RestorePlans;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how backups are sorted into histories, and which backup is a group's latest. */
class HistoryTest {
    private final MemoryStore store = new MemoryStore();
    private final Map<String, GroupState> existingGroups = new HashMap<>();
    private Instant now = Instant.parse("2020-01-01T00:00:00Z");

    @Test
    void theRevisionOrdersAHistoryWhateverTheClocksSay() {
        for (long skew : List.of(-90L, 86_400L * 365 * 20, -86_400L * 365 * 21)) {
            long revision = histories().highestRevision();
            backUp("prod", 1, revision + 5);
            now = now.plusSeconds(skew - 60);
            Backup later = backUp("prod", 1, revision + 6);

            assertThat(latest("prod")).isEqualTo(later);
        }
        assertThat(histories().all()).hasSize(1);
    }

    @Test
    void theOrderOfUploadsCorrectsTheClocksOfUnnumberedBackups() {
        unnumbered(1, 5);
        now = now.minusSeconds(150);
        Backup later = unnumbered(1, 6);
        assertThat(latest("prod")).isEqualTo(later);

        now = now.plusSeconds(150);
        Backup foundedAgain = unnumbered(1, 2);
        assertThat(latest("prod")).isEqualTo(foundedAgain);
    }

    @Test
    void aClusterThatIsFoundedAgainWithTheSameIdStartsAHistory() {
        backUp("prod", 1, 50, member("i-old"));
        now = now.minusSeconds(3600);
        assertThat(backUp("prod", 1, 2, member("i-old"))).isEqualTo(latest("prod"));
        backUp("prod", 1, 90, member("i-new"));

        assertThat(histories().all()).extracting(History::number).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aGroupPrefersItsOwnHistoryAndAThirdGroupIsRefused() {
        Backup prod = backUp("prod", 1, 5);
        Backup staging = backUp("staging", 2, 900);

        assertThat(latest("prod")).isEqualTo(prod);
        assertThat(latest("staging")).isEqualTo(staging);
        assertRefused("third", prod.key(), staging.key());
        assertThat(Succession.strangers(histories(), prod, new HistoryReader(store).provenance(prod)))
                .extracting(History::group)
                .containsExactly(id("staging"));
    }

    @Test
    void aNewGroupContinuesADeletedGroupButNotAnExistingOne() {
        Backup blue = backUp("blue", 1, 5);
        existingGroups.put("blue", GroupState.HAS_INSTANCES);
        assertRefused("green", "that group still exists", Runbooks.FAILED_RESTORE);
        assertThatThrownBy(() -> latest("green")).hasMessageNotContaining("delete");
        existingGroups.put("blue", GroupState.EMPTY);
        assertRefused("green", "that group still exists", "no instances", Runbooks.FAILED_RESTORE);

        existingGroups.clear();
        assertThat(latest("green")).isEqualTo(blue);
        restore("green", 2, blue);
        Backup green = backUp("green", 2, 6);
        assertThat(Succession.strangers(histories(), green, new HistoryReader(store).provenance(green)))
                .isEmpty();
        assertThat(latest("red")).isEqualTo(green);
        assertRefused("blue", blue.key(), green.key());
    }

    @Test
    void aRefusalNamesTheLikelyKeyFirstAndSaysWhereToPutIt() {
        Backup blue = backUp("blue", 1, 5);
        restore("green", 2, blue);
        Backup green = backUp("green", 2, 6);
        assertRefusedInOrder(
                "blue", green.key(), blue.key(), "green in us-east-1 continued", "#restore-after-a-total-loss");

        restore("red", 3, green);
        Backup red = backUp("red", 3, 7);
        assertRefusedInOrder("blue", red.key(), blue.key(), "red in us-east-1 continued");
    }

    @Test
    void aRestoreInAnotherRegionIsNotCalledTheLikelyOne() {
        Backup prod = backUp("prod", 1, 5);
        restore("prod@eu-west-1", 2, prod);
        Backup test = backUp("prod@eu-west-1", 2, 6);

        assertRefusedInOrder("prod", prod.key(), test.key());
        assertThatThrownBy(() -> latest("prod")).hasMessageNotContaining("continued");
    }

    @Test
    void aRegionIsNotSearchedForOnceTheGroupHasALaterBackup() {
        backUp("prod", 1, 5);
        Provenance old = Provenance.of(Map.of("rollcall-group", "prod", "rollcall-history", "2"));
        IntStream.range(0, 500).forEach(i -> store.add(now.plusSeconds(i), 2, i, old));
        Backup newest = backUp("prod", 3, 1);
        store.descriptionsRead = 0;

        assertThat(latest("prod")).isEqualTo(newest);
        assertThat(store.descriptionsRead).isLessThan(10);
    }

    @Test
    void aRestoreAbandonsLaterDataEvenBeforeItsFirstBackup() {
        Backup good = backUp("prod", 1, 5);
        backUp("prod", 1, 9);
        restore("prod", 2, good);
        assertThat(latest("prod")).isEqualTo(good);

        store.delete(good);
        assertRefused("prod", good.key(), "no longer exists");
    }

    @Test
    void onlyAClusterInTheGroupCanTakeOverAgain() {
        Backup first = backUp("prod", 1, 5);
        restore("prod", 2, first);
        Backup restored = backUp("prod", 2, 6);

        add(new Source(1, 70, List.of(), true), Group.UNKNOWN, false);
        assertThat(latest("prod")).as("a detached cluster").isEqualTo(restored);
        assertThat(backUp("prod", 1, 80)).as("the old disks are back").isEqualTo(latest("prod"));
    }

    @Test
    void unconfirmedDataOfAnUnknownClusterNeverDisplacesTheHistory() {
        backUp("prod", 1, 5);
        add(new Source(2, 70, List.of(), false), new Group(id("prod"), true), false);
        assertRefused("prod", "an unknown group");

        assertThat(backUp("prod", 1, 6)).isEqualTo(latest("prod"));
    }

    @Test
    void aCorruptMembersBackupIsNeverTheLatest() {
        Backup good = backUp("prod", 1, 5);
        add(new Source(1, 9, List.of(), true), new Group(id("prod"), true), true);
        assertThat(latest("prod")).isEqualTo(good);

        store.delete(good);
        assertRefused("prod", "CORRUPT");
    }

    @Test
    void unnumberedBackupsJoinTheHistoryOfTheirCluster() {
        unnumbered(7, 400);
        unnumbered(1, 3);
        backUp("prod", 1, 4);
        Backup afterDowngrade = unnumbered(1, 5);

        assertThat(latest("prod")).isEqualTo(afterDowngrade);
        assertThat(latest("renamed")).isEqualTo(afterDowngrade);
        Backup unknown = unnumbered(8, 6);
        assertRefused("prod", unknown.key());
    }

    @Test
    void clustersOfUnknownGroupsThatRanAtOnceAreAmbiguous() {
        unnumbered(1, 3);
        assertThat(unnumbered(2, 3)).isEqualTo(latest("prod"));
        unnumbered(1, 4);
        assertRefused("prod", "cannot tell");

        store.list().forEach(store::delete);
        add(new Source(1, 3, List.of(), true), Group.UNKNOWN, false);
        assertThat(add(new Source(2, 3, List.of(), true), Group.UNKNOWN, false)).isEqualTo(latest("prod"));
        add(new Source(1, 4, List.of(), true), Group.UNKNOWN, false);
        assertRefused("prod", "cannot tell");
    }

    @Test
    void aLargeStoreNeedsFewRequests() {
        Backup newest = null;
        for (int i = 0; i < 35_000; i++) {
            Provenance provenance = i < 20_000
                    ? Provenance.NONE
                    : Provenance.of(Map.of("rollcall-group", "prod", "rollcall-history", "1"));
            newest = store.add(now.plusSeconds(i), 1, i, provenance);
        }

        assertThat(latest("prod")).isEqualTo(newest);
        assertThat(store.descriptionsRead).isLessThan(25);
    }

    @Test
    void aSecondListingReadsNothingAgainHoweverManyHistoriesThereAre() {
        for (int number = 1; number <= 520; number++) {
            Provenance provenance = Provenance.of(Map.of("rollcall-group", "prod", "rollcall-history", "" + number));
            for (int revision = 1; revision <= 5; revision++) {
                store.add(now.plusSeconds(number * 10L + revision), number, revision, provenance);
            }
            new HistoryReader(store).write(new RestoreRecord(number, 1, 0, 1, now, Optional.empty(), provenance));
        }
        HistoryReader reader = new HistoryReader(store);
        assertThat(reader.read().all()).hasSize(520);
        int requests = store.descriptionsRead + store.recordsRead;

        assertThat(reader.read().all()).hasSize(520);
        assertThat(store.descriptionsRead + store.recordsRead).isEqualTo(requests);
    }

    @Test
    void onlyTheUnreadableRecordOfANewestEmptyHistoryMatters() {
        Backup first = backUp("prod", 1, 5);
        restore("prod", 2, first);
        restore("prod", 3, first);
        store.recordFailure = new RollcallException(78, "the object is archived");
        assertRefused("prod", "archived");
        assertRefused("renamed", "archived");

        Backup fresh = backUp("prod", 3, 6);
        assertThat(latest("prod")).isEqualTo(fresh);
        assertThat(latest("renamed")).isEqualTo(fresh);

        store.recordFailure = new RollcallException(69, "S3 is unreachable");
        assertThatThrownBy(this::histories).isSameAs(store.recordFailure);
    }

    @Test
    void namesakesWithTheSameClusterIdKeepTheirHistories() {
        Backup prod = null;
        for (int round = 0; round < 9; round++) {
            prod = round < 4 ? backUp("prod", 1, round * 10 + 1, member("i-a")) : prod;
            assertThat(backUp("prod@eu-west-1", 1, round * 10 + 2, member("i-b")))
                    .isEqualTo(latest("prod@eu-west-1"));
            assertThat(latest("prod")).isEqualTo(prod);
        }

        assertThat(histories().all()).hasSize(2);
        assertRefused("prod@", "us-east-1", "eu-west-1");
    }

    @Test
    void aNamesakeOnVersion040DoesNotDisplaceTheGroup() {
        Backup first = backUp("prod", 1, 5);
        restore("prod@", 2, first);
        backUp("prod@", 2, 900);
        assertRefused("prod", "cannot tell");

        Backup next = backUp("prod", 1, 6);
        backUp("prod@", 2, 901);
        assertThat(latest("prod")).isEqualTo(next);
        assertThat(histories().all()).hasSize(2);
    }

    @Test
    void provenanceFitsIntoS3sMetadataAndSurvivesGarbage() {
        Provenance.Start start = new Provenance.Start(now, true);
        RecordedPolicy all = new RecordedPolicy("all", "all");
        Provenance usual =
                new Provenance(id("a b,c;d/é%"), 3, 4, start, "etcd/a b.db", List.of(member("i-1")), all, true);
        assertThat(Provenance.of(usual.toMetadata())).isEqualTo(usual);

        List<EtcdMember> many =
                IntStream.range(0, 99).mapToObj(i -> member("i-" + i)).toList();
        Map<String, String> large = new Provenance(
                        id("é".repeat(255)), 3, 4, start, "é".repeat(500) + "/a.db", many, all, true)
                .toMetadata();
        assertThat(large.toString()).hasSizeLessThan(2020).matches("\\p{ASCII}*");
        assertThat(Provenance.of(large).members()).hasSizeGreaterThan(7);
        assertThat(Provenance.of(large).parentName()).isEqualTo("a.db");

        assertThat(Provenance.of(
                        Map.of("rollcall-history", "-1", "rollcall-group", "%", "rollcall-members", "1;a;file:/x;,;;")))
                .isEqualTo(Provenance.NONE);
        store.write("restore_1_1.json", "{}");
        assertRefused("prod", "restore_1_1.json is not the record of a restore");
    }

    /** The decisions of {@code HistoryCampaignTest}, for far more steps than real servers allow. */
    @Test
    void everyRestoreReturnsTheGroupsNewestData() {
        for (int seed = 0; seed < Tier.size(10, 2000); seed++) {
            new HistoryTest().simulate(seed);
        }
    }

    private void simulate(int seed) {
        Random random = new Random(seed);
        String founders = "i-1=http://10.0.0.1:2380";
        long cluster = 1;
        long revision = 1;
        Backup expected = backUp("prod", cluster, revision);
        Set<Long> restoredIds = new HashSet<>();
        for (int step = 0; step < 40; step++) {
            now = now.plusSeconds(random.nextInt(7200) - 3600);
            revision += 1 + random.nextInt(9);
            switch (random.nextInt(6)) {
                case 0 -> backUp("staging", 2, step * 1000L);
                case 1, 2 -> {
                    List<Backup> own = store.list().stream()
                            .filter(backup -> backup.clusterId() != 2)
                            .toList();
                    expected = random.nextBoolean() ? expected : own.get(random.nextInt(own.size()));
                    Origin.FromBackup plan =
                            new RestorePlans(histories(), "prod").plan(expected, seed % 2 == 0, Optional.of(founders));
                    cluster =
                            RestorePlans.founders(founders, plan.token("prod")).clusterId();
                    revision = expected.revision() + plan.bump();
                    assertThat(restoredIds.add(cluster))
                            .as("seed %s: a new cluster ID", seed)
                            .isTrue();
                    if (seed % 2 == 0) {
                        assertThat(revision)
                                .as("seed %s", seed)
                                .isGreaterThan(histories().highestRevision());
                    }
                    restore("prod", cluster, expected, revision);
                }
                case 3 -> {
                    cluster = 1;
                    revision = 1;
                    expected = backUp("prod", cluster, revision, member("i-" + step));
                }
                default -> expected = backUp("prod", cluster, revision);
            }
            Backup latest = latest("prod");
            assertThat(List.of(latest.clusterId(), latest.revision()))
                    .as("seed %s, step %s", seed, step)
                    .containsExactly(expected.clusterId(), expected.revision());
        }
    }

    private Backup backUp(String group, long cluster, long revision, EtcdMember... members) {
        return add(new Source(cluster, revision, List.of(members), true), new Group(id(group), true), false);
    }

    private Backup add(Source source, Group group, boolean isSuspect) {
        now = now.plusSeconds(60);
        return store.add(
                now,
                source.clusterId(),
                source.revision(),
                Succession.next(histories(), source, group, now, isSuspect));
    }

    private Backup unnumbered(long cluster, long revision) {
        now = now.plusSeconds(60);
        return store.add(now, cluster, revision, Provenance.NONE);
    }

    private void restore(String group, long cluster, Backup backup) {
        restore(group, cluster, backup, backup.revision());
    }

    private void restore(String group, long cluster, Backup backup, long revision) {
        now = now.plusSeconds(60);
        Provenance provenance = Succession.restored(histories(), id(group), backup, List.of(), now);
        new HistoryReader(store)
                .write(new RestoreRecord(
                        cluster, revision, revision - backup.revision(), 1, now, Optional.of("etcd/"), provenance));
    }

    /** A name can be followed by a region. */
    private static GroupId id(String group) {
        String[] parts = group.split("@", -1);
        return GroupId.named(parts[0]).in(parts.length > 1 ? parts[1] : "us-east-1", "");
    }

    private static EtcdMember member(String name) {
        return new EtcdMember(-7, name, List.of("http://[fd00::1]:2380"), List.of("https://10.0.0.1:2379"), false);
    }

    private Histories histories() {
        return new HistoryReader(store).read();
    }

    private Backup latest(String group) {
        return new BackupResolver(
                        histories(),
                        store,
                        new Requester(id(group), name -> existingGroups.getOrDefault(name, GroupState.DELETED)),
                        now.plusSeconds(600))
                .latest()
                .orElseThrow();
    }

    private void assertRefusedInOrder(String group, String... words) {
        assertThatThrownBy(() -> latest(group)).message().containsSubsequence(words);
    }

    private void assertRefused(String group, String... words) {
        assertThatThrownBy(() -> latest(group))
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(78))
                .hasMessageContainingAll(words);
    }
}
