package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.tool.ExitCode;
import java.net.URI;
import org.jspecify.annotations.NullMarked;

/** Judges the ports of another instance for {@code --check}. Pure. */
@NullMarked
final class PortFindings {
    private PortFindings() {}

    static Finding client(ProbeResult probe) {
        if (probe.status() != null && probe.client().problem() == null) {
            return Finding.ok("etcd " + probe.status().version() + " responds at " + probe.clientUrl());
        }
        if (probe.client().servesWithoutStatus()) {
            return Finding.ok("etcd responds at " + probe.clientUrl());
        }
        return failure(probe.client(), probe.clientUrl(), probe.peer().list() != null, "--cacert, --cert and --user");
    }

    static Finding peer(ProbeResult probe) {
        if (probe.peer().list() != null) {
            return Finding.ok("etcd responds at " + probe.peerUrl());
        }
        if (probe.offer() != null) {
            return Finding.ok("etcd-aws-cluster responds at " + probe.peerUrl());
        }
        return failure(probe.peer(), probe.peerUrl(), probe.status() != null, "the ETCD_PEER_ variables");
    }

    /** A port that refuses connections is a fault of the set-up only if the instance's other port shows that etcd is running. */
    private static Finding failure(Port port, String url, boolean isRunning, String tlsSettings) {
        if (port.problem() != null) {
            return Finding.failed(
                    port.problem().exit(), port.problem().problem(), "check the scheme, the port, and " + tlsSettings);
        }
        String allow = "check that the security group allows TCP port "
                + URI.create(url).getPort() + " from this host";
        if (port.state() == PortState.SILENT) {
            return Finding.failed(ExitCode.UNAVAILABLE, url + " is unreachable", allow);
        }
        if (port.state() == PortState.OPEN) {
            return Finding.warning(url + " accepts connections but does not respond", "check etcd on that instance");
        }
        return isRunning
                ? Finding.failed(
                        ExitCode.UNAVAILABLE,
                        url + " refuses connections, although etcd is running there",
                        "check --client-port, --peer-port, etcd's listen addresses and the host's firewall")
                : Finding.warning(
                        url + " refuses connections: etcd is not running there", "check etcd on that instance");
    }
}
