package io.github.rollcall.membership.internal.observe;

import io.github.rollcall.loadbalancer.MemberHealth;
import org.jspecify.annotations.NullMarked;

/** The state of a member that a {@link MemberWait} waits for. */
@NullMarked
public enum Goal {
    /** The member has passed its health checks and receives traffic. */
    IN_SERVICE,
    /** The member is in service, or it is registered where no traffic can arrive. This must not complete a launch hook. */
    IN_SERVICE_OR_UNUSED,
    /** The member is neither registered nor draining. An unhealthy member that is still registered does not count. */
    DRAINED;

    boolean isMetBy(MemberHealth.State state) {
        return switch (this) {
            case IN_SERVICE -> state == MemberHealth.State.IN_SERVICE;
            case IN_SERVICE_OR_UNUSED -> state == MemberHealth.State.IN_SERVICE || state == MemberHealth.State.UNUSED;
            case DRAINED -> state == MemberHealth.State.ABSENT;
        };
    }
}
