package io.github.rollcall.aws.internal;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * An instance as EC2 lists it. Immutable.
 *
 * @param vpc the VPC of the primary network interface; a terminated instance has none
 * @param zone the name of the Availability Zone
 * @param addresses the private IPv4 and the IPv6 addresses of all network interfaces, in the order of their device indexes. The
 *     primary address is the first, and an interface's IPv4 addresses come before its IPv6 addresses.
 * @param prefixes the IPv4 and IPv6 prefixes that are delegated to the network interfaces, in CIDR notation
 */
@NullMarked
public record Ec2Instance(
        String id,
        State state,
        Optional<String> vpc,
        Optional<String> zone,
        List<Address> addresses,
        List<Address> prefixes,
        Map<String, String> tags) {
    /** An address or a prefix, with the VPC of its network interface if EC2 lists it. */
    public record Address(String ip, Optional<String> vpc) {}

    /** The state of an instance in EC2. */
    public enum State {
        PENDING,
        RUNNING,
        STOPPING,
        STOPPED,
        SHUTTING_DOWN,
        TERMINATED,
        /** EC2 reports a state that this version does not know. */
        UNKNOWN;

        static State of(String text) {
            return Stream.of(values())
                    .filter(state -> state.text().equals(text))
                    .findFirst()
                    .orElse(UNKNOWN);
        }

        /** Returns EC2's name of the state, such as {@code shutting-down}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns true if the instance can never run again. EC2 then releases its addresses. */
        public boolean isGone() {
            return this == SHUTTING_DOWN || this == TERMINATED;
        }
    }

    public Ec2Instance {
        addresses = List.copyOf(addresses);
        prefixes = List.copyOf(prefixes);
        tags = Map.copyOf(tags);
    }

    /** Returns each of the {@link #addresses} once, without its VPC. */
    public List<String> ips() {
        return addresses.stream().map(Address::ip).distinct().toList();
    }
}
