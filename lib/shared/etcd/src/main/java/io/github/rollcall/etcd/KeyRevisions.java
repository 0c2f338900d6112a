package io.github.rollcall.etcd;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A compact map from etcd keys to revisions. Keys that differ only after their last slash share one copy of the rest, so a key
 * takes less than half the memory that it takes in a {@link TreeMap}. Iterators do not support removal. It is not thread-safe.
 */
@NullMarked
public final class KeyRevisions extends AbstractMap<String, Long> {
    private final Map<String, Folder> folders = new TreeMap<>();
    private int size;

    /** Receives a key in two parts, which are the strings that the map itself holds. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Receives one key.
         *
         * @param folder the key up to and including its last slash
         * @param name the rest of the key
         */
        void visit(String folder, String name, long revision);
    }

    /** Creates an empty map. */
    public KeyRevisions() {}

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable Long get(Object key) {
        if (!(key instanceof String text)) {
            return null;
        }
        Folder folder = folders.get(folderOf(text));
        return folder == null ? null : folder.get(nameOf(text));
    }

    @Override
    public @Nullable Long put(String key, Long revision) {
        return put(folderOf(key), nameOf(key), revision);
    }

    /**
     * Adds a key that is divided after its last slash. The map keeps these strings.
     *
     * @return the previous revision, or null if the key is new
     * @throws IllegalArgumentException if the key is divided elsewhere
     */
    public @Nullable Long put(String folder, String name, long revision) {
        if (name.contains("/") || !(folder.isEmpty() || folder.endsWith("/"))) {
            throw new IllegalArgumentException("the key " + folder + name + " is not divided after its last slash");
        }
        Long previous = folders.computeIfAbsent(folder, path -> new Folder()).put(name, revision);
        if (previous == null) {
            size++;
        }
        return previous;
    }

    @Override
    public @Nullable Long remove(Object key) {
        if (!(key instanceof String text)) {
            return null;
        }
        String path = folderOf(text);
        Folder folder = folders.get(path);
        if (folder == null) {
            return null;
        }
        Long previous = folder.remove(nameOf(text));
        if (previous != null) {
            size--;
        }
        if (folder.count == 0) {
            folders.remove(path);
        }
        return previous;
    }

    /** Notes that a key of this map is attached to a lease. The note ends when the key is put again. */
    public void noteLease(String folder, String name) {
        Folder found = Objects.requireNonNull(folders.get(folder));
        int index = found.indexOf(name);
        found.revisions[index] = -found.revisionAt(index);
    }

    /** Returns true if {@link #noteLease} was called for the key. */
    public boolean hasLease(String folder, String name) {
        Folder found = folders.get(folder);
        int index = found == null ? -1 : found.indexOf(name);
        return found != null && index >= 0 && found.revisions[index] < 0;
    }

    /** Returns this map's own string for the name of a key, or the argument if the map does not have the key. */
    String sharedName(String folder, String name) {
        Folder found = folders.get(folder);
        int index = found == null ? -1 : found.indexOf(name);
        return found == null || index < 0 ? name : found.names[index];
    }

    /** Visits all keys without copying them. */
    public void visitAll(Visitor visitor) {
        folders.forEach((path, folder) -> {
            for (int i = 0; i < folder.count; i++) {
                visitor.visit(path, folder.names[i], folder.revisionAt(i));
            }
        });
    }

    @Override
    public void clear() {
        folders.clear();
        size = 0;
    }

    @Override
    public Set<Entry<String, Long>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<String, Long>> iterator() {
                return Iterators.concat(Iterables.transform(
                                folders.entrySet(), folder -> folder.getValue().entries(folder.getKey()))
                        .iterator());
            }
        };
    }

    static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    static String nameOf(String key) {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    /** Holds the last segments of the keys in one folder, in sorted order, and their revisions. */
    private static final class Folder {
        private String[] names = new String[1];
        /** The revision of a key with a lease is negated, so that the lease takes no memory. */
        private long[] revisions = new long[1];

        private int count;

        long revisionAt(int index) {
            return Math.abs(revisions[index]);
        }

        int indexOf(String name) {
            return Arrays.binarySearch(names, 0, count, name);
        }

        @Nullable
        Long get(String name) {
            int index = indexOf(name);
            return index < 0 ? null : Long.valueOf(revisionAt(index));
        }

        @Nullable
        Long put(String name, long revision) {
            int index = indexOf(name);
            if (index >= 0) {
                long previous = revisionAt(index);
                revisions[index] = revision;
                return previous;
            }
            if (count == names.length) {
                names = Arrays.copyOf(names, count + count / 2 + 1);
                revisions = Arrays.copyOf(revisions, names.length);
            }
            int place = -index - 1;
            System.arraycopy(names, place, names, place + 1, count - place);
            System.arraycopy(revisions, place, revisions, place + 1, count - place);
            names[place] = name;
            revisions[place] = revision;
            count++;
            return null;
        }

        @Nullable
        Long remove(String name) {
            int index = indexOf(name);
            if (index < 0) {
                return null;
            }
            long previous = revisionAt(index);
            count--;
            System.arraycopy(names, index + 1, names, index, count - index);
            System.arraycopy(revisions, index + 1, revisions, index, count - index);
            names[count] = "";
            return previous;
        }

        Iterator<Entry<String, Long>> entries(String path) {
            return IntStream.range(0, count)
                    .mapToObj(index -> Map.entry(path.concat(names[index]), revisionAt(index)))
                    .iterator();
        }
    }
}
