package io.github.rollcall.etcd;

import io.github.rollcall.tool.IpAddress;
import java.net.URI;
import java.util.Objects;

/** How the URLs of a cluster's members are made from their addresses: the same on every node. Immutable. */
public record EtcdUrls(String clientScheme, int clientPort, String peerScheme, int peerPort) {
    /** The client URL at an address. */
    public String client(String address) {
        return clientScheme + "://" + host(address) + ":" + clientPort;
    }

    /** The peer URL at an address. */
    public String peer(String address) {
        return peerScheme + "://" + host(address) + ":" + peerPort;
    }

    /** The host in a URL, an address always in the same form; empty where there is none. */
    public static String address(String url) {
        try {
            String host = Objects.toString(URI.create(url).getHost(), "").replaceAll("[\\[\\]]", "");
            return Objects.requireNonNullElse(IpAddress.canonical(host), host);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** Whether a peer URL is made as these are, at any address; a host name is none. */
    public boolean isPeer(String url) {
        return IpAddress.canonical(address(url)) != null
                && url.startsWith(peerScheme + "://")
                && URI.create(url).getPort() == peerPort;
    }

    private static String host(String address) {
        return address.contains(":") ? "[" + address + "]" : address;
    }
}
