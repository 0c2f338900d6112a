package io.github.rollcall.lbmanager.replica;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.Log;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Reports the load balancers that a reset of etcd has left without keys. If etcd has lost their records too, no plan or guard
 * mentions their members. Each is logged once, and stays on the status page until it has a key again. It is thread-safe.
 */
@NullMarked
public final class KeysLostInReset {
    private static final String PROBLEM = "has no keys since etcd was replaced or restored";

    private final KeyIndex keys;
    private final Set<LoadBalancerId> knownBeforeReset = new TreeSet<>();
    private final Set<LoadBalancerId> withoutKeys = new TreeSet<>();

    public KeysLostInReset(KeyIndex keys) {
        this.keys = keys;
    }

    /** Remembers the load balancers that are in use. This must precede the changes of keys that result from the reset. */
    public synchronized void etcdReset(List<LoadBalancerSnapshot> states) {
        states.stream()
                .filter(state -> state.isManaged() || keys.hasKeys(state.id()))
                .forEach(state -> knownBeforeReset.add(state.id()));
    }

    /** Compares the remembered load balancers with the current keys. */
    public synchronized void keysChanged() {
        withoutKeys.removeIf(keys::hasKeys);
        for (LoadBalancerId id : knownBeforeReset) {
            if (!keys.hasKeys(id) && withoutKeys.add(id)) {
                Log.of(id.toString()).warn(PROBLEM + "; " + ManagerRemedies.NO_KEYS);
            }
        }
        knownBeforeReset.clear();
    }

    public synchronized List<Status.Notice> notices() {
        return withoutKeys.stream()
                .map(id -> new Status.Notice(Status.Level.WARNING, id + " " + PROBLEM, ManagerRemedies.NO_KEYS))
                .toList();
    }
}
