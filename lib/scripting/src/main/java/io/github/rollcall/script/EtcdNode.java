package io.github.rollcall.script;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A member of the etcd cluster.
 *
 * @param id the member's ID in hexadecimal, as etcdctl prints it
 * @param name the member's name, which is empty until the member has started
 * @param address the host of the member's first client URL; empty until the member has started
 * @param isLearner true if the member does not vote yet
 */
@NullMarked
public record EtcdNode(String id, String name, Optional<String> address, boolean isLearner) {
    @Override
    public String toString() {
        return id + " " + address.map(host -> name + " " + host).orElse("not started")
                + (isLearner ? " (learner)" : "");
    }
}
