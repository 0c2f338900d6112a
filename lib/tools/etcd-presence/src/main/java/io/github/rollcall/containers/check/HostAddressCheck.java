package io.github.rollcall.containers.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.docker.Bindings;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import org.jspecify.annotations.NullMarked;

/** Checks the address that is published for a port that is bound to every address of the host. */
@NullMarked
public final class HostAddressCheck {
    private HostAddressCheck() {}

    /**
     * Describes the host's address.
     *
     * @param isForOtherHosts whether the address is given to load balancers or DNS clients
     */
    public static Finding describe(Host host, boolean isForOtherHosts) {
        if (host.address().isEmpty()) {
            return isForOtherHosts
                    ? Finding.notChecked("it is unknown, and is needed only for a target or a DNS record that holds it")
                    : Finding.notChecked(
                            "without --host-ip, the keys hold the address of Docker's bridge, which only this host reaches");
        }
        String address = host.address().get();
        if (Bindings.isLinkLocal(address) || (isForOtherHosts && Bindings.isLoopback(address))) {
            return Finding.warning(
                    "other hosts cannot reach " + address,
                    "set --host-ip to the instance's private address, or to its IPv6 address in an IPv6-only subnet");
        }
        if (host.primaryAddresses().contains(address)) {
            return Finding.ok(address + " is the instance's private address");
        }
        return isOnAnInterface(address)
                ? Finding.ok(address + " is an address of this host")
                : Finding.warning(
                        address + " is not on a network interface of this process",
                        "correct --host-ip, unless the address is translated or etcd-presence runs in a container");
    }

    private static boolean isOnAnInterface(String address) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot list the network interfaces", e);
        }
    }
}
