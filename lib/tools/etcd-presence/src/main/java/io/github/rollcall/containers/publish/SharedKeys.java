package io.github.rollcall.containers.publish;

import io.github.rollcall.etcd.LeasedKeys;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The announced keys that have no port. Such a key names the whole host, so it has its own lease and stays as long as any container
 * asks for it. This class is not thread-safe.
 */
@NullMarked
final class SharedKeys {
    private final Function<String, LeasedKeys> newLease;
    private final Map<String, LeasedKeys> leases = new TreeMap<>();

    SharedKeys(Function<String, LeasedKeys> newLease) {
        this.newLease = newLease;
    }

    /** Sets the keys and values that should exist. */
    void update(Map<String, String> desired) {
        desired.forEach((key, value) -> leases.computeIfAbsent(key, newLease).setDesired(Map.of(key, value)));
        leases.forEach((key, lease) -> {
            if (!desired.containsKey(key)) {
                lease.setDesired(Map.of());
            }
        });
        leases.entrySet()
                .removeIf(entry ->
                        !desired.containsKey(entry.getKey()) && entry.getValue().isInSync());
    }

    /** Returns a snapshot of the leases by key. */
    Map<String, LeasedKeys> leases() {
        return new TreeMap<>(leases);
    }
}
