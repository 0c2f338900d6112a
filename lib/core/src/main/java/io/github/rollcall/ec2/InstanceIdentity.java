package io.github.rollcall.ec2;

/**
 * An EC2 instance. Immutable. All but the id are null where they are not known.
 *
 * @param privateIp the primary private address, IPv4 but where an option says another
 * @param ipv6 the first IPv6 address of the primary network interface
 */
public record InstanceIdentity(String id, String privateIp, String region, String ipv6) {}
