package io.github.rollcall.lbmanager.v2;

import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.membership.MemberClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how the v3 keys of one load balancer must change to mirror its v2 keys. The decision is a pure function.
 *
 * <p>The importer keeps a record of each v2 key that it has handled. The record holds the key's v2 index, so a key that was deleted
 * from v3 is not copied again until it is set again in v2. The record and the copy are written in one transaction. A v3 key with
 * another revision than its record was therefore written by another client, and is never changed or deleted.
 */
@NullMarked
public final class V2Plan {
    /** What is done with one key. */
    public enum Action {
        /** Writes the v3 key and its record. */
        COPY,
        /** Writes the record, and deletes an earlier copy if there is one. */
        SKIP,
        /** Deletes the v3 key and its record. */
        DELETE,
        /** Deletes only the record. */
        FORGET
    }

    /** Whether the order between the v2 keys and the existing v3 keys is known. */
    public enum Order {
        /** The importer has just started, so a v2 key may be older than any v3 key. */
        UNKNOWN,
        /** The importer has been following, so a v2 key that it has not handled is the newest. */
        V2_IS_NEWER
    }

    /**
     * Everything that is known about one key.
     *
     * @param name the key below the configuration's path
     * @param record the importer's record, whose value is the v2 index
     */
    public record Key(
            String name,
            MemberClass memberClass,
            Optional<V2Key> v2,
            Optional<EtcdEntry> v3,
            Optional<EtcdEntry> record) {
        /** Returns true if the v3 key exists and nobody has written it since it was copied. */
        public boolean isCopy() {
            return v3.isPresent()
                    && record.isPresent()
                    && record.get().modRevision() == v3.get().modRevision();
        }

        boolean isForeign() {
            return v3.isPresent() && !isCopy();
        }

        /** Returns true if the key was set in v2 after its record was written. */
        boolean isNew() {
            return v2.isPresent() && !record.map(EtcdEntry::value).equals(Optional.of(String.valueOf(index())));
        }

        boolean isSingle() {
            return memberClass == MemberClass.SINGLE;
        }

        public long index() {
            return v2.map(V2Key::index).orElse(0L);
        }
    }

    /**
     * One change.
     *
     * @param reason why the key is skipped, or an empty string for the other actions
     */
    public record Step(Action action, Key key, String reason) {}

    private V2Plan() {}

    /** Returns the steps for one load balancer, sorted by key. They must be applied in one transaction. */
    public static List<Step> of(List<Key> keys, Order order) {
        Map<String, Step> steps = new TreeMap<>();
        List<Key> candidates = new ArrayList<>();
        for (Key key : keys) {
            if (key.v2().isEmpty() && key.record().isPresent()) {
                steps.put(key.name(), new Step(key.isCopy() ? Action.DELETE : Action.FORGET, key, ""));
            } else if (key.isNew() && !isHeartbeat(key)) {
                Optional<String> obstacle = obstacle(key, keys, order);
                obstacle.ifPresentOrElse(
                        why -> steps.put(key.name(), new Step(Action.SKIP, key, why)), () -> candidates.add(key));
            }
        }
        // As in v3, the key that was set last decides the class, and in class single it is the only one that counts.
        candidates.stream().max(Comparator.comparingLong(Key::index)).ifPresent(last -> {
            Predicate<Key> counts = key -> last.isSingle() ? key.equals(last) : !key.isSingle();
            candidates.forEach(key -> steps.put(
                    key.name(),
                    counts.test(key)
                            ? new Step(Action.COPY, key, "")
                            : new Step(Action.SKIP, key, "superseded by " + last.name())));
        });
        return List.copyOf(steps.values());
    }

    /** A host that sets a key with a TTL again only keeps it alive. In class single that must not undo a switch. */
    private static boolean isHeartbeat(Key key) {
        return key.record().isPresent()
                && key.v2().orElseThrow().expires()
                && (key.isSingle() || key.v3().isPresent());
    }

    /** Returns the reason why a new v2 key must not be written. */
    private static Optional<String> obstacle(Key key, List<Key> all, Order order) {
        if (key.isForeign()) {
            return Optional.of("it already exists in v3");
        }
        if (order == Order.V2_IS_NEWER) {
            return Optional.empty();
        }
        return all.stream()
                .filter(other -> (key.isSingle() || other.isSingle()) && other.isForeign())
                .findFirst()
                .map(other -> "it would replace the v3 key " + other.name());
    }
}
