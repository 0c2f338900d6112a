package io.github.rollcall.etcdcluster.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the rules for histories against small stores. A store is a list of objects, separated by semicolons and counted from 0. Each
 * object starts with its cluster ID. A bare ID is a backup of version 0.3.0, and a group without a region is from version 0.4.0.
 *
 * <ul>
 *   <li>{@code g} is the group, as {@code name@region}, and {@code h} is the number of the history.
 *   <li>{@code seen} is the highest number in the store when the backup was taken, if that is not its own.
 *   <li>{@code from} is the object that the history was restored from. {@code record} marks the record of that restore.
 *   <li>{@code r} is the revision, and {@code t} is the time in minutes. By default, both grow by 10 with each object.
 *   <li>{@code m} is a member, as {@code id:name}, and {@code keep} is the retention policy.
 *   <li>{@code outside} marks a backup below another prefix, and {@code upgraded} a history that an earlier release started.
 * </ul>
 */
class LineageRulesTest {
    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");
    private static final Instant NOW = START.plus(Duration.ofDays(1));

    private final MemoryStore store = new MemoryStore();
    private final HistoryReader reader = new HistoryReader(store);
    private final Map<Integer, Backup> backups = new HashMap<>();

    private Histories store(String objects) {
        List<String> texts = List.of(objects.split("; *"));
        for (int i = 0; i < texts.size(); i++) {
            Map<String, String> fields = fields(texts.get(i));
            long cluster = number(fields, "cluster", 0);
            long revision = number(fields, "r", 10 + 10L * i);
            Instant time = START.plusSeconds(60 * number(fields, "t", 10L * i));
            Provenance provenance = provenance(fields, time);
            if (fields.containsKey("record")) {
                reader.write(new RestoreRecord(cluster, revision, 0, 1, time, Optional.of("etcd/"), provenance));
                continue;
            }
            backups.put(i, store.add(time, cluster, revision, provenance, time));
            if (fields.containsKey("outside")) {
                store.moveOutside(backups.get(i));
            }
        }
        return reader.read();
    }

    private static Map<String, String> fields(String text) {
        return Stream.of(("cluster=" + text).split(" +"))
                .map(field -> field.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[parts.length - 1]));
    }

    private static long number(Map<String, String> fields, String name, long otherwise) {
        return fields.containsKey(name) ? Long.parseLong(fields.get(name)) : otherwise;
    }

    private Provenance provenance(Map<String, String> fields, Instant time) {
        GroupId group = group(fields.get("g"));
        long history = number(fields, "h", 0);
        return new Provenance(
                group,
                history,
                number(fields, "seen", history),
                group.region().isEmpty()
                        ? Provenance.Start.UNRECORDED
                        : new Provenance.Start(time, fields.containsKey("upgraded")),
                fields.containsKey("from")
                        ? backups.get(Integer.valueOf(fields.get("from"))).key()
                        : "",
                members(fields),
                new RecordedPolicy(fields.getOrDefault("keep", ""), ""),
                fields.containsKey("corrupt"));
    }

    private static List<EtcdMember> members(Map<String, String> fields) {
        return Stream.ofNullable(fields.get("m"))
                .map(member -> member.split(":"))
                .map(parts -> new EtcdMember(
                        Long.parseLong(parts[0]), parts[1], List.of("http://10.0.0.1:2380"), List.of(), false))
                .toList();
    }

    private static GroupId group(String text) {
        if (text == null) {
            return GroupId.UNKNOWN;
        }
        String[] parts = text.split("@", -1);
        return GroupId.of(parts[0], parts.length == 1 ? null : "arn:aws:autoscaling:" + parts[1] + ":1:group");
    }

    private BackupResolver resolver(Histories histories, String group) {
        return new BackupResolver(histories, store, new Requester(group(group), Requester.NO_GROUP.neighbors()), NOW);
    }

    private static String clusters(List<History> histories) {
        return histories.stream()
                .map(history -> "" + history.clusterId())
                .sorted()
                .collect(Collectors.joining(" "));
    }

    /** The result is the chosen object, or the objects that a refusal names. */
    @ParameterizedTest(name = "{1}: {0}")
    @CsvSource(delimiter = '|', textBlock = """
            1 g=a@us h=1; 2 g=a@us h=2               | a@us | 1
            1 g=a@us h=1; 2 g=a@us h=1               | a@us | refused 0 1
            1 g=a h=1; 2 g=b h=2                     | a@us | 0
            1 g=a h=1; 2 g=a h=2; 3 g=b h=3          | c    | refused 1 2
            # A cluster of an unknown group is a rival unless a later cluster of this group has replaced it.
            1 g=a@us h=1 seen=2; 7; 3 g=a h=2        | a@us | 0
            1 g=a@us h=1 seen=2; 7; 3 g=b h=2        | a@us | refused 0 1
            # Another region's data is taken unless that region may only have tested a local backup.
            1 g=a@eu h=1                             | a@us | 0
            1 g=a@us h=1; 2 g=b@eu h=2 from=0        | c@us | refused 0 1
            1 g=a@ap h=1; 2 g=b@eu h=2 from=0        | c@us | 1
            1 g=a h=1; 2 g=b@eu h=2 from=0           | c@us | 1
            1 g=b h=1; 2 g=b@eu h=2                  | c@us | refused 0 1
            1 h=1; 2 g=b@eu h=2                      | c@us | refused 0 1
            # A local restore counts before its first backup too, unless the other region has only the same data.
            1 g=a h=1; 2 g=b h=2 from=0 record; 3 g=b@eu h=3 from=0           | c@us | refused 2
            1 g=a h=1; 2 g=b@us h=2 from=0 record; 3 g=b@eu h=3 from=0        | c@us | refused 2
            1 g=a h=1; 2 g=b h=2 from=0 record; 3 g=b@eu h=3 from=0; 4 g=b@eu h=4 from=2 record | c@us | refused
            1 g=a h=1; 2 g=b h=2 from=0 record; 3 g=b@eu h=3 from=0 record    | c@us | 0
            1 g=a h=1; 2 g=b@eu h=2 from=0 record; 3 g=b@eu h=3 from=0        | c@us | 2
            # Backups of version 0.3.0 do not show whether cluster 1 was founded again or ran beside cluster 2.
            1; 2; 1                                  | a@us | refused 1 2
            # A restored cluster has the data that it was restored from, until any version backs it up.
            1 outside; 2 g=a h=1 from=0 record       | a    | 0
            1; 2 g=a h=1 from=0 record; 3 g=b h=2 record; 2 | a | 3
            # One backup in the middle of a history can be the only one that records the region.
            1 g=a@us h=1; 2 g=a h=2; 2 g=a@us h=2; 2 g=a h=2; 2 g=a h=2; 2 g=a h=2; 2 g=a h=2 | a@us | 6
            1 g=a@us h=1; 2 g=a h=2; 2 g=a h=2; 2 g=a h=2; 2 g=a h=2; 2 g=a h=2; 2 g=a h=2    | a@us | refused 0 6
            # Two stores were merged, so a history with a lower number can continue the one with the highest number.
            2 g=a@us h=1 outside; 2 g=a@us h=2 from=0; 2 g=a@us h=1 t=-9         | a@us | refused 1 2
            2 g=a@us h=1 outside; 2 g=a@us h=2 from=0; 2 g=a@us h=1 t=-9         | c@us | refused 1 2
            1 g=a@us h=1; 2 g=a@us h=2; 2 g=a@us h=1 t=-9                        | a@us | refused 1 2
            2 g=a@us h=2; 3 g=a@us h=1 from=0 t=-9                               | a@us | refused 0 1
            1 g=a@us h=1; 2 g=a@us h=2; 3 g=a@us h=1                             | a@us | refused 1 2
            1 outside; 2 g=a@us h=3 from=0; 2 g=a@us h=1 r=20; 3 g=a@us h=2 from=2 | a@us | refused 1 3
            # These numbers do not contradict each other, or the newer data has the higher number.
            1 g=a@us h=1; 2 g=a@us h=2 from=0; 2 g=a@us h=1 r=20                 | a@us | 1
            1 g=a@us h=1; 2 g=a@us h=1; 3 g=a@us h=2                             | a@us | 2
            1 g=a@us h=1 r=90 t=90; 1 g=a@us h=2                                 | a@us | 1
            1 g=a@us h=1 r=90 m=1:x; 2 g=a@us h=1 t=-9; 1 g=a@us h=2 m=1:y       | a@us | 2
            2 g=a@us h=2; 3 g=b@us h=1 from=0                                    | a@us | 0
            1; 2 g=a@us h=1 from=0; 1 g=a@us h=2                                 | a@us | 2
            """)
    void latestIsTheGroupsNewestDataOrARefusal(String objects, String group, String expected) {
        String result;
        try {
            Backup latest = resolver(store(objects), group).latest().orElseThrow();
            result = indexes(latest.key());
        } catch (RollcallException e) {
            result = "refused " + indexes(e.getMessage());
        }
        assertThat(result.strip()).isEqualTo(expected);
    }

    private String indexes(String text) {
        return backups.keySet().stream()
                .filter(i -> text.contains(backups.get(i).key()))
                .map(String::valueOf)
                .sorted()
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            1 g=a@us h=1; 2 g=b@us h=2                             | 1 2
            1 g=a@us h=1; 2 g=b@eu h=2 from=0                      | 2
            1 g=a@us h=1 seen=2; 2 g=b@us h=2 from=0               | 1 2
            # The instances have moved to another group, unless their region or their names differ.
            1 g=a@us h=1 m=1:x; 1 g=b@us h=2 m=2:y                 | 1
            1 g=a@us h=1 m=1:x; 1 g=b@us h=2 m=1:y                 | 1 1
            1 g=a@us h=1; 1 g=b@eu h=2                             | 1 1
            # A backup without a region comes from the region in which it was restored.
            1 g=a h=1; 2 g=a@us h=2; 3 g=b@us h=3 from=0           | 3
            1 g=a h=1; 2 g=a@us h=2; 3 g=b@eu h=3 from=0           | 2 3
            # A second restore of a backup replaces the first one only if that was never backed up.
            1 outside; 2 g=a h=1 from=0 record; 3 g=b h=2 from=0   | 3
            1 outside; 2 g=a h=1 from=0; 3 g=b h=2 from=0          | 2 3
            1 outside; 2 g=a h=1 from=0 record; 3 g=b h=2          | 2 3
            # Without numbers the clocks decide, unless a restore shows the order.
            1; 2 g=a h=1                                           | 2
            1 h=1; 2                                               | 2
            1 t=30; 2 g=a h=1 t=10                                 | 1 2
            1 t=30; 2 g=a h=1 t=10 from=0                          | 2
            """)
    void theseClustersHaveNotBeenReplaced(String objects, String current) {
        assertThat(clusters(new Lineage(store(objects)).current())).isEqualTo(current);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            1; 2 g=a@us h=1 upgraded           | a@us
            1; 2 g=a@us h=1                    |
            1; 2 g=a h=1                       |
            1 t=30; 2 g=a@us h=1 upgraded t=10 |
            1 h=1; 2 g=a@us h=2 upgraded       |
            1 g=a h=1; 2 g=a@us h=2 upgraded   | a@us
            1 g=b h=1; 2 g=a@us h=2 upgraded   | b
            """)
    void anEarlierReleasesClusterGetsTheUpgradedGroup(String objects, String group) {
        Histories histories = store(objects);
        assertThat(new Lineage(histories).groupOf(histories.ofCluster(1).orElseThrow()))
                .isEqualTo(group(group));
    }

    @ParameterizedTest(name = "{1}: {0}")
    @CsvSource(delimiter = '|', textBlock = """
            1 g=a h=1; 2 g=a h=2; 3 g=b h=3        | d | 1 2 | false
            1 g=a h=1; 2 g=b h=2 from=0; 3 g=c h=3 | d | 1 2 | false
            1 g=a h=1; 2 g=b h=2; 3 g=c h=3 from=1 | b | 1 2 | false
            1 g=a h=1 seen=2; 2 g=b h=2 from=0     | d | 1   | false
            1 g=a h=1 outside; 2 g=a h=1           | a | 2   | false
            1 g=a h=1 outside; 2 g=a h=1           | b | ''  | true
            """)
    void theseClustersMustBeGoneToRestoreTheFirstBackup(
            String objects, String group, String superseded, boolean isCopy) {
        BackupResolver resolver = resolver(store(objects), group);
        Backup first = backups.get(0);
        assertThat(clusters(resolver.supersededBy(first))).isEqualTo(superseded);
        assertThat(resolver.isCopy(first, reader.provenance(first))).isEqualTo(isCopy);
    }

    /** The last two columns are the cluster that is backed up, and what its backup records. */
    @ParameterizedTest(name = "{1}: {0}")
    @CsvSource(delimiter = '|', textBlock = """
            1 g=a h=1 r=50 m=1:x keep=p         | 1 g=a@us r=50           | 1 g=a@us h=1 m=1:x keep=p
            1 g=a@us h=1 r=50 m=1:x             | 1 g=a r=50 m=2:y        | 1 g=a@us h=1 m=2:y
            1 g=a h=1 r=50 keep=p               | 1 g=a r=49              | 1 g=a h=2 keep=p
            1 g=a h=1 r=50                      | 1 g=a r=49 noquorum     | 1 g=a h=1
            1 g=a h=1                           | 2 g=b noquorum          | 2 g=b h=2
            1 h=1                               | 1 g=a                   | 1 g=a h=1
            1 g=a h=1 keep=p                    | 1 g=b                   | 1 g=b h=2 keep=p
            1 g=a h=1                           | 1 g=b unconfirmed       | 1 g=a h=1
            1 g=a h=1; 2 g=a h=1                | 1 g=a                   | 1 g=a h=2
            1 g=a@us h=1; 1 g=a@eu h=2          | 1 g=a@us                | 1 g=a@us h=1
            1 g=a@us h=1; 2 g=a@eu h=2          | 1 g=b@eu unconfirmed    | 1 g=a@us h=1
            # The policy is the history's own, or else the group's, or else the cluster's.
            1 g=a h=1 keep=p; 2 g=a h=2 keep=q  | 1 g=a unconfirmed       | 1 g=a h=1 keep=p
            1 g=a h=1 keep=p; 2 g=a h=2         | 2 g=a                   | 2 g=a h=2 keep=p
            1 g=a h=1 keep=p; 2 g=b h=2 keep=q  | 3 g=a                   | 3 g=a h=3 keep=p
            1 g=a h=1 keep=p                    | 3 g=b                   | 3 g=b h=2
            """)
    void theNextBackupContinuesOrStartsAHistory(String objects, String cluster, String recorded) {
        Map<String, String> fields = fields(cluster);
        Succession.Source source = new Succession.Source(
                number(fields, "cluster", 0),
                number(fields, "r", 99),
                members(fields),
                !fields.containsKey("noquorum"));
        Succession.Group group = new Succession.Group(group(fields.get("g")), !fields.containsKey("unconfirmed"));
        assertThat(Succession.next(store(objects), source, group, NOW, false))
                .usingRecursiveComparison()
                .ignoringFields("newestSeen", "start")
                .isEqualTo(provenance(fields(recorded), NOW));
    }

    /** The last object is the new backup. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            1 g=a@us h=1; 1 g=a@us h=1                                     | ''
            1 g=a@us h=1; 2 g=a@us h=1                                     | ''
            1 g=b@us h=1; 2 g=a@us h=2                                     | 1
            1 g=a@us h=1; 2 h=2; 1 g=a@us h=1 seen=2                       | 2
            1 g=a@us h=1; 2 h=2 corrupt; 1 g=a@us h=1 seen=2               | ''
            1 h=1 seen=2; 2 g=a@us h=2                                     | 1
            1 h=1; 2 g=a@us h=2                                            | ''
            # The first backup after a restore reports the source if that is in another region.
            1 g=b@us h=1; 2 g=a@us h=2 from=0                              | ''
            1 g=b@eu h=1; 2 g=a@us h=2 from=0 record; 2 g=a@us h=2 from=0  | 1
            1 g=b@eu h=1; 2 g=a@us h=2 from=0; 2 g=a@us h=2 from=0         | ''
            """)
    void aBackupReportsOtherClustersThatUseTheStore(String objects, String strangers) {
        int last = objects.lastIndexOf("; ");
        Histories before = store(objects.substring(0, last));
        Map<String, String> fields = fields(objects.substring(last + 2));
        Provenance provenance = provenance(fields, NOW);
        Backup backup = store.add(NOW, number(fields, "cluster", 0), 99, provenance);
        assertThat(clusters(Succession.strangers(before, backup, provenance))).isEqualTo(strangers);
    }

    /** The last object is the new backup. The result is the objects that its warning names. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            1 g=a h=1; 1 g=a h=1; 2 g=a h=2 r=2                 | 1
            1 g=a h=1 m=1:x; 2 g=a h=2 r=900 m=2:y              | 0
            1 g=a h=1 m=1:x; 1 g=a h=2 r=900 m=1:y              | 0
            1 g=a h=1 m=1:x; 1 g=a h=2 r=2 m=1:x                | 0
            1 g=a h=1; 2 g=a h=2; 3 g=a h=3 r=2                 | 1
            1 g=a h=1; 2 g=a h=2 from=0 record; 3 g=a h=3 r=2   | 0
            1; 2 g=a h=1 r=2                                    | 0
            # Only the first backup warns, and only about data that it replaces.
            1 g=a h=1; 2 g=a h=2 r=2; 2 g=a h=2 r=3             | ''
            1 g=b h=1; 2 g=a h=2 r=2                            | ''
            1 g=a h=1 corrupt; 2 g=a h=2 r=2                    | ''
            # The cluster was restored, recovered from a survivor, moved to another group, or upgraded.
            1 g=a h=1; 2 g=a h=2 from=0 record; 2 g=a h=2 r=2   | ''
            1 g=a h=1; 2 g=a h=2 r=1000000000                   | ''
            1 g=a h=1 m=1:x; 2 g=a h=2 r=10 m=2:x               | ''
            1 g=b h=1; 1 g=a h=2 r=10                           | ''
            1; 1 g=a h=1 r=10                                   | ''
            """)
    void theFirstBackupOfAnEmptyClusterNamesTheEarlierData(String objects, String named) {
        int last = objects.lastIndexOf("; ");
        Histories before = store(objects.substring(0, last));
        Map<String, String> fields = fields(objects.substring(last + 2));
        Provenance provenance = provenance(fields, NOW);
        Backup backup = store.add(NOW, number(fields, "cluster", 0), number(fields, "r", 0), provenance);

        assertThat(EarlierData.replacedBy(before, backup, provenance))
                .isEqualTo(
                        named.isEmpty()
                                ? List.of()
                                : List.of(backups.get(Integer.valueOf(named)).key()));
    }

    /** All times are in minutes after the time in the name of the earlier backup. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a member without quorum was behind, 5,  true,  0,   5,   true",
        "a later one,                        6,  true,  0,   6,   false",
        "a cluster was founded again,        5,  false, 0,   5,   false",
        "the later name has a wrong clock,   60, false, 5,   -1,  true",
        "the earlier name has a wrong clock, 60, false, 70,  65,  true",
        "no clock is that wrong,             61, false, 5,   -1,  false",
        "a copied store,                     60, false, 900, 800, false"
    })
    void aLowerRevisionCanBeAnUploadOutOfOrder(
            String name, int time, boolean noQuorum, int firstUpload, int secondUpload, boolean expected) {
        Backup earlier = new Backup("a.db", START, 1, 9, "", "", 1);
        Backup later = new Backup(noQuorum ? "b_noquorum.db" : "b.db", START.plusSeconds(60L * time), 1, 8, "", "", 1);
        assertThat(LegacyBackups.isOutOfOrder(
                        earlier, START.plusSeconds(60L * firstUpload), later, START.plusSeconds(60L * secondUpload)))
                .isEqualTo(expected);
    }

    /** The last column has the number of backups in each history. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            1; 1; 1 h=1                                                           | 3
            1 h=1; 1; 1 h=2; 1                                                    | 2 2
            1 h=1; 1 h=1; 1 h=2; 1 h=2; 1 h=2; 1 h=2; 1 h=2; 1 h=2; 1 h=2; 1 h=2  | 2 8
            1 g=a@us h=1; 1 g=a@eu h=2; 1 g=a@us h=1; 1 g=a@eu h=2; 1 g=a@us h=1; 1 g=a@us h=1 | 4 2
            """)
    void eachBackupIsSortedIntoItsHistory(String objects, String sizes) {
        assertThat(store(objects).all().stream()
                        .map(history -> "" + history.backups().size()))
                .containsExactly(sizes.split(" "));
    }

    @Test
    void onlyADeniedRecordIsReadAgain() {
        store.recordFailure = new RollcallException(ExitCode.REFUSED, "denied");
        assertThat(store("1 g=a h=1 record").all())
                .singleElement()
                .extracting(History::recordProblem)
                .isEqualTo("denied");
        store.recordFailure = null;
        assertThat(reader.read().all().get(0).restore()).isPresent();
    }

    @Test
    void theSourceOfARestoreIsNeededUntilTheFirstBackup() {
        Histories histories = store("1 h=1; 1 h=1; 2 h=2 from=0; 3 h=3 from=1 record; 1 h=1 r=900 corrupt");
        assertThat(histories.backups())
                .filteredOn(histories::isOnlyDataOfAHistory)
                .containsExactly(backups.get(1));
        assertThat(histories.highestRevision()).isEqualTo(900);
        assertThat(histories.newestFirst())
                .containsExactly(backups.get(2), backups.get(4), backups.get(1), backups.get(0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"1 g=a h=1, true", "1 g=a@us h=1, false", "1 g=a h=1 record, true"})
    void aHistoryKeepsItsStart(String objects, boolean isUpgraded) {
        assertThat(store(objects).all().get(0).start(NOW)).isEqualTo(new Provenance.Start(START, isUpgraded));
    }
}
