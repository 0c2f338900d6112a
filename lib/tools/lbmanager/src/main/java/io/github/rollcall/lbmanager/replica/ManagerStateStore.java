package io.github.rollcall.lbmanager.replica;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.LeaderElection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.reconcile.ManagerRecords;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * What {@code lbmanager} has to know after a restart, and keeps in etcd beside its configuration:
 *
 * <pre>
 * /rollcall/lbmanager/lbManager/managed/elb/us-east-1/web   had a key once, and has not been emptied since; the value
 *                                                           names the members that lbmanager itself added, with
 *                                                           --policy owned only: {"owned":["i-1"]}
 * /rollcall/lbmanager/lbManager/dns-change/route53/...      the ID of the last Route 53 change that added an address
 * /rollcall/lbmanager/lbManager/dns-removal/route53/...     the ID of the last Route 53 change that removed an address
 * /rollcall/lbmanager/lbManager/cluster                     the id of the etcd cluster that removals are made for
 * /rollcall/lbmanager/lbManager/leader                      see {@link LeaderElection}
 * </pre>
 *
 * <p>It is not below the configuration's path, so that deleting that does not make it forget what is to be emptied.
 * Every method blocks, and throws as {@link EtcdConnection}. Thread-safe.
 */
public final class ManagerStateStore implements ManagerRecords, EtcdRestoreGuard.ClusterRecord {
    private static final Gson GSON = new Gson();
    private static final Duration REMOVAL_RECORD_TTL = Duration.ofMinutes(15);

    private record Managed(List<String> owned) {}

    private final EtcdConnection etcd;
    private final String configPath;
    private final UnaryOperator<EtcdTransaction> fence;

    /**
     * Creates a store.
     *
     * @param fence adds the condition under which a transaction may write
     */
    public ManagerStateStore(EtcdConnection etcd, String configPath, UnaryOperator<EtcdTransaction> fence) {
        this.etcd = etcd;
        this.configPath = configPath;
        this.fence = fence;
    }

    /** Where something is kept. @param what such as {@code leader} */
    public static String key(String configPath, String what) {
        return "/rollcall/lbmanager" + configPath + "/" + what;
    }

    /** The load balancers that are managed, each with those of its members that lbmanager itself added. */
    public Map<LoadBalancerId, Set<Member>> managed() {
        Map<LoadBalancerId, Set<Member>> all = new HashMap<>();
        String prefix = key(configPath, "managed/");
        etcd.all(prefix).forEach(entry -> {
            try {
                String balancer = entry.key().substring(prefix.length()) + "/multiple";
                List<String> owned = entry.value().isEmpty()
                        ? List.of()
                        : GSON.fromJson(entry.value(), Managed.class).owned();
                Set<Member> members = new HashSet<>();
                owned.forEach(
                        id -> members.add(MemberKey.parse(balancer + "/" + id).member()));
                all.put(LoadBalancerId.of(BalancerKey.parse(balancer)), members);
            } catch (IllegalArgumentException | JsonParseException | NullPointerException e) {
                Log.of("etcd").warn("ignoring unknown key", "key", entry.key());
            }
        });
        return all;
    }

    @Override
    public boolean isManaged(LoadBalancerId balancer) {
        return etcd.get(key("managed/", balancer)).isPresent();
    }

    /** It is managed from now on, and these are the members that lbmanager itself has added, or is about to. */
    @Override
    public void saveOwned(LoadBalancerId balancer, Set<Member> members) {
        List<String> owned = members.stream().map(Member::toString).sorted().toList();
        write(etcd.transaction().put(key("managed/", balancer), GSON.toJson(new Managed(owned))));
    }

    @Override
    public void removeManaged(LoadBalancerId balancer) {
        write(etcd.transaction().delete(key("managed/", balancer)).delete(key("dns-change/", balancer)));
    }

    @Override
    public Optional<String> lastDnsAddition(LoadBalancerId name) {
        return DnsChangeLog.in(etcd, configPath).last(DnsChangeLog.Kind.ADDITION, name.toString());
    }

    @Override
    public void saveDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name, String changeId) {
        // The record of a removal must outlive the release of the name, so a lease deletes it.
        long lease = kind == DnsChangeLog.Kind.REMOVAL
                ? Lease.grant(etcd, REMOVAL_RECORD_TTL).id()
                : 0;
        write(etcd.transaction().put(kind.key(configPath, name.toString()), changeId, lease));
    }

    @Override
    public void removeDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name) {
        write(etcd.transaction().delete(kind.key(configPath, name.toString())));
    }

    @Override
    public String cluster() {
        return etcd.get(key(configPath, "cluster")).map(EtcdEntry::value).orElse("");
    }

    @Override
    public void setCluster(String id) {
        write(etcd.transaction().put(key(configPath, "cluster"), id));
    }

    @Override
    public Map<String, Long> readKeys(String prefix) {
        Map<String, Long> revisions = new HashMap<>();
        etcd.all(configPath + "/" + prefix)
                .forEach(entry -> revisions.put(entry.key().substring(configPath.length() + 1), entry.modRevision()));
        return revisions;
    }

    /** Deletes keys that were not put again since. */
    @Override
    public void deleteUnchanged(Collection<DesiredMembers.Key> keys) {
        for (DesiredMembers.Key stale : keys) {
            String key = configPath + "/" + stale.text();
            EtcdTransaction unchanged =
                    etcd.transaction().ifPutAt(key, stale.revision()).delete(key);
            write(etcd.transaction().then(unchanged));
        }
    }

    private void write(EtcdTransaction txn) {
        if (!fence.apply(txn).commit().succeeded()) {
            throw new RollcallException(ExitCode.TEMPORARY, "lost leadership");
        }
    }

    private String key(String folder, LoadBalancerId balancer) {
        return key(configPath, folder + balancer);
    }
}
