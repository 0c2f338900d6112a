package io.github.rollcall.lbmanager;

import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.internal.keys.KeyIndex;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The members that the keys in etcd ask for, in all load balancers. It is thread-safe. */
@NullMarked
public final class DesiredState {
    private final KeyIndex keys;

    /**
     * Creates a state without keys.
     *
     * @param configPath the path of the keys without a final slash, such as {@code /lbManager}
     */
    public DesiredState(String configPath) {
        keys = new KeyIndex(configPath);
    }

    /**
     * Applies changes in the form that {@link PrefixWatcher} reports. A malformed key is logged and ignored.
     *
     * @return the load balancers whose keys have changed
     */
    public synchronized Set<LoadBalancerId> apply(Map<String, Long> revisions) {
        return keys.apply(revisions);
    }

    /** Returns the desired members of a load balancer. There are none if it has no keys. */
    public synchronized DesiredMembers members(LoadBalancerId balancer) {
        return keys.members(balancer);
    }

    /** Returns the load balancers that have keys. */
    public synchronized Set<LoadBalancerId> balancers() {
        return keys.balancers();
    }
}
