package io.github.rollcall.loadbalancer.internal;

import org.jspecify.annotations.NullMarked;

/** How a member of a load balancer relates to an instance. {@link HostAddresses} decides it. */
@NullMarked
public enum Belonging {
    /** The member is the instance, or one of its addresses. */
    OWN,
    /** The member has an address of the instance, but AWS resolves it in another VPC, where it can belong to another host. */
    POSSIBLE_STRANGER,
    /** The member has neither the ID nor an address of the instance. */
    UNRELATED
}
