package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Looks up the addresses of an instance, in EC2 or in its own metadata service. */
@NullMarked
public final class InstanceAddresses {
    private static final String INTERFACES = "network/interfaces/macs/";

    /**
     * An instance as EC2 lists it.
     *
     * @param addresses the addresses of all its network interfaces by the ID of their VPC, which is empty if it is not listed
     */
    public record Listed(boolean isTerminated, Map<String, Set<String>> addresses) {}

    private InstanceAddresses() {}

    /**
     * Returns the private IPv4 addresses, the IPv6 addresses and the delegated prefixes of all network interfaces in canonical form, by
     * the ID of their VPC. The result is empty only for a terminated instance.
     *
     * @throws RollcallException if the request fails, or if EC2 does not know the instance or its addresses
     */
    public static Map<String, Set<String>> byVpc(AwsClients aws, String id) {
        return find(aws, id)
                .orElseThrow(() ->
                        new RollcallException(ExitCode.CONFIG, "EC2 has no instance " + id + " in " + aws.region()));
    }

    /** Returns the addresses as {@link #byVpc} does, or nothing if EC2 does not know the instance. */
    public static Optional<Map<String, Set<String>>> find(AwsClients aws, String id) {
        return SingleAttempt.of(() -> lookUpWithRetries(aws, id)).map(instance -> complete(instance, id));
    }

    /** Returns whatever EC2 lists about an instance. It repeats a failed request as often as a client of the SDK would. */
    public static Optional<Listed> lookUpWithRetries(AwsClients aws, String id) {
        return Ec2Reader.of(aws).instance(id).map(InstanceAddresses::listed);
    }

    /**
     * Returns this instance's addresses as {@link #byVpc} does, without a permission. The VPC is an empty string if it is not listed.
     *
     * @param metadata returns the item at a path of the metadata service, or nothing if the item is not available
     * @throws RollcallException if the metadata service cannot be read
     */
    public static Map<String, Set<String>> ofThisInstance(Function<String, Optional<String>> metadata) {
        Map<String, Set<String>> addresses = new HashMap<>();
        for (String entry : lines(metadata, INTERFACES).toList()) {
            if (entry.matches("[0-9a-fA-F:]{17}/?")) {
                String folder = INTERFACES + entry.replace("/", "") + "/";
                String vpc = metadata.apply(folder + "vpc-id").orElse("");
                Stream.of("local-ipv4s", "ipv6s", "ipv4-prefix", "ipv6-prefix")
                        .flatMap(item -> lines(metadata, folder + item))
                        .forEach(address -> add(addresses, vpc, address));
            }
        }
        return addresses;
    }

    private static Stream<String> lines(Function<String, Optional<String>> metadata, String path) {
        return metadata.apply(path).orElse("").lines().map(String::strip);
    }

    private static void add(Map<String, Set<String>> addresses, String vpc, String addressOrPrefix) {
        String address = addressOrPrefix.replaceFirst("/\\d{1,3}$", "");
        String canonical = IpAddress.canonical(address);
        if (canonical != null) {
            addresses
                    .computeIfAbsent(vpc, key -> new HashSet<>())
                    .add(canonical + addressOrPrefix.substring(address.length()));
        }
    }

    private static Listed listed(Ec2Instance instance) {
        Map<String, Set<String>> addresses = new HashMap<>();
        Stream.concat(instance.addresses().stream(), instance.prefixes().stream())
                .forEach(address -> add(addresses, address.vpc().orElse(""), address.ip()));
        return new Listed(instance.state().isGone(), addresses);
    }

    private static Map<String, Set<String>> complete(Listed instance, String id) {
        Map<String, Set<String>> addresses = instance.addresses();
        if (addresses.containsKey("") || (addresses.isEmpty() && !instance.isTerminated())) {
            throw new RollcallException(ExitCode.CONFIG, "EC2 lists no address or no VPC for " + id);
        }
        return addresses;
    }
}
