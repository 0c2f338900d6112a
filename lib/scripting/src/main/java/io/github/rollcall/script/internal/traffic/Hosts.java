package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.InstanceAddresses;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Looks instances up in EC2. */
@NullMarked
@FunctionalInterface
public interface Hosts {
    /** Returns nothing if EC2 does not know the ID. */
    Optional<InstanceAddresses.Listed> find(String id);

    /** Returns the lookup with {@code ec2:DescribeInstances}. */
    static Hosts of(AwsClients aws) {
        return id -> InstanceAddresses.lookUpWithRetries(aws, id);
    }
}
