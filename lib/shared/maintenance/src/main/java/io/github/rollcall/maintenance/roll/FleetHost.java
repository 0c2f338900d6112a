package io.github.rollcall.maintenance.roll;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.TurnMember;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One host of a fleet at one moment.
 *
 * @param id the ID of its instance, or its address in a target group of type {@code ip}
 * @param reason why it gets no turn now, or an empty string
 * @param members what leaves during its turn, including the members that an earlier run has left out
 * @param isChecked true if a load balancer runs health checks for it
 */
@NullMarked
public record FleetHost(
        String id,
        InstanceCordons host,
        Standing standing,
        String reason,
        Scope scope,
        List<TurnMember> members,
        boolean isChecked) {
    /** Where a host stands, in the order of the turns. */
    public enum Standing {
        /** A failed or dead run has left it out, or has not seen it return. */
        LEFT_OUT,
        UNHEALTHY,
        /** It is in service, or no load balancer checks it. */
        HEALTHY,
        /** {@code take-out} keeps it out, but {@code --only} names it. */
        NAMED_WHILE_OUT,
        /** Its first health checks are running. */
        INITIAL,
        /** A live run has it out, or Auto Scaling has not finished its launch although it is registered. */
        BUSY,
        /** Lasting cordons keep it out. */
        TAKEN_OUT,
        /** It is starting, stopped, in standby or detached. */
        INACTIVE,
        TERMINATING,
        /** Somebody has deregistered it from the fleet. */
        DEREGISTERED;

        /** Returns true if the host must have the command before the roll can succeed. */
        public boolean needsTurn() {
            return compareTo(BUSY) <= 0;
        }
    }

    /** Returns true if an instance ID or an address stands for this host. */
    boolean isNamed(String name) {
        return isNamed(id, host, name);
    }

    static boolean isNamed(String id, InstanceCordons host, String name) {
        return name.equals(id)
                || name.equals(host.id())
                || (RegionSnapshot.isAddress(name)
                        && !RegionSnapshot.isAddress(id)
                        && host.owns(name, Optional.empty()));
    }
}
