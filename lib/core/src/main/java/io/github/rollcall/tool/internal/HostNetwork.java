package io.github.rollcall.tool.internal;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import org.jspecify.annotations.NullMarked;

/**
 * The routes and addresses of this host, as Linux lists them in {@code /proc/net}. It does not use {@code java.net}, because the
 * JDK reads its address preference when those classes are loaded. Instances are immutable.
 */
@NullMarked
public final class HostNetwork {
    private static final String PREFERENCE = "java.net.preferIPv6Addresses";

    /** The kernel lists the default route first, so the start of a long table is enough. */
    private static final int LARGEST_TABLE = 256 * 1024;

    private static final int ROUTE_REJECTS = 0x200;

    /** Both numbers are in the host's byte order, as the kernel prints them. */
    private record Route(int destination, int mask) {}

    private static final class Current {
        static final HostNetwork NETWORK = parse(read("/proc/net/route"), read("/proc/net/if_inet6"));

        private Current() {}
    }

    private final List<Route> routes;
    private final boolean hasIpv6Address;

    private HostNetwork(List<Route> routes, boolean hasIpv6Address) {
        this.routes = routes;
        this.hasIpv6Address = hasIpv6Address;
    }

    /** Returns the network as it was at the first call. A system without {@code /proc/net} counts as having IPv4. */
    public static HostNetwork current() {
        return Current.NETWORK;
    }

    /** Parses the contents of {@code /proc/net/route} and {@code /proc/net/if_inet6}. */
    public static HostNetwork parse(String ipv4Routes, String ipv6Addresses) {
        List<Route> routes = new ArrayList<>();
        for (List<String> route : table(ipv4Routes)) {
            try {
                if (route.size() >= 8 && !route.get(0).equals("Iface") && (hex(route.get(3)) & ROUTE_REJECTS) == 0) {
                    routes.add(new Route(hex(route.get(1)), hex(route.get(7))));
                }
            } catch (NumberFormatException e) {
                return new HostNetwork(List.of(), false);
            }
        }
        boolean hasGlobalAddress = false;
        for (List<String> address : table(ipv6Addresses)) {
            hasGlobalAddress |= address.size() >= 4 && address.get(3).equals("00");
        }
        return new HostNetwork(routes, hasGlobalAddress);
    }

    /**
     * Makes Java try a reachable address first on a host with only IPv6, unless the user has set a preference. By default, Java
     * tries only the IPv4 address of a name that has both. Call this method before the first use of the network.
     */
    public static void preferReachableAddresses() {
        if (System.getProperty(PREFERENCE) == null && current().isIpv6Only()) {
            // The system's resolver sorts unreachable addresses last.
            System.setProperty(PREFERENCE, "system");
        }
    }

    /** Returns true if the host has an IPv6 address and no default route for IPv4. It may have local IPv4 networks. */
    public boolean isIpv6Only() {
        for (Route route : routes) {
            if (route.mask() == 0) {
                return false;
            }
        }
        return hasIpv6Address;
    }

    /** Returns false only if the host has only IPv6 and no route to this address of 4 or 16 bytes. */
    public boolean mayReach(byte[] address) {
        if (!isIpv6Only() || address.length != Integer.BYTES || address[0] == 127) {
            return true;
        }
        int target = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).getInt();
        return routes.stream().anyMatch(route -> (target & route.mask()) == route.destination());
    }

    private static int hex(String text) {
        return Integer.parseUnsignedInt(text, 16);
    }

    private static List<List<String>> table(String text) {
        List<List<String>> rows = new ArrayList<>();
        for (StringTokenizer lines = new StringTokenizer(text, "\n"); lines.hasMoreTokens(); ) {
            List<String> row = new ArrayList<>();
            for (StringTokenizer words = new StringTokenizer(lines.nextToken()); words.hasMoreTokens(); ) {
                row.add(words.nextToken());
            }
            rows.add(row);
        }
        return rows;
    }

    private static String read(String file) {
        try (InputStream in = new FileInputStream(file)) {
            return new String(in.readNBytes(LARGEST_TABLE), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
