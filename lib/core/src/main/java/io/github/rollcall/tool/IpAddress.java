package io.github.rollcall.tool;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.regex.Pattern;

/** Addresses in one form each, so that they can be compared as text. Nothing is ever looked up. */
public final class IpAddress {
    /** What is more than 255 the JDK would take for a host's name, and look it up. */
    private static final String BYTE = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

    private static final Pattern V4 = Pattern.compile(BYTE + "(\\." + BYTE + "){3}");
    private static final Pattern V6 = Pattern.compile("[0-9a-fA-F]*+:[0-9a-fA-F:.]{1,44}");
    private static final Pattern ZEROS = Pattern.compile("(^|:)0(:0)+(:|$)");

    private IpAddress() {}

    /** The address as RFC 5952 writes it, lower case and with the longest run of zeros as {@code ::}, or null when it is none. */
    public static String canonical(String text) {
        boolean six = V6.matcher(text).matches();
        if (!six && !V4.matcher(text).matches()) {
            return null;
        }
        try {
            InetAddress address = InetAddress.getByName(text);
            // ::ffff:10.0.0.5 is one of version 4 to the JDK.
            return six == address instanceof Inet6Address ? shortened(address.getHostAddress()) : null;
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** The JDK leaves out zeros that lead a number, and no numbers: here the first of the longest runs goes. */
    private static String shortened(String address) {
        return ZEROS.matcher(address)
                .results()
                .max(Comparator.comparingInt(run -> run.group().replace(":", "").length()))
                .map(run -> address.substring(0, run.start()) + "::" + address.substring(run.end()))
                .orElse(address);
    }
}
