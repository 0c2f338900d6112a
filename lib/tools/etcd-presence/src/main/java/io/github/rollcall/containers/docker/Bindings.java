package io.github.rollcall.containers.docker;

import org.jspecify.annotations.NullMarked;

/**
 * Classifies the host addresses to which Docker binds published ports.
 *
 * <p>If a port is published several times, one binding is listed. All addresses are preferred to one address, any address to
 * loopback, and IPv4 to IPv6.
 */
@NullMarked
public final class Bindings {
    private Bindings() {}

    /** Returns true if the address, as Docker prints it, is a loopback address. */
    public static boolean isLoopback(String address) {
        return address.startsWith("127.") || address.equals("::1");
    }

    /** Returns true if the address is link-local, so that no router forwards packets to it. */
    public static boolean isLinkLocal(String address) {
        return address.startsWith("169.254.") || address.startsWith("fe80:");
    }

    /** Returns true if the address is an IPv6 address. */
    public static boolean isIpv6(String address) {
        return address.contains(":");
    }
}
