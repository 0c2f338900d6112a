package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.ec2.InstanceVpc;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Reads this host's network interfaces from the metadata service. If a proxy denies their paths, it warns and omits these items. */
@NullMarked
final class OwnInterfaces {
    private final InstanceMetadataClient metadata;

    OwnInterfaces(InstanceMetadataClient metadata) {
        this.metadata = metadata;
    }

    /**
     * Returns the addresses that can be read, by the ID of their VPC or by an empty string if that is unknown.
     *
     * @throws RollcallException if the metadata service fails for another reason
     */
    Map<String, Set<String>> addresses() {
        List<RollcallException> denials = new ArrayList<>();
        Map<String, Set<String>> addresses = InstanceAddresses.ofThisInstance(
                path -> unlessDenied(() -> metadata.readWithRetries(path), "instance-id", denials::add));
        if (!denials.isEmpty()) {
            warn(denials.get(0), "the search covers only the addresses that are known");
        }
        return addresses;
    }

    /**
     * Returns the VPC of the primary network interface if it can be read.
     *
     * @throws RollcallException if the metadata service fails for another reason
     */
    Optional<String> vpc() {
        return unlessDenied(
                () -> InstanceVpc.read(metadata),
                "mac",
                denial -> warn(denial, "addresses are matched without checking the VPC"));
    }

    /** A refusal counts as the denial of an interface's path only if the service still serves the other path. */
    private Optional<String> unlessDenied(
            Supplier<Optional<String>> read, String otherPath, Consumer<RollcallException> onDenial) {
        try {
            return read.get();
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.REFUSED
                    || metadata.readWithRetries(otherPath).isEmpty()) {
                throw e;
            }
            onDenial.accept(e);
            return Optional.empty();
        }
    }

    private static void warn(RollcallException denial, String consequence) {
        Log.of("elb-presence")
                .warn(denial.problem() + ", so " + consequence
                        + "; allow network/interfaces/macs/ and the paths below it" + " in the metadata proxy");
    }
}
