package io.github.rollcall.ec2;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds the VPC of the instance on which this process runs. */
@NullMarked
public final class InstanceVpc {
    private InstanceVpc() {}

    /**
     * Returns the ID of the primary network interface's VPC, or nothing if the metadata service does not list one.
     *
     * @throws io.github.rollcall.tool.RollcallException if the metadata service cannot be read
     */
    public static Optional<String> read(InstanceMetadataClient metadata) {
        return metadata.readWithRetries("mac")
                .filter(mac -> mac.matches("[0-9a-fA-F:]{17}"))
                .flatMap(mac -> metadata.readWithRetries("network/interfaces/macs/" + mac + "/vpc-id"))
                .filter(vpc -> vpc.matches("vpc-[0-9a-z]{1,32}"));
    }
}
