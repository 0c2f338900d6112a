package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Looks instances up in EC2. */
@NullMarked
@FunctionalInterface
public interface Hosts {
    /** Returns nothing if EC2 does not know the ID. */
    Optional<InstanceAddresses.Listed> find(String id);

    /** Returns true if EC2 reports the instance as terminated. It returns false for an address, and if EC2 cannot be read. */
    default boolean isKnownToBeTerminated(String id) {
        try {
            return id.startsWith("i-")
                    && find(id).filter(InstanceAddresses.Listed::isTerminated).isPresent();
        } catch (RollcallException e) {
            Log.of("ec2").debug("cannot tell whether " + id + " still exists: " + e.getMessage());
            return false;
        }
    }

    /** Returns the lookup with {@code ec2:DescribeInstances}. */
    static Hosts of(AwsClients aws) {
        return id -> InstanceAddresses.lookUpWithRetries(aws, id);
    }
}
