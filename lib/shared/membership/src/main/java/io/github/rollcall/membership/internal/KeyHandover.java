package io.github.rollcall.membership.internal;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.File;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A planned restart in which the previous process has left its keys in etcd. The shipped units report it with a file. This process
 * normally takes the keys over by writing them. If a notice prevents that, it must withdraw them and linger instead.
 */
@NullMarked
public final class KeyHandover {
    private static final String FILE_VARIABLE = "ROLLCALL_HANDOVER_FILE";

    private final EtcdConnection etcd;

    private KeyHandover(EtcdConnection etcd) {
        this.etcd = etcd;
    }

    /** Returns true in the shipped units, which name the file whether it exists or not. */
    static boolean isInShippedUnit(Map<String, String> environment) {
        return environment.containsKey(FILE_VARIABLE);
    }

    /** Returns the handover to this process. Call this before the process is ready, because the unit then deletes the file. */
    public static Optional<KeyHandover> find(Map<String, String> environment, EtcdConnection etcd) {
        return Optional.ofNullable(environment.get(FILE_VARIABLE))
                .filter(path -> new File(path).isFile())
                .map(path -> new KeyHandover(etcd));
    }

    /** Revokes the leases of these keys, which this process has not written. A failure is only logged. */
    public void withdraw(Collection<String> keys) {
        try {
            for (String key : keys) {
                etcd.get(key).filter(entry -> entry.lease() != 0).ifPresent(entry -> Lease.revoke(etcd, entry.lease()));
            }
        } catch (RollcallException e) {
            Log.of("etcd")
                    .warn("cannot delete the keys of the previous process, so they expire with their leases: "
                            + e.getMessage());
        }
    }
}
