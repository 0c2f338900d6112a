package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Sorts the backups of a store into histories. Thread-safe.
 *
 * <p>Reading a provenance costs one request, and a store can have tens of thousands of backups. The backups of each cluster ID are
 * therefore split into runs in which the revision does not go down. If both ends of a run belong to one history, so does the whole
 * run. Otherwise the run is bisected. A wrong clock can place a new history inside a run of an old one, so the most recent uploads
 * are always read.
 */
@NullMarked
public final class HistoryReader {
    /** Members without a quorum take their final backups within this time of each other. */
    private static final Duration SIMULTANEOUS = Duration.ofMinutes(5);

    /** The order of uploads corrects the names of unnumbered backups up to this difference. A copied store has a random order. */
    private static final Duration LARGEST_SKEW = Duration.ofHours(1);

    /** How many of the last uploads of each cluster ID are read. The store's clock may count only seconds. */
    private static final int LAST_UPLOADS = 3;

    private static final int MOST_CACHED = 2000;

    private final HistoryStore store;
    private final Map<Backup, HistoryStore.Description> descriptions = new ConcurrentHashMap<>();
    private final Map<String, RestoreRecord> records = new ConcurrentHashMap<>();

    /** Identifies a numbered history. */
    private record Id(long clusterId, long number) {}

    public HistoryReader(BackupStore store) {
        this.store = HistoryStore.of(store);
    }

    public HistoryStore store() {
        return store;
    }

    /** Lists the store. */
    public synchronized Histories read() {
        if (descriptions.size() > MOST_CACHED) {
            descriptions.clear();
        }
        HistoryStore.Contents contents = store.contents();
        describeLastUploads(contents.backups());
        Map<Id, RestoreRecord> restores = restores(contents.records());
        Map<Id, List<Backup>> numbered = new HashMap<>();
        restores.keySet().forEach(id -> numbered.put(id, new ArrayList<>()));
        List<History> histories = new ArrayList<>();
        for (List<Backup> run : runs(contents.backups())) {
            long clusterId = run.get(0).clusterId();
            long[] numbers = numbers(run);
            if (numbers[0] == Provenance.UNNUMBERED) {
                // A cluster that this version restored can have been backed up by version 0.3.0 only.
                Optional<Id> restored = restores.keySet().stream()
                        .filter(id -> id.clusterId() == clusterId)
                        .max(Comparator.comparingLong(Id::number));
                if (restored.isEmpty()) {
                    histories.add(history(clusterId, run, Optional.empty()));
                    continue;
                }
                Arrays.fill(numbers, restored.get().number());
            }
            for (int i = 0; i < numbers.length; i++) {
                numbered.computeIfAbsent(new Id(clusterId, numbers[i]), id -> new ArrayList<>())
                        .add(run.get(i));
            }
        }
        numbered.forEach((id, backups) ->
                histories.add(history(id.clusterId(), backups, Optional.ofNullable(restores.get(id)))));
        return new Histories(histories, contents.others());
    }

    /** Returns the provenance of one backup. */
    public Provenance provenance(Backup backup) {
        return description(backup).provenance();
    }

    /** Stores the record of a restore. */
    public void write(RestoreRecord restore) {
        store.write(restore.name(), restore.toJson());
    }

    /** A damaged record hides which history is the newest, so it is never skipped. */
    private Map<Id, RestoreRecord> restores(List<String> names) {
        records.keySet().retainAll(names);
        for (String name : names) {
            if (!records.containsKey(name)) {
                store.read(name)
                        .ifPresent(text -> records.put(
                                name,
                                RestoreRecord.parse(text)
                                        .orElseThrow(() -> new RollcallException(
                                                ExitCode.CONFIG,
                                                store.url() + "/" + name
                                                        + " is not the record of a restore; delete it"))));
            }
        }
        Map<Id, RestoreRecord> byId = new HashMap<>();
        records.values()
                .forEach(restore -> byId.put(
                        new Id(restore.clusterId(), restore.provenance().history()), restore));
        return byId;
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

    /** A lower revision normally means that the cluster was created again. Unnumbered backups have two exceptions. */
    private boolean continues(Backup earlier, Backup later) {
        if (earlier.clusterId() != later.clusterId()) {
            return false;
        }
        if (later.revision() >= earlier.revision()) {
            return true;
        }
        if (provenance(later).isNumbered()) {
            return false;
        }
        Duration gap = Duration.between(earlier.time(), later.time());
        boolean wasBehind = !History.hadQuorum(later) && gap.compareTo(SIMULTANEOUS) <= 0;
        boolean wasUploadedFirst =
                description(later).storedAt().isBefore(description(earlier).storedAt());
        return wasBehind || (wasUploadedFirst && gap.compareTo(LARGEST_SKEW) <= 0);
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

    private History history(long clusterId, List<Backup> unsorted, Optional<RestoreRecord> restore) {
        List<Backup> sorted = unsorted.stream().sorted(History.DATA_ORDER).toList();
        // A suspect backup is always named like a backup without a quorum.
        List<Backup> suspects = sorted.stream()
                .filter(backup ->
                        !History.hadQuorum(backup) && provenance(backup).isSuspect())
                .toList();
        List<Backup> usable =
                sorted.stream().filter(backup -> !suspects.contains(backup)).toList();
        Provenance ofNewest = usable.isEmpty() ? Provenance.NONE : provenance(usable.get(usable.size() - 1));
        Provenance newest = Stream.concat(suspects.stream(), usable.stream())
                .filter(descriptions::containsKey)
                .map(this::provenance)
                .filter(Provenance::isNumbered)
                .reduce((older, newer) -> newer)
                .or(() -> restore.map(RestoreRecord::provenance))
                .orElse(ofNewest);
        boolean hasUnnumberedStart =
                !sorted.isEmpty() && !provenance(sorted.get(0)).isNumbered();
        return new History(clusterId, newest, usable, suspects, restore, hasUnnumberedStart);
    }

    private HistoryStore.Description description(Backup backup) {
        HistoryStore.Description known = descriptions.get(backup);
        if (known != null) {
            return known;
        }
        // Only retention deletes a backup between the listing and this request, and it never deletes the newest one.
        Optional<HistoryStore.Description> found = store.describe(backup);
        found.ifPresent(description -> descriptions.put(backup, description));
        return found.orElse(HistoryStore.Description.NONE);
    }
}
