package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.IpAddress;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The ID, the addresses and the delegated prefixes of an instance, with the rule for which members belong to it. Immutable.
 *
 * <p>Each VPC can have its own 10.0.0.5, so an address normally stands for the instance only in a target group of the address's VPC. A
 * target in the zone {@code all} is outside its group's VPC, so it stands for an instance with that address in any VPC.
 */
@NullMarked
public final class HostAddresses {
    /** One address or one prefix. If its VPC is unknown, it is valid in every VPC. */
    private record Range(Predicate<String> contains, Optional<String> vpc) {
        static Range of(String addressOrPrefix, Optional<String> vpc) {
            String[] parts = addressOrPrefix.split("/", 2);
            String address = Objects.requireNonNullElse(IpAddress.canonical(parts[0]), "");
            if (parts.length == 1 || address.isEmpty() || !parts[1].matches("\\d{1,3}")) {
                return new Range(address::equals, vpc);
            }
            int length = Integer.parseInt(parts[1]);
            BigInteger network = network(address, length);
            return new Range(
                    other -> other.contains(":") == address.contains(":")
                            && IpAddress.canonical(other) != null
                            && network(other, length).equals(network),
                    vpc);
        }

        private static BigInteger network(String address, int length) {
            byte[] bytes = InetAddress.ofLiteral(address).getAddress();
            return new BigInteger(1, bytes).shiftRight(bytes.length * Byte.SIZE - length);
        }
    }

    private final String id;
    private final List<Range> ranges;

    private HostAddresses(String id, Stream<Range> ranges) {
        this.id = id;
        this.ranges = ranges.toList();
    }

    /** Prepares the rule for an instance. Keep the result if it is applied to many members. */
    public static HostAddresses of(Ec2Instance instance) {
        return new HostAddresses(
                instance.id(),
                Stream.concat(instance.addresses().stream(), instance.prefixes().stream())
                        .map(address -> Range.of(address.ip(), address.vpc())));
    }

    /**
     * Prepares the rule for an instance whose addresses were looked up.
     *
     * @param byVpc the addresses and prefixes by the ID of their VPC, or by an empty string if that is unknown
     */
    public static HostAddresses of(String id, Map<String, Set<String>> byVpc) {
        return new HostAddresses(
                id,
                byVpc.entrySet().stream()
                        .flatMap(entry -> entry.getValue().stream()
                                .map(address -> Range.of(
                                        address, Optional.of(entry.getKey()).filter(vpc -> !vpc.isEmpty())))));
    }

    /**
     * Judges a member that a load balancer has listed.
     *
     * @param groupVpc the VPC of the target group; a classic load balancer needs none
     */
    public Belonging judge(MemberHealth row, Optional<String> groupVpc) {
        return judge(row.member().id(), row.isOutsideVpc() ? Optional.empty() : groupVpc);
    }

    /**
     * Judges an instance ID or a canonical address. Prefer the other method for a listed member, because it knows the member's zone.
     *
     * @param vpc the VPC in which the address is resolved; without it, an address matches in any VPC
     */
    public Belonging judge(String idOrAddress, Optional<String> vpc) {
        if (idOrAddress.equals(id)) {
            return Belonging.OWN;
        }
        Belonging result = Belonging.UNRELATED;
        for (Range range : ranges) {
            if (range.contains().test(idOrAddress)) {
                if (vpc.isEmpty() || range.vpc().isEmpty() || range.vpc().equals(vpc)) {
                    return Belonging.OWN;
                }
                result = Belonging.POSSIBLE_STRANGER;
            }
        }
        return result;
    }

    /** Returns true if the instance has this ID or canonical address, in any VPC. */
    public boolean has(String idOrAddress) {
        return judge(idOrAddress, Optional.empty()) == Belonging.OWN;
    }
}
