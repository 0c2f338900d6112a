package io.github.rollcall.etcdcluster.node;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The value of {@code --restore}. Immutable. */
@NullMarked
public sealed interface RestoreChoice {
    /** The option is not given: an empty cluster is founded only if the store has no backups. */
    record Unspecified() implements RestoreChoice {}

    /** An empty cluster is founded without reading the store. */
    record Never() implements RestoreChoice {}

    /** The newest backup is restored. An empty cluster is founded if the store has no backups. */
    record Latest() implements RestoreChoice {}

    /** The backup with this key is restored. */
    record Named(String key) implements RestoreChoice {}

    /** Parses the option. An empty value, as from an unset variable in a unit, counts as not given. */
    static RestoreChoice of(@Nullable String value) {
        return switch (value == null ? "" : value) {
            case "" -> new Unspecified();
            case "never" -> new Never();
            case "latest" -> new Latest();
            default -> new Named(String.valueOf(value));
        };
    }

    /** Returns true if this choice needs {@code --backup-url}. */
    default boolean needsStore() {
        return this instanceof Latest || this instanceof Named;
    }
}
