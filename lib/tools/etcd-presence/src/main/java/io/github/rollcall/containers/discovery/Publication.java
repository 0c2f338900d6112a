package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What etcd should hold for one container while the container can serve requests.
 *
 * @param obstacle the reason why nothing is published at the moment, in a few words
 * @param ports the addresses for the keys below {@code --root}, by port name
 * @param problems one sentence for each label or record that is ignored
 * @param warnings one sentence for each probable mistake that is correct in some set-ups
 * @param notes one sentence for each intended omission
 */
@NullMarked
public record Publication(
        RunningContainer container,
        Optional<String> obstacle,
        SortedMap<String, PublishedPorts.Address> ports,
        DnsRecords.Result dns,
        List<Announcement> announcements,
        List<String> problems,
        List<String> warnings,
        List<String> notes) {
    /** Accompanies every problem. */
    public static final String PRECAUTION =
            "a change of labels or ports can deregister members, so first read docs/etcd-presence-reference.md#changing-labels-or-ports";

    public String id() {
        return container.id();
    }

    public boolean isActive() {
        return obstacle.isEmpty();
    }

    /** Returns the time of the last start. If Docker has not returned the details, the time of creation is the best estimate. */
    public Instant startedAt() {
        return container
                .details()
                .map(ContainerDetails::startedAt)
                .orElse(container.listed().created());
    }

    /** Returns the keys and values below {@code --root}. */
    public Map<String, String> portKeys(String root) {
        return new PublishedPorts(id(), container.name(), container.state(), container.health(), ports).keys(root);
    }

    /** Returns the keys for load balancers and DNS. */
    public Stream<String> trafficKeys() {
        return Stream.concat(announcements.stream().map(Announcement::key), dns.keys().keySet().stream());
    }

    /** Returns the same publication under another container name. */
    Publication named(String name) {
        ListedContainer listed = container.listed();
        PublishedPorts published = new PublishedPorts(
                id(),
                name,
                container.state(),
                container.health(),
                listed.published().ports());
        RunningContainer renamed =
                new RunningContainer(listed.with(published), container.wildcardAddress(), container.details());
        return new Publication(renamed, obstacle, ports, dns, announcements, problems, warnings, notes);
    }

    /** Returns the same publication with one more warning. */
    Publication warned(String warning) {
        List<String> all = Stream.concat(warnings.stream(), Stream.of(warning)).toList();
        return new Publication(container, obstacle, ports, dns, announcements, problems, all, notes);
    }

    /** Returns the same publication, withheld for this reason. */
    public Publication withheld(String reason) {
        return new Publication(container, Optional.of(reason), ports, dns, announcements, problems, warnings, notes);
    }
}
