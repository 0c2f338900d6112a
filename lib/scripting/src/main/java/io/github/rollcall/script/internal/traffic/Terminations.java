package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The instances that EC2 has reported as terminated during one call of a script. Not thread-safe. */
@NullMarked
final class Terminations {
    private final Hosts hosts;
    private final Set<String> ids = new HashSet<>();
    private boolean isEc2Usable = true;

    Terminations(Hosts hosts) {
        this.hosts = hosts;
    }

    /**
     * Returns true if EC2 reports the instance as terminated. It returns false for an address, and if EC2 cannot be read. Once EC2 has
     * denied a lookup or was unreachable, no more requests are made, because each timeout would delay the return of the members.
     */
    boolean lookUp(String id) {
        if (isEc2Usable && id.startsWith("i-")) {
            try {
                hosts.find(id).filter(InstanceAddresses.Listed::isTerminated).ifPresent(instance -> ids.add(id));
            } catch (RollcallException e) {
                Log.of("ec2").debug("cannot tell whether " + id + " still exists: " + e.getMessage());
                isEc2Usable = e.isTransient() && !AwsErrors.code(e).isEmpty();
            }
        }
        return contains(id);
    }

    /** Returns true if an earlier lookup has found the instance terminated. */
    boolean contains(String id) {
        return ids.contains(id);
    }
}
