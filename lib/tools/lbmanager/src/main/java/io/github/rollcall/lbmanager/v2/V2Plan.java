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
 * another revision than its record was therefore written by another client, and is never changed or deleted. A record that
 * changes without its copy names the copy's revision.
 *
 * <p>A copy is deleted only if its v2 key has vanished from a directory that is still the same. After the deletion of a directory or
 * the loss of the v2 store, a missing key says nothing about its host.
 */
@NullMarked
public final class V2Plan {
    /** What is done with one key. */
    public enum Action {
        /** Writes the v3 key and its record. */
        COPY,
        /** Writes the record, and deletes an earlier copy if there is one. */
        SKIP,
        /** Notes the key's present directory in the record. */
        NOTE,
        /** Notes in the record that the key has vanished with its directory. The copy stays. */
        KEEP,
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
     * The v2 store around one key.
     *
     * @param index the store's index
     * @param directories the existing directories on the key's path, from the outermost to the innermost
     */
    public record Surroundings(long index, List<V2Directory> directories) {}

    /**
     * Everything that is known about one key.
     *
     * @param name the key below the configuration's path
     * @param record the importer's record
     */
    public record Key(
            String name,
            MemberClass memberClass,
            Optional<V2Key> v2,
            Optional<EtcdEntry> v3,
            Optional<EtcdEntry> record,
            Surroundings surroundings) {
        /** Returns true if the v3 key exists and nobody has written it since it was copied. */
        public boolean isCopy() {
            return v3.isPresent()
                    && record.isPresent()
                    && (record.get().modRevision() == v3.get().modRevision()
                            || recorded().copy() == v3.get().modRevision());
        }

        private V2Record recorded() {
            return V2Record.parse(record.map(EtcdEntry::value).orElse(""));
        }

        /** Returns true if the key has left a directory that still exists. A deletion always raises the store's index. */
        boolean wasDeletedAlone() {
            return hasSameDirectory() && surroundings.index() > recorded().index();
        }

        /** Without a recorded directory, the key's own directory must be as old as the record. */
        private boolean hasSameDirectory() {
            V2Record recorded = recorded();
            List<V2Directory> directories = surroundings.directories();
            return recorded.directory().isEmpty()
                    ? directories.size() == name.split("/", -1).length
                            && directories.getLast().index() <= recorded.index()
                    : directories.stream().anyMatch(directory -> directory.id().equals(recorded.directory()));
        }

        /** Returns true if the v2 key is in another directory than the record knows. A directory with a TTL must be recorded. */
        boolean hasMoved() {
            return v2.filter(key -> recorded().directory().isEmpty()
                            ? !hasSameDirectory()
                                    || key.directory().depth()
                                            < surroundings.directories().size() - 1
                            : !key.directory().id().equals(recorded().directory()))
                    .isPresent();
        }

        boolean isForeign() {
            return v3.isPresent() && !isCopy();
        }

        /** Returns true if the key was set in v2 after its record was written. */
        boolean isNew() {
            return v2.isPresent() && recorded().index() != index();
        }

        boolean isSingle() {
            return memberClass.isExclusive();
        }

        public long index() {
            return v2.map(V2Key::index).orElse(0L);
        }
    }

    /**
     * One change.
     *
     * @param reason why the key is skipped or kept, or an empty string for the other actions
     */
    public record Step(Action action, Key key, String reason) {
        /** Returns true if the user is told about the step. */
        public boolean isReported() {
            return switch (action) {
                case COPY, SKIP, KEEP, DELETE -> true;
                case NOTE, FORGET -> false;
            };
        }
    }

    private V2Plan() {}

    /** Returns the steps for one load balancer, sorted by key. They must be applied in one transaction. */
    public static List<Step> of(List<Key> keys, Order order) {
        Map<String, Step> steps = new TreeMap<>();
        List<Key> candidates = new ArrayList<>();
        for (Key key : keys) {
            if (key.v2().isEmpty() && key.record().isPresent()) {
                afterDeletion(key).ifPresent(step -> steps.put(key.name(), step));
            } else if (key.isNew() && !isHeartbeat(key)) {
                Optional<String> obstacle = obstacle(key, keys, order);
                obstacle.ifPresentOrElse(
                        why -> steps.put(key.name(), new Step(Action.SKIP, key, why)), () -> candidates.add(key));
            } else if (key.hasMoved()) {
                steps.put(key.name(), new Step(Action.NOTE, key, ""));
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

    private static Optional<Step> afterDeletion(Key key) {
        if (!key.isCopy()) {
            return Optional.of(new Step(Action.FORGET, key, ""));
        }
        if (key.wasDeletedAlone()) {
            return Optional.of(new Step(Action.DELETE, key, ""));
        }
        return key.recorded().isOfLostKey()
                ? Optional.empty()
                : Optional.of(new Step(Action.KEEP, key, "its directory was deleted or replaced in v2"));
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
