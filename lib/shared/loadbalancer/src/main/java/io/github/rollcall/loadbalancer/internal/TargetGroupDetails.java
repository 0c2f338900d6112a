package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What only a target group has. The methods are protected, so that this package can call them and scripts cannot. */
@NullMarked
public abstract class TargetGroupDetails {
    /** Creates the details of one client. */
    protected TargetGroupDetails() {}

    /** Returns the protocol from the group's description, or null if the group was not described. It makes no request. */
    protected abstract @Nullable String protocol();

    /**
     * Reads the health of all members with one request.
     *
     * @param shifted receives each member that gets no traffic because of a zonal shift
     */
    protected abstract List<MemberHealth> healthAndShifts(Consumer<Member> shifted);

    /** Reads as {@link #healthAndShifts} does, but includes every port even if the group was named with one. */
    protected abstract List<MemberHealth> healthAndShiftsOnAllPorts(Consumer<Member> shifted);
}
