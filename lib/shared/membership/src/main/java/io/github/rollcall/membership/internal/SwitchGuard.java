package io.github.rollcall.membership.internal;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberClass;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.RollcallException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a key would start a switch-over if it were written now. lbmanager follows the newest key, so a writer must
 * ask this before it repeats a write.
 */
@NullMarked
public final class SwitchGuard {
    private SwitchGuard() {}

    /**
     * Returns the key that has the traffic, if writing this key would displace it. It returns nothing if etcd denies the read.
     *
     * @param heldSince the revision up to which a key has not taken over, if only this key's lease was lost, and otherwise 0. Such
     *     a key can be one that the restore of a backup has brought back, and whose member no longer exists.
     * @throws RollcallException if etcd cannot be read
     */
    public static Optional<MemberKey> displacedBy(EtcdConnection etcd, ConfigPath path, MemberKey own, long heldSince) {
        try {
            Optional<EtcdEntry> single = newest(path, etcd.all(folder(path, own, MemberClass.SINGLE)));
            if (single.isEmpty() && !isSingle(own)) {
                return Optional.empty();
            }
            Optional<EtcdEntry> multiple = newest(path, etcd.all(folder(path, own, MemberClass.MULTIPLE)));
            return newest(
                            path,
                            List.of(single, multiple).stream()
                                    .flatMap(Optional::stream)
                                    .toList())
                    .filter(entry -> entry.modRevision() > heldSince)
                    .flatMap(entry -> parse(path, entry))
                    .filter(winner -> !winner.equals(own) && (isSingle(own) || isSingle(winner)));
        } catch (RollcallException e) {
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the prefix of the keys of one class in a key's load balancer. */
    static String folder(ConfigPath path, MemberKey key, MemberClass memberClass) {
        BalancerKey balancer = key.balancer();
        return path.key(new BalancerKey(balancer.type(), balancer.region(), balancer.name(), memberClass) + "/");
    }

    private static Optional<EtcdEntry> newest(ConfigPath path, List<EtcdEntry> entries) {
        return entries.stream()
                .filter(entry -> parse(path, entry).isPresent())
                .max(Comparator.comparingLong(EtcdEntry::modRevision).thenComparing(EtcdEntry::key));
    }

    /** lbmanager ignores a malformed key. */
    private static Optional<MemberKey> parse(ConfigPath path, EtcdEntry entry) {
        try {
            return Optional.of(MemberKey.parse(path.relative(entry.key())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static boolean isSingle(MemberKey key) {
        return key.balancer().memberClass().isExclusive();
    }
}
