package io.github.rollcall.lbmanager.campaign;

import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The content of etcd in a campaign: the keys, their history, lbmanager's records and the leader's lease. */
final class SimulatedEtcd {
    static final String PATH = "/lbManager";

    /** A change of a key. The revision of a deletion is {@link PrefixWatcher#DELETED}. */
    record Event(String key, long revision) {}

    /** An existing key. */
    record Entry(long revision, Duration createdAt) {}

    /** The keys are relative to {@link #PATH}. */
    final NavigableMap<String, Entry> keys = new TreeMap<>();

    final List<Event> history = new ArrayList<>();
    final Map<LoadBalancerId, ManagedRecord> managed = new TreeMap<>();

    /** Whether the keys are written by announcers, under a lease. */
    boolean hasLeases = true;

    /** Whether etcd was restored, and nobody has accepted that yet. */
    boolean isRestored;

    private final Simulation time;
    private Replica leader;
    private Duration leaseEnd = Duration.ZERO;

    SimulatedEtcd(Simulation time) {
        this.time = time;
    }

    void put(String key) {
        long revision = history.size() + 1L;
        keys.put(key, new Entry(revision, keys.containsKey(key) ? keys.get(key).createdAt() : time.elapsed()));
        history.add(new Event(key, revision));
    }

    void delete(String key) {
        if (keys.remove(key) != null) {
            history.add(new Event(key, PrefixWatcher.DELETED));
        }
    }

    /** Nothing can read or watch between these changes. The written keys share the revision of the first one. */
    void transaction(List<String> written, List<String> deleted) {
        long revision = history.size() + 1L;
        for (String key : written) {
            keys.put(key, new Entry(revision, time.elapsed()));
            history.add(new Event(key, revision));
        }
        deleted.forEach(this::delete);
    }

    Map<String, Entry> below(String prefix) {
        return keys.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    /** Returns the keys and their revisions as they were after the first events of the history. */
    Map<String, Long> below(String prefix, int events) {
        Map<String, Long> then = new TreeMap<>();
        history.subList(0, events).forEach(event -> then.put(event.key(), event.revision()));
        then.entrySet().removeIf(key -> !key.getKey().startsWith(prefix) || key.getValue() == PrefixWatcher.DELETED);
        return then;
    }

    Optional<Replica> leader() {
        return Optional.ofNullable(leader).filter(any -> time.elapsed().compareTo(leaseEnd) < 0);
    }

    void lease(Replica holder, Duration ttl) {
        leader = holder;
        leaseEnd = time.elapsed().plus(ttl);
    }
}
