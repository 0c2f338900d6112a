package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Holds lbmanager's keys and records in place of etcd. {@code ManagerStateStoreTest} tests the real store. */
final class MemoryRecords implements ManagerRecords {
    /** The revision of each key. The keys are relative to the configuration path. */
    final Map<String, Long> keys = new TreeMap<>();

    /** The IDs of the last changes. The tests have only one domain name. */
    final Map<DnsChangeLog.Kind, String> dnsChanges = new EnumMap<>(DnsChangeLog.Kind.class);

    /** The number of following writes that are applied but time out. */
    int lostResponses;

    /** Whether a read of keys fails. */
    boolean isUnreachable;

    private final Map<LoadBalancerId, ManagedRecord> managed = new HashMap<>();
    private long revision;

    /** Writes a key, and returns its revision. */
    long put(String key) {
        keys.put(key, ++revision);
        return revision;
    }

    Map<LoadBalancerId, ManagedRecord> managed() {
        return Map.copyOf(managed);
    }

    @Override
    public boolean isManaged(LoadBalancerId balancer) {
        return managed.containsKey(balancer);
    }

    @Override
    public void save(LoadBalancerId balancer, ManagedRecord record) {
        managed.put(balancer, record);
        respond();
    }

    @Override
    public void removeManaged(LoadBalancerId balancer) {
        managed.remove(balancer);
        respond();
    }

    @Override
    public Map<String, Long> readKeys(String prefix) {
        if (isUnreachable) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "etcd is unreachable");
        }
        Map<String, Long> found = new TreeMap<>(keys);
        found.keySet().removeIf(key -> !key.startsWith(prefix));
        return found;
    }

    @Override
    public void deleteUnchanged(Collection<DesiredMembers.Key> stale) {
        stale.forEach(key -> keys.remove(key.text(), key.revision()));
    }

    @Override
    public Optional<String> lastDnsAddition(LoadBalancerId name) {
        return Optional.ofNullable(dnsChanges.get(DnsChangeLog.Kind.ADDITION));
    }

    @Override
    public void saveDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name, String changeId) {
        dnsChanges.put(kind, changeId);
        respond();
    }

    @Override
    public void removeDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name) {
        dnsChanges.remove(kind);
        respond();
    }

    private void respond() {
        if (lostResponses > 0) {
            lostResponses--;
            throw new RollcallException(ExitCode.TEMPORARY, "etcd timed out");
        }
    }
}
