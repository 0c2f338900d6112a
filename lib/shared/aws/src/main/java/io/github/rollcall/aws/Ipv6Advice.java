package io.github.rollcall.aws;

import io.github.rollcall.tool.IpAddress;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Advises IPv6 after a failed connection. Java tries only the IPv4 address of a name that has both. A host in a dual-stack subnet has
 * a default route for IPv4 even if the subnet has no gateway for it, so the host cannot detect that case at its start.
 */
@NullMarked
final class Ipv6Advice {
    private static final String ADVICE =
            "check the route and the security groups; if this subnet reaches AWS only over IPv6,"
                    + " see docs/operating-reference.md#hosts-with-only-ipv6";

    private static final Pattern NO_ROUTE =
            Pattern.compile("(?i)connect(ion)? timed out|no route to host|network is unreachable");

    private Ipv6Advice() {}

    /**
     * Returns the remedy, or an empty string if IPv6 cannot help.
     *
     * @param endpoint the scheme and authority of the request, or an empty string if they are unknown
     */
    static String after(Throwable cause, String endpoint) {
        String host = endpoint.replaceAll("^\\w+://\\[?|]?(:\\d+)?$", "");
        boolean mayHelp = (cause instanceof SocketTimeoutException || cause instanceof SocketException)
                && NO_ROUTE.matcher(String.valueOf(cause.getMessage())).find()
                && IpAddress.canonical(host) == null
                && !System.getProperty("java.net.preferIPv6Addresses", "").matches("(?i)system|true")
                && hasIpv6Address();
        return mayHelp ? ADVICE : "";
    }

    private static boolean hasIpv6Address() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .anyMatch(address -> address instanceof Inet6Address
                            && !address.isLoopbackAddress()
                            && !address.isLinkLocalAddress());
        } catch (SocketException e) {
            return false;
        }
    }
}
