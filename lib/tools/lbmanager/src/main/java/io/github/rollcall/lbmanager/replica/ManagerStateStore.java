package io.github.rollcall.lbmanager.replica;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.annotations.SerializedName;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.LeaderElection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.ManagerRecords;
import io.github.rollcall.lbmanager.reconcile.NewMembers;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What {@code lbmanager} has to know after a restart, and keeps in etcd beside its configuration:
 *
 * <pre>
 * /rollcall/lbmanager/lbManager/managed/elb/us-east-1/web   had a key once, and has not been emptied since; the value
 *                                                           names the members that lbmanager itself added, with
 *                                                           --policy owned only, and the new members:
 *                                                           {"owned":["i-1"],"new":{"i-1":1772452800000}}
 * /rollcall/lbmanager/lbManager/existing/elb/us-east-1/web  the members from before the first key: {"members":["i-1"]}
 * /rollcall/lbmanager/lbManager/retiring/elb/us-east-1/web  the members that wait for a successor, in the same form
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

    /**
     * The value of a key below {@code managed/}.
     *
     * @param newSince the Unix time of each new member's registration, in milliseconds. Format version 8 has no such field.
     * @param cordoned is absent if no member is cordoned
     */
    private record Managed(
            List<String> owned, @SerializedName("new") Map<String, Long> newSince, List<String> cordoned) {}

    private record Listed(List<String> members) {}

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

    /** Returns the records of the managed load balancers. A load balancer with a malformed record counts as not managed. */
    public Map<LoadBalancerId, ManagedRecord> managed() {
        Map<String, String> values = new HashMap<>();
        etcd.all(key(configPath, "")).forEach(entry -> values.put(entry.key(), entry.value()));
        Map<LoadBalancerId, ManagedRecord> all = new HashMap<>();
        String prefix = key(configPath, "managed/");
        values.forEach((key, value) -> {
            if (!key.startsWith(prefix)) {
                return;
            }
            String name = key.substring(prefix.length());
            try {
                Managed stored =
                        value.isEmpty() ? new Managed(List.of(), null, null) : GSON.fromJson(value, Managed.class);
                Set<Member> retiring = listed(values, "retiring/", name);
                all.put(
                        LoadBalancerId.of(BalancerKey.parse(name + "/multiple")),
                        new ManagedRecord(
                                members(name, stored.owned()),
                                listed(values, "existing/", name),
                                retiring,
                                newMembers(name, stored, retiring),
                                stored.cordoned() == null ? Set.of() : members(name, stored.cordoned())));
            } catch (IllegalArgumentException | JsonParseException | NullPointerException e) {
                Log.of("etcd").warn("ignoring unknown key", "key", key);
            }
        });
        return all;
    }

    /** In format version 8, all members with a key count as new while other members are retiring. */
    private NewMembers newMembers(String balancer, Managed stored, Set<Member> retiring) {
        if (stored.newSince() == null) {
            return retiring.isEmpty()
                    ? NewMembers.NONE
                    : NewMembers.NONE.with(
                            KeyIndex.membersIn(readKeys(balancer + "/")).members(), Instant.now());
        }
        return new NewMembers(stored.newSince().entrySet().stream()
                .collect(Collectors.toMap(
                        entry -> member(balancer, entry.getKey()), entry -> Instant.ofEpochMilli(entry.getValue()))));
    }

    private Set<Member> listed(Map<String, String> values, String folder, String balancer) {
        String value = values.get(key(configPath, folder + balancer));
        return value == null
                ? Set.of()
                : members(balancer, GSON.fromJson(value, Listed.class).members());
    }

    private static Set<Member> members(String balancer, List<String> names) {
        return names.stream().map(name -> member(balancer, name)).collect(Collectors.toSet());
    }

    private static Member member(String balancer, String name) {
        return MemberKey.parse(balancer + "/multiple/" + name).member();
    }

    private static List<String> names(Set<Member> members) {
        return members.stream().map(Member::toString).sorted().toList();
    }

    @Override
    public boolean isManaged(LoadBalancerId balancer) {
        return etcd.get(key("managed/", balancer)).isPresent();
    }

    @Override
    public void save(LoadBalancerId balancer, ManagedRecord record) {
        Map<String, Long> newSince = new TreeMap<>();
        record.newMembers().since().forEach((member, time) -> newSince.put(member.toString(), time.toEpochMilli()));
        List<String> cordoned = record.cordoned().isEmpty() ? null : names(record.cordoned());
        EtcdTransaction save = etcd.transaction()
                .put(key("managed/", balancer), GSON.toJson(new Managed(names(record.owned()), newSince, cordoned)));
        saveList(save, key("existing/", balancer), record.existing());
        saveList(save, key("retiring/", balancer), record.retiring());
        write(save);
    }

    private static void saveList(EtcdTransaction save, String key, Set<Member> members) {
        if (members.isEmpty()) {
            save.delete(key);
        } else {
            save.put(key, GSON.toJson(new Listed(names(members))));
        }
    }

    @Override
    public void removeManaged(LoadBalancerId balancer) {
        write(etcd.transaction()
                .delete(key("managed/", balancer))
                .delete(key("existing/", balancer))
                .delete(key("retiring/", balancer))
                .delete(key("dns-change/", balancer)));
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
        return etcd.all(configPath + "/" + prefix).stream()
                .collect(Collectors.toMap(
                        entry -> entry.key().substring(configPath.length() + 1), EtcdEntry::modRevision));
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
