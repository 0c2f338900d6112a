package io.github.rollcall.containers;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.HostLookup;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.containers.status.ContainerTable;
import io.github.rollcall.containers.status.ContainerTargets;
import io.github.rollcall.containers.watch.PresenceOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.PrintStream;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Runs {@code etcd-presence --status}. It reads Docker and AWS once, does not use etcd, and changes nothing. */
@NullMarked
public final class EtcdPresenceStatus {
    private static final Log LOG = Log.of("etcd-presence");

    private final DockerContainers docker;
    private final PresenceOptions options;
    private final Discovery given;
    private final IdentityOptions identity;
    private final MemberSource aws;

    /**
     * Creates the command without making a request.
     *
     * @throws RollcallException if an option or the AWS configuration is invalid
     */
    public EtcdPresenceStatus(
            DockerContainers docker,
            PresenceOptions options,
            DiscoveryOptions discovery,
            IdentityOptions identity,
            AwsOptions aws) {
        options.check();
        this.docker = docker;
        this.options = options;
        this.given = discovery.discovery();
        this.identity = identity;
        this.aws = new AwsMemberSource(aws.clients(identity.metadata()));
    }

    /**
     * Prints the health of each selected container in each of its targets.
     *
     * @return 0 if every load balancer was read, and otherwise the exit code of the worst failure
     * @throws RollcallException if Docker or the metadata service cannot be read
     */
    public int print(PrintStream out, boolean asJson) {
        ContainerTable table = new ContainerTable(aws, containers(), options.names);
        out.print(asJson ? table.json() : table.text());
        return table.exitCode();
    }

    private List<ContainerTargets> containers() {
        List<ListedContainer> listed = docker.containers(options.labels, options.names);
        List<DockerNetwork> networks = docker.networksIfAllowed();
        Set<String> localAddresses = options.hostIp() == null ? localAddresses() : Set.of();
        return listed.stream()
                .filter(container -> options.includes(container.published()))
                .map(container -> targets(container, networks, localAddresses))
                .toList();
    }

    private ContainerTargets targets(ListedContainer listed, List<DockerNetwork> networks, Set<String> localAddresses) {
        Discovery discovery = ContainerTargets.discovery(given, listed);
        Host host = HostLookup.find(discovery, Optional.ofNullable(options.hostIp()), identity::instance);
        // Only the keys below --root use the address of Docker's bridge, so it is not requested.
        RunningContainer container = new RunningContainer(
                listed,
                "",
                discovery.needsDetails(listed)
                        ? docker.inspect(listed.published().id())
                        : Optional.empty());
        Set<String> addresses = new HashSet<>();
        // If a port is bound to one address, the same port on another address can belong to another container.
        if (listed.published().ports().values().stream().anyMatch(PublishedPorts.Address::isWildcard)) {
            addresses.addAll(localAddresses);
            host.address().ifPresent(addresses::add);
        }
        PublicationRules rules = new PublicationRules(discovery, host, options.ignoreHealth, options.labels);
        return new ContainerTargets(rules.of(container, networks), addresses);
    }

    private static Set<String> localAddresses() {
        try {
            return Set.copyOf(NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(address -> IpAddress.canonical(address.getHostAddress().replaceFirst("%.*", "")))
                    .filter(Objects::nonNull)
                    .toList());
        } catch (SocketException e) {
            LOG.debug("cannot list the addresses of this host: " + e.getMessage());
            return Set.of();
        }
    }
}
