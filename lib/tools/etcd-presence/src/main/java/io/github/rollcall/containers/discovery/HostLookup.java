package io.github.rollcall.containers.discovery;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Determines how other hosts know this host, from the options and the instance's identity. */
@NullMarked
public final class HostLookup {
    private HostLookup() {}

    /** Returns true if the options need the instance's identity. The address is the value of {@code --host-ip}. */
    public static boolean needsIdentity(Discovery discovery, Optional<String> address) {
        return discovery.announcePath().isPresent() || (address.isEmpty() && discovery.publishesHostInDns());
    }

    /**
     * Returns the host.
     *
     * @param given the value of {@code --host-ip}
     * @param instance is called only if the options need the instance's identity
     * @throws RollcallException if {@code --dns} needs an address that is unknown
     */
    public static Host find(Discovery discovery, Optional<String> given, Supplier<InstanceIdentity> instance) {
        if (!needsIdentity(discovery, given)) {
            return new Host(Optional.empty(), given, Set.of());
        }
        InstanceIdentity identity = instance.get();
        List<String> primary = Stream.of(identity.privateIp(), identity.ipv6())
                .filter(Objects::nonNull)
                .map(IpAddress::canonical)
                .filter(Objects::nonNull)
                .toList();
        Optional<String> address = given.or(() -> primary.stream().findFirst());
        if (address.isEmpty() && discovery.publishesHostInDns()) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG, "--dns: " + Host.UNKNOWN_ADDRESS, Host.SET_ADDRESS, null);
        }
        return new Host(discovery.announcePath().map(_ -> identity.id()), address, Set.copyOf(primary));
    }

    /** Reads the identity. A failure names the option that needs it, because the client's own remedy names other tools' options. */
    public static InstanceIdentity identity(Discovery discovery, Supplier<InstanceIdentity> instance) {
        try {
            return instance.get();
        } catch (RollcallException e) {
            String need = discovery.announcePath().isPresent()
                    ? "--announce needs the instance id, or --instance-id"
                    : "--dns needs the host's address, or --host-ip";
            throw new RollcallException(e.exit(), need + ": " + e.problem(), e);
        }
    }
}
