package io.github.rollcall.etcd.internal;

import io.github.rollcall.etcd.KeyRevisions;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The unmodifiable map that a watcher gives to its listener. A listener that stores the keys can share their names with it. */
@NullMarked
public final class ReportedKeys extends AbstractMap<String, Long> {
    private final KeyRevisions keys;

    public ReportedKeys(KeyRevisions keys) {
        this.keys = keys;
    }

    /** Visits the keys of any map. If the map is from a watcher, the visitor receives the strings that the watcher stores. */
    public static void visitAll(Map<String, Long> revisions, KeyRevisions.Visitor visitor) {
        if (revisions instanceof ReportedKeys reported) {
            reported.keys.visitAll(visitor);
            return;
        }
        revisions.forEach((key, revision) -> {
            int nameStart = key.lastIndexOf('/') + 1;
            visitor.visit(key.substring(0, nameStart), key.substring(nameStart), revision);
        });
    }

    /** Returns true if a watcher has reported the key with a lease. etcd does not report the lease of a deleted key. */
    public static boolean hasLease(Map<String, Long> revisions, String folder, String name) {
        return revisions instanceof ReportedKeys reported && reported.keys.hasLease(folder, name);
    }

    @Override
    public boolean containsKey(Object key) {
        return keys.containsKey(key);
    }

    @Override
    public @Nullable Long get(Object key) {
        return keys.get(key);
    }

    @Override
    public Set<Entry<String, Long>> entrySet() {
        return Collections.unmodifiableSet(keys.entrySet());
    }
}
