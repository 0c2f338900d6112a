package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.internal.HostNetwork;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.regions.EndpointTag;
import software.amazon.awssdk.regions.PartitionEndpointKey;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;

/** The host names of AWS's standard endpoints. Many of them have no IPv6 address, unlike the dual-stack endpoints. */
@NullMarked
public final class StandardEndpoints {
    private StandardEndpoints() {}

    /**
     * Returns the host name of a service.
     *
     * @param service the name without spaces, such as {@code ElasticLoadBalancingV2}
     */
    public static String host(String service, String region) {
        String name = service.toLowerCase(Locale.ROOT).replace("v2", "");
        String domain = PartitionMetadata.of(Region.of(region)).dnsSuffix();
        return switch (name) {
            case "route53" -> name + "." + domain;
            case "sso" -> "portal.sso." + region + "." + domain;
            case "ssooidc" -> "oidc." + region + "." + domain;
            case "signin" -> region + ".signin.aws.amazon.com";
            default -> name + "." + region + "." + domain;
        };
    }

    /** Returns the dual-stack host name of a regional service. Each partition has its own domain for these names. */
    public static String dualStackHost(String name, String region) {
        PartitionEndpointKey variant =
                PartitionEndpointKey.builder().tags(EndpointTag.DUALSTACK).build();
        return name + "." + region + "."
                + PartitionMetadata.of(Region.of(region)).dnsSuffix(variant);
    }

    /** Returns true if both regions are in one partition of AWS, so that they accept the same credentials. */
    public static boolean isSamePartition(String region, String other) {
        return PartitionMetadata.of(Region.of(region))
                .id()
                .equals(PartitionMetadata.of(Region.of(other)).id());
    }

    /** Returns true if this host has a route to the standard endpoint, for example through DNS64 or a VPC endpoint. */
    static boolean isReachable(String host, HostNetwork network, Function<String, List<InetAddress>> resolver) {
        return resolver.apply(host).stream().anyMatch(address -> network.mayReach(address.getAddress()));
    }

    static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
