package io.github.rollcall.lbmanager.check;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What etcd holds for one configuration path.
 *
 * @param managed the load balancers that have a record
 * @param reset the reason why removals wait for {@code --accept-reset}
 */
@NullMarked
public record StoredState(KeyIndex keys, Map<LoadBalancerId, ManagedRecord> managed, Optional<String> reset) {
    /** Returns the load balancers that lbmanager would work on, in order. */
    List<LoadBalancerId> balancers() {
        return Stream.concat(keys.balancers().stream(), managed.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
