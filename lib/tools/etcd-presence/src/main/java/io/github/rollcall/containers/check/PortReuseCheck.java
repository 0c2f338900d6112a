package io.github.rollcall.containers.check;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.docker.Bindings;
import io.github.rollcall.containers.docker.HostPortRange;
import io.github.rollcall.containers.docker.LabelNames;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds announced ports that Docker can give to another service after a restart. Until lbmanager has deregistered such a port, the
 * load balancer sends requests to the wrong service.
 */
@NullMarked
public final class PortReuseCheck {
    private record Binding(ListedContainer container, String protocol, Address address, HostPortRange range) {
        boolean canPassTo(Binding other) {
            boolean sharesAddress = address.isWildcard()
                    || other.address.isWildcard()
                    || address.host().equals(other.address.host());
            return protocol.equals(other.protocol) && sharesAddress && range.overlaps(other.range);
        }
    }

    private PortReuseCheck() {}

    /**
     * Returns the result of the check.
     *
     * @param running all running containers, including those that are not selected
     * @param portBindings returns {@code HostConfig.PortBindings} for a container's ID, or nothing if the container no longer exists
     */
    public static Finding of(
            List<Publication> selected,
            List<ListedContainer> running,
            Function<String, Optional<JsonNode>> portBindings) {
        List<Binding> all = new ArrayList<>();
        for (ListedContainer container : running) {
            if (!container.bindings().isEmpty()) {
                portBindings
                        .apply(container.published().id())
                        .ifPresent(configured -> all.addAll(bindings(container, configured)));
            }
        }
        Set<String> endangered = new TreeSet<>();
        Set<String> rivals = new TreeSet<>();

        for (Publication publication : selected) {
            for (Announcement announcement : publication.announcements()) {
                for (Binding own : announced(publication, announcement, all)) {
                    for (Binding other : all) {
                        if (own.canPassTo(other) && !isSameService(own.container(), other.container(), announcement)) {
                            endangered.add(publication.container().name());
                            rivals.add(other.container().published().name());
                        }
                    }
                }
            }
        }
        return endangered.isEmpty()
                ? Finding.ok("no announced port can pass to another running service")
                : Finding.warning(
                        "after a restart, Docker can give a port of %.200s to another service, which then gets its requests: %.200s"
                                .formatted(String.join(", ", endangered), String.join(", ", rivals)),
                        "see docs/etcd-presence-reference.md#announced-ports");
    }

    /** Returns the bindings that a load balancer can reach. */
    private static List<Binding> bindings(ListedContainer container, JsonNode configured) {
        List<Binding> bindings = new ArrayList<>();
        container
                .bindings()
                .forEach((port, addresses) -> addresses.stream()
                        .filter(address -> !Bindings.isLoopback(address.host()))
                        .forEach(address -> bindings.add(new Binding(
                                container,
                                port.protocol(),
                                address,
                                HostPortRange.of(configured, port, address.port())))));
        return bindings;
    }

    private static List<Binding> announced(Publication publication, Announcement announcement, List<Binding> all) {
        return all.stream()
                .filter(own -> own.container().published().id().equals(publication.id())
                        && Objects.equals(
                                announcement.member().member().port(),
                                own.address().port()))
                .toList();
    }

    /** Replicas belong to one Compose service, or have a label for the same load balancer. */
    private static boolean isSameService(ListedContainer own, ListedContainer other, Announcement announcement) {
        Map<String, String> labels = other.labels();
        return own.published().id().equals(other.published().id())
                || labels.values().stream().anyMatch(targets -> targets.contains(announcement.balancerName() + "/"))
                || Stream.of(LabelNames.COMPOSE_PROJECT, LabelNames.COMPOSE_SERVICE)
                        .allMatch(name -> labels.containsKey(name)
                                && labels.get(name).equals(own.labels().get(name)));
    }
}
