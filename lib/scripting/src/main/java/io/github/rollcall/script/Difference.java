package io.github.rollcall.script;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A load balancer whose members differ from lbmanager's keys, or that could not be read.
 *
 * @param balancer the load balancer as it is written in keys, such as {@code alb/us-east-1/api}
 * @param onlyInEtcd the members that have a key and are not registered
 * @param onlyInAws the members that are registered and have no key
 * @param problem why the load balancer could not be read; both lists are then empty
 */
@NullMarked
public record Difference(String balancer, List<String> onlyInEtcd, List<String> onlyInAws, Optional<String> problem) {
    @Override
    public String toString() {
        return balancer + ": " + problem.orElse("only in etcd " + onlyInEtcd + ", only in AWS " + onlyInAws);
    }
}
