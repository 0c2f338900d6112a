package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.Obstacles;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Decides what is published for a container. The result depends only on Docker's responses and the options. */
@NullMarked
public final class PublicationRules {
    private static final String NOT_INSPECTED =
            "Docker has not returned the container's details, which --dns and --network host need";

    private final Discovery discovery;
    private final Host host;
    private final boolean ignoreHealth;
    private final Set<String> selectors;

    /** Creates the rules. The selectors are the values of {@code --label}. */
    public PublicationRules(Discovery discovery, Host host, boolean ignoreHealth, List<String> selectors) {
        this.discovery = discovery;
        this.host = host;
        this.ignoreHealth = ignoreHealth;
        this.selectors = selectors.stream().map(label -> label.split("=", 2)[0]).collect(Collectors.toSet());
    }

    /** Returns the publications of all selected containers of a host, with the withdrawals of a deployment. */
    public List<Publication> ofAll(Collection<RunningContainer> containers, List<DockerNetwork> networks) {
        return DrainingName.apply(
                containers.stream().map(container -> of(container, networks)).toList());
    }

    /** Returns the publication of a container. The list of Docker's networks is empty if it is unknown. */
    public Publication of(RunningContainer container, List<DockerNetwork> networks) {
        ListedContainer listed = container.listed();
        Findings findings = new Findings();
        if (container.details().isEmpty() && (discovery.dns().isPresent() || discovery.isOnHostNetwork(listed))) {
            findings.problem(NOT_INSPECTED);
        }
        Endpoints endpoints =
                Endpoints.of(container, discovery.networks(), host, new Reachability(host, listed, networks));
        SortedMap<String, PublishedPorts.Address> ports = new TreeMap<>();
        endpoints
                .forKeys()
                .forEach((port, endpoint) ->
                        ports.put(port.toString(), endpoint.published(container.wildcardAddress())));

        DnsRecords.Result records = DnsRecords.Result.none();
        List<Announcement> announcements = List.of();
        // A one-off container inherits the labels of its service, but runs another command.
        if (!listed.isOneOff()) {
            List<OwnLabel> labels = OwnLabel.readAll(
                    listed.labels(), selectors, discovery.isForOtherHosts() ? findings::problem : findings::warning);
            records = records(container, labels, endpoints, findings);
            announcements = announcements(labels, endpoints, findings);
        }
        boolean isEmpty = ports.isEmpty() && records.keys().isEmpty() && announcements.isEmpty();
        Optional<String> obstacle = Obstacles.toServing(listed.published(), ignoreHealth)
                .or(() -> isEmpty
                        ? Optional.of(listed.isOneOff() ? Obstacles.ONE_OFF : Obstacles.NO_PORT)
                        : Optional.empty());
        List<String> notes = listed.isOneOff() && discovery.isForOtherHosts()
                ? List.of("not announced and not in DNS, because docker compose run started the container")
                : List.of();
        return new Publication(
                container, obstacle, ports, records, announcements, findings.problems(), findings.warnings(), notes);
    }

    private DnsRecords.Result records(
            RunningContainer container, List<OwnLabel> all, Endpoints endpoints, Findings findings) {
        List<OwnLabel> labels =
                select(all, OwnLabel.Kind.SERVICE, discovery.dns().isPresent(), findings);
        return discovery
                .dns()
                .flatMap(dns -> container
                        .details()
                        .map(details -> dns.of(container, details, labels, endpoints, host, findings)))
                .orElseGet(DnsRecords.Result::none);
    }

    private List<Announcement> announcements(List<OwnLabel> all, Endpoints endpoints, Findings findings) {
        List<OwnLabel> labels =
                select(all, OwnLabel.Kind.ANNOUNCE, discovery.announcePath().isPresent(), findings);
        return discovery
                .announcePath()
                .map(path -> new AnnounceLabels(path, host, endpoints, findings).read(labels))
                .orElse(List.of());
    }

    /** Returns the labels of one kind. If their option is missing, that is only a warning, because another process may have it. */
    private static List<OwnLabel> select(List<OwnLabel> all, OwnLabel.Kind kind, boolean isEnabled, Findings findings) {
        List<OwnLabel> labels =
                all.stream().filter(label -> label.kind() == kind).toList();
        if (!isEnabled) {
            labels.forEach(label -> findings.warning(label.ignored("etcd-presence runs without " + kind.option())));
        }
        return labels;
    }
}
