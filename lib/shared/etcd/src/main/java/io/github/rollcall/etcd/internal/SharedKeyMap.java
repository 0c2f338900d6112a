package io.github.rollcall.etcd.internal;

import java.util.AbstractMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A map of keys that can share their strings with another map. The method is protected, so that scripts cannot call it. */
@NullMarked
public abstract class SharedKeyMap extends AbstractMap<String, Long> {
    /** Creates an empty map. */
    protected SharedKeyMap() {}

    /**
     * Adds a key that is divided after its last slash. The map keeps these strings.
     *
     * @return the previous revision, or null if the key is new
     * @throws IllegalArgumentException if the key is divided elsewhere
     */
    protected abstract @Nullable Long put(String folder, String name, long revision);
}
