package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.tool.RollcallException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The records that lbmanager keeps in etcd. Every method blocks, and throws a {@link RollcallException} if it fails. */
@NullMarked
public interface ManagerRecords {
    /** Returns true if there is a record of the load balancer. */
    boolean isManaged(LoadBalancerId balancer);

    /** Records that the load balancer is managed, and replaces its record in one transaction. */
    void save(LoadBalancerId balancer, ManagedRecord record);

    /** Deletes the record of a load balancer. */
    void removeManaged(LoadBalancerId balancer);

    /** Reads the revisions of the keys that begin with a prefix. The prefix and the keys are relative to the configuration path. */
    Map<String, Long> readKeys(String prefix);

    /** Deletes those of the keys that have not been written again. */
    void deleteUnchanged(Collection<DesiredMembers.Key> keys);

    /** Returns the ID of the last Route 53 change that added an address to a name. */
    Optional<String> lastDnsAddition(LoadBalancerId name);

    /** Records the ID of a Route 53 change for {@link DnsChangeLog}. */
    void saveDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name, String changeId);

    /** Deletes the ID of the last Route 53 change of a kind. */
    void removeDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name);
}
