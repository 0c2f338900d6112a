package io.github.rollcall.containers.internal.rules;

import io.github.rollcall.containers.PublishedPorts;
import io.github.rollcall.containers.internal.docker.ListedContainer;
import io.github.rollcall.containers.internal.docker.Obstacles;
import io.github.rollcall.containers.internal.docker.RunningContainer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Decides what is published for a container. The result depends only on the container and the options. */
@NullMarked
public final class PublicationRules {
    private static final String NOT_INSPECTED =
            "Docker has not returned the container's details, which --dns and --network host need";

    private final Discovery discovery;
    private final Host host;
    private final List<String> networks;
    private final Optional<AnnounceLabels> labels;
    private final Optional<DnsRecords> dns;
    private final boolean ignoreHealth;

    public PublicationRules(Discovery discovery, Host host, boolean ignoreHealth) {
        this.discovery = discovery;
        this.host = host;
        this.networks = discovery.networks();
        this.labels = discovery.announcePath().map(path -> new AnnounceLabels(path, host));
        this.dns = discovery.dns();
        this.ignoreHealth = ignoreHealth;
    }

    public Publication of(RunningContainer container) {
        ListedContainer listed = container.listed();
        Set<String> problems = new TreeSet<>();
        if (container.details().isEmpty() && (dns.isPresent() || discovery.isOnHostNetwork(listed))) {
            problems.add(NOT_INSPECTED);
        }
        Endpoints endpoints = Endpoints.of(container, networks, host);
        SortedMap<String, PublishedPorts.Address> ports = new TreeMap<>();
        endpoints
                .forClients()
                .forEach((port, endpoint) ->
                        ports.put(port.toString(), endpoint.published(container.wildcardAddress())));
        DnsRecords.Result records = dns.flatMap(rules -> container
                        .details()
                        .map(details -> rules.of(container, details, endpoints, host, problems::add)))
                .orElseGet(DnsRecords.Result::none);
        List<Announcement> announcements = labels.map(
                        rules -> rules.read(listed.labels(), endpoints.forLoadBalancers(), problems::add))
                .orElse(List.of());
        boolean isEmpty = ports.isEmpty() && records.keys().isEmpty() && announcements.isEmpty();
        Optional<String> obstacle = Obstacles.toServing(listed.published(), ignoreHealth)
                .or(() -> isEmpty ? Optional.of(Obstacles.NO_PORT) : Optional.empty());
        return new Publication(container, obstacle, ports, records, announcements, new ArrayList<>(problems));
    }
}
