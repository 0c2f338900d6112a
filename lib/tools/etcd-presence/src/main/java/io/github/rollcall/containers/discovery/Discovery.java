package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.membership.ConfigPath;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The validated options that connect containers to load balancers, DNS and networks.
 *
 * @param announcePath lbmanager's path, which is present with {@code --announce}
 * @param dns the builder of DNS records, which is present with {@code --dns}
 * @param networks the values of {@code --network}
 */
@NullMarked
public record Discovery(Optional<ConfigPath> announcePath, Optional<DnsRecords> dns, List<String> networks) {
    /** Returns true if the container must be inspected. Without the options for discovery no container is inspected. */
    public boolean needsDetails(ListedContainer container) {
        return dns.isPresent()
                || isOnHostNetwork(container)
                || (announcePath.isPresent() && AnnounceLabels.mentionsSingle(container.labels()));
    }

    /** Returns true if addresses are given to load balancers or to DNS clients. */
    public boolean isForOtherHosts() {
        return announcePath.isPresent() || dns.isPresent();
    }

    /** Returns true if DNS records are meant to hold the host's address, and not the addresses of containers. */
    public boolean publishesHostInDns() {
        return dns.isPresent() && (networks.isEmpty() || networks.contains(ListedContainer.HOST_NETWORK));
    }

    boolean isOnHostNetwork(ListedContainer container) {
        return networks.contains(ListedContainer.HOST_NETWORK)
                && container.networks().containsKey(ListedContainer.HOST_NETWORK);
    }
}
