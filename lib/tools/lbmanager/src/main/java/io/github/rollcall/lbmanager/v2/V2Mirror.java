package io.github.rollcall.lbmanager.v2;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Reads and writes the v3 side of an import: lbmanager's keys, and the importer's record of each key. */
@NullMarked
public final class V2Mirror {
    private static final String RECORDS = "/rollcall/import-v2";

    /**
     * etcd allows 128 operations on the way from a transaction to its innermost nested one. With 50 groups of 30 keys, and two
     * operations per key, one transaction holds 1,500 keys, which is more than a load balancer can have.
     */
    private static final int GROUPS = 50;

    private static final int KEYS_PER_GROUP = 30;

    /** The v3 keys and the records, by their names below the configuration's path. */
    public record Snapshot(Map<String, EtcdEntry> keys, Map<String, EtcdEntry> records) {
        /**
         * Joins this snapshot with the v2 keys, and returns the keys of each load balancer.
         *
         * @param malformed receives the name of each malformed v2 key, and the reason
         */
        public List<List<V2Plan.Key>> join(V2Client.Listing listing, BiConsumer<String, String> malformed) {
            Map<String, V2Key> v2 = new HashMap<>();
            listing.keys().orElseThrow().forEach(key -> v2.put(key.name(), key));
            Set<String> names = new TreeSet<>(v2.keySet());
            names.addAll(keys.keySet());
            names.addAll(records.keySet());
            Map<LoadBalancerId, List<V2Plan.Key>> balancers = new TreeMap<>();
            for (String name : names) {
                try {
                    BalancerKey parsed = MemberKey.parse(name).balancer();
                    balancers
                            .computeIfAbsent(LoadBalancerId.of(parsed), id -> new ArrayList<>())
                            .add(new V2Plan.Key(
                                    name,
                                    parsed.memberClass(),
                                    Optional.ofNullable(v2.get(name)),
                                    Optional.ofNullable(keys.get(name)),
                                    Optional.ofNullable(records.get(name)),
                                    new V2Plan.Surroundings(listing.index(), listing.directoriesOf(name))));
                } catch (IllegalArgumentException e) {
                    if (v2.containsKey(name)) {
                        malformed.accept(name, String.valueOf(e.getMessage()));
                    }
                }
            }
            return List.copyOf(balancers.values());
        }
    }

    private final EtcdConnection etcd;
    private final String keyPrefix;
    private final String recordPrefix;

    public V2Mirror(EtcdConnection etcd, String path) {
        this.etcd = etcd;
        this.keyPrefix = path + "/";
        this.recordPrefix = RECORDS + keyPrefix;
    }

    public Snapshot read() {
        return new Snapshot(read(keyPrefix), read(recordPrefix));
    }

    private Map<String, EtcdEntry> read(String prefix) {
        Map<String, EtcdEntry> entries = new HashMap<>();
        etcd.all(prefix).forEach(entry -> entries.put(entry.key().substring(prefix.length()), entry));
        return entries;
    }

    /**
     * Applies the steps of one load balancer in one transaction. A running lbmanager acts on each change, so it
     * must never see only a part of the keys.
     *
     * <p>A group of steps has no effect if another client has changed one of its keys since they were read. The caller must
     * therefore read and plan again until no step is left.
     */
    public void apply(List<V2Plan.Step> steps) {
        for (List<V2Plan.Step> part : split(steps, GROUPS * KEYS_PER_GROUP)) {
            EtcdTransaction transaction = etcd.transaction();
            split(part, KEYS_PER_GROUP).forEach(group -> transaction.then(transaction(group)));
            transaction.commit();
        }
    }

    private EtcdTransaction transaction(List<V2Plan.Step> steps) {
        EtcdTransaction transaction = etcd.transaction();
        for (V2Plan.Step step : steps) {
            V2Plan.Key key = step.key();
            String copy = keyPrefix + key.name();
            String record = recordPrefix + key.name();
            transaction.ifPutAt(copy, revision(key.v3())).ifPutAt(record, revision(key.record()));
            switch (step.action()) {
                case COPY ->
                    transaction.put(copy, key.v2().orElseThrow().value()).put(record, recordOf(key, 0));
                case SKIP -> (key.isCopy() ? transaction.delete(copy) : transaction).put(record, recordOf(key, 0));
                case NOTE -> transaction.put(record, recordOf(key, key.isCopy() ? revision(key.v3()) : 0));
                case KEEP ->
                    transaction.put(
                            record, V2Record.ofLostKey(revision(key.v3())).value());
                case DELETE -> transaction.delete(copy).delete(record);
                case FORGET -> transaction.delete(record);
            }
        }
        return transaction;
    }

    private static String recordOf(V2Plan.Key key, long copy) {
        return new V2Record(key.index(), key.v2().orElseThrow().directory().id(), copy).value();
    }

    private static long revision(Optional<EtcdEntry> entry) {
        return entry.map(EtcdEntry::modRevision).orElse(0L);
    }

    private static <T> List<List<T>> split(List<T> all, int size) {
        List<List<T>> parts = new ArrayList<>();
        for (int from = 0; from < all.size(); from += size) {
            parts.add(all.subList(from, Math.min(all.size(), from + size)));
        }
        return parts;
    }
}
