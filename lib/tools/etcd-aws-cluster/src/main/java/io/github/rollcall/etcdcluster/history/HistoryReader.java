package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Sorts the backups of a store into histories. Thread-safe.
 *
 * <p>Reading a provenance costs one request, and a store can have tens of thousands of backups. The backups of each cluster ID are
 * therefore split into runs in which the revision does not go down. If both ends of a run belong to one history, so does the whole
 * run. Otherwise the run is bisected. A wrong clock can place a new history inside a run of an old one, so the most recent uploads
 * are always read. A history that would be refused for lack of a region is searched for one. What has been read is kept for as long as the object is listed.
 */
@NullMarked
public final class HistoryReader {
    /** How many of the last uploads of each cluster ID are read. The store's clock may count only seconds. */
    private static final int LAST_UPLOADS = 3;

    private final BackupStore store;
    private final Map<Backup, BackupStore.Description> descriptions = new ConcurrentHashMap<>();
    private final Map<String, RecordState> records = new HashMap<>();

    /** The result of reading a record. */
    private sealed interface RecordState {}

    private record Parsed(RestoreRecord restore) implements RecordState {}

    /** The name of such a record still shows that its history exists. */
    private record Unreadable(String problem) implements RecordState {}

    public HistoryReader(BackupStore store) {
        this.store = store;
    }

    public BackupStore store() {
        return store;
    }

    /** Lists the store. */
    public synchronized Histories read() {
        BackupStore.Contents contents = store.contents();
        descriptions.keySet().retainAll(new HashSet<>(contents.backups()));
        describeLastUploads(contents.backups());
        List<List<Backup>> runs = runs(contents.backups());
        runs.forEach(run -> description(run.get(0)));
        describeSharedClusterIds(contents.backups());
        Map<History.Id, RecordState> restores = restores(contents.records());
        List<History> histories = histories(runs, restores);
        return new Histories(findRegions(histories) ? histories(runs, restores) : histories, contents.others());
    }

    private List<History> histories(List<List<Backup>> runs, Map<History.Id, RecordState> restores) {
        Map<History.Id, List<Backup>> numbered = new HashMap<>();
        restores.keySet().forEach(id -> numbered.put(id, new ArrayList<>()));
        List<History> histories = new ArrayList<>();
        for (List<Backup> run : runs) {
            long clusterId = run.get(0).clusterId();
            long[] numbers = numbers(run);
            if (numbers[0] == Provenance.UNNUMBERED) {
                // A cluster that this version restored can have been backed up by version 0.3.0 only.
                Optional<History.Id> restored = restores.keySet().stream()
                        .filter(id -> id.clusterId() == clusterId)
                        .max(Comparator.comparingLong(History.Id::number));
                if (restored.isEmpty()) {
                    histories.add(history(new History.Id(clusterId, Provenance.UNNUMBERED), run, Optional.empty()));
                    continue;
                }
                Arrays.fill(numbers, restored.get().number());
            }
            for (int i = 0; i < numbers.length; i++) {
                numbered.computeIfAbsent(new History.Id(clusterId, numbers[i]), id -> new ArrayList<>())
                        .add(run.get(i));
            }
        }
        numbered.forEach((id, backups) -> histories.add(history(id, backups, Optional.ofNullable(restores.get(id)))));
        return histories;
    }

    /** Reads further in each history whose region is needed, and returns true if that has revealed a region. */
    private boolean findRegions(List<History> histories) {
        boolean isFound = false;
        for (History history : histories) {
            isFound |= LegacyBackups.needsRegion(history, histories)
                    && history.all()
                            .anyMatch(backup -> provenance(backup).group().hasRegion());
        }
        return isFound;
    }

    /** Returns the provenance of one backup. */
    public Provenance provenance(Backup backup) {
        return description(backup).provenance();
    }

    /** Stores the record of a restore. */
    public void write(RestoreRecord restore) {
        store.write(restore.name(), restore.toJson());
    }

    private Map<History.Id, RecordState> restores(List<String> names) {
        records.keySet().retainAll(new HashSet<>(names));
        Map<History.Id, RecordState> byId = new HashMap<>();
        for (String name : names) {
            Optional.ofNullable(records.get(name))
                    .or(() -> readRecord(name))
                    .ifPresent(state -> byId.put(RestoreRecord.idOf(name), state));
        }
        return byId;
    }

    /** Returns empty if the record has been deleted since the listing. */
    private Optional<RecordState> readRecord(String name) {
        Optional<RecordState> state;
        try {
            state = store.read(name)
                    .map(text -> RestoreRecord.parse(text)
                            .<RecordState>map(Parsed::new)
                            .orElseGet(() ->
                                    new Unreadable(store.url() + "/" + name + " is not the record of a restore")));
        } catch (RollcallException e) {
            if (e.isTransient()) {
                throw e;
            }
            state = Optional.of(new Unreadable(String.valueOf(e.getMessage())));
            if (e.exit() == ExitCode.REFUSED) {
                // The next listing may have other credentials.
                return state;
            }
        }
        state.ifPresent(found -> records.put(name, found));
        return state;
    }

    /** Clusters in different regions can have the same ID at the same time. Their backups do not form runs, so all are read. */
    private void describeSharedClusterIds(List<Backup> backups) {
        Map<Long, GroupId> groups = new HashMap<>();
        Set<Long> shared = new HashSet<>();
        descriptions.forEach((backup, description) -> {
            GroupId group = description.provenance().group();
            if (group.hasRegion()
                    && groups.computeIfAbsent(backup.clusterId(), id -> group).isElsewhereThan(group)) {
                shared.add(backup.clusterId());
            }
        });
        backups.stream().filter(backup -> shared.contains(backup.clusterId())).forEach(this::description);
    }

    private void describeLastUploads(List<Backup> inUploadOrder) {
        Map<Long, Integer> counts = new HashMap<>();
        for (int i = inUploadOrder.size() - 1; i >= 0; i--) {
            if (counts.merge(inUploadOrder.get(i).clusterId(), 1, Integer::sum) <= LAST_UPLOADS) {
                description(inUploadOrder.get(i));
            }
        }
    }

    private List<List<Backup>> runs(List<Backup> backups) {
        List<Backup> sorted = backups.stream()
                .sorted(Comparator.comparingLong(Backup::clusterId).thenComparing(Backup.NEWEST_FIRST.reversed()))
                .toList();
        List<List<Backup>> runs = new ArrayList<>();
        int start = 0;
        for (int i = 1; i <= sorted.size(); i++) {
            if (i == sorted.size() || !continues(sorted.get(i - 1), sorted.get(i))) {
                runs.add(sorted.subList(start, i));
                start = i;
            }
        }
        return runs;
    }

    /** A lower revision normally means that the cluster was created again. */
    private boolean continues(Backup earlier, Backup later) {
        if (earlier.clusterId() != later.clusterId()) {
            return false;
        }
        if (later.revision() >= earlier.revision()) {
            return true;
        }
        return !provenance(later).isNumbered()
                && LegacyBackups.isOutOfOrder(
                        earlier,
                        description(earlier).storedAt(),
                        later,
                        description(later).storedAt());
    }

    /** Returns the history number of each backup. An unnumbered backup joins the numbered one before it, or else the one after it. */
    private long[] numbers(List<Backup> run) {
        long[] numbers = new long[run.size()];
        bisect(run, 0, run.size() - 1, numbers);
        for (int i = 0; i < numbers.length; i++) {
            if (descriptions.containsKey(run.get(i))) {
                numbers[i] = provenance(run.get(i)).history();
            }
        }
        long current = Arrays.stream(numbers)
                .filter(number -> number != Provenance.UNNUMBERED)
                .findFirst()
                .orElse(Provenance.UNNUMBERED);
        for (int i = 0; i < numbers.length; i++) {
            current = numbers[i] == Provenance.UNNUMBERED ? current : numbers[i];
            numbers[i] = current;
        }
        return numbers;
    }

    private void bisect(List<Backup> run, int first, int last, long[] numbers) {
        numbers[first] = provenance(run.get(first)).history();
        numbers[last] = provenance(run.get(last)).history();
        if (numbers[first] == numbers[last]) {
            Arrays.fill(numbers, first, last, numbers[first]);
        } else if (last - first > 1) {
            int middle = (first + last) >>> 1;
            bisect(run, first, middle, numbers);
            bisect(run, middle, last, numbers);
        }
    }

    private History history(History.Id id, List<Backup> unsorted, Optional<RecordState> state) {
        List<Backup> sorted = unsorted.stream().sorted(History.DATA_ORDER).toList();
        // A suspect backup is always named like a backup without a quorum.
        List<Backup> suspects = sorted.stream()
                .filter(backup ->
                        !History.hadQuorum(backup) && provenance(backup).isSuspect())
                .toList();
        List<Backup> usable =
                sorted.stream().filter(backup -> !suspects.contains(backup)).toList();
        Optional<RestoreRecord> restore =
                state.filter(Parsed.class::isInstance).map(found -> ((Parsed) found).restore());
        String problem = state.filter(Unreadable.class::isInstance)
                .map(found -> ((Unreadable) found).problem())
                .orElse("");
        Provenance ofNewest = usable.isEmpty() ? Provenance.NONE : provenance(usable.get(usable.size() - 1));
        Provenance newest = Stream.concat(
                        restore.map(RestoreRecord::provenance).stream(),
                        Stream.concat(suspects.stream(), usable.stream())
                                .filter(descriptions::containsKey)
                                .map(this::provenance))
                .filter(Provenance::isNumbered)
                .reduce((older, newer) -> newer.completedBy(older))
                .orElseGet(() -> id.number() == Provenance.UNNUMBERED ? ofNewest : Provenance.ofNumber(id.number()));
        return new History(id.clusterId(), newest, usable, suspects, restore, problem);
    }

    private BackupStore.Description description(Backup backup) {
        BackupStore.Description known = descriptions.get(backup);
        if (known != null) {
            return known;
        }
        // Only retention deletes a backup between the listing and this request, and it never deletes the newest one.
        Optional<BackupStore.Description> found = store.describe(backup);
        found.ifPresent(description -> descriptions.put(backup, description));
        return found.orElse(BackupStore.Description.NONE);
    }
}
