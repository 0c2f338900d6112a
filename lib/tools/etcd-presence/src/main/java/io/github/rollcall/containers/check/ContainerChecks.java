package io.github.rollcall.containers.check;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.DnsRecords;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.NetworkCatalog;
import io.github.rollcall.containers.docker.Obstacles;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.containers.publish.Conflict;
import io.github.rollcall.containers.publish.NameClashes;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.tool.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks the labels, ports and networks of the running containers, with the rules that the daemon applies. */
@NullMarked
public final class ContainerChecks {
    private ContainerChecks() {}

    /** Adds a row for each running container, and for each container that is named but does not run. */
    public static void add(Checklist list, Fact<List<Publication>> publications, List<String> named) {
        list.group("containers", publications, (rows, all) -> {
            Map<String, Finding> findings = new TreeMap<>();
            named.forEach(name -> findings.put(
                    name,
                    Finding.warning(
                            "is not running, so its labels and ports were not checked",
                            "correct --container, or repeat the check while the container runs")));
            all.forEach(publication ->
                    findings.put(publication.container().name(), describe(publication, !named.isEmpty())));
            findings.forEach((name, finding) -> rows.report("container " + name, finding));
            if (findings.isEmpty()) {
                rows.report(
                        "containers",
                        Finding.notChecked(
                                "no selected container is running", "repeat the check while the containers run"));
            }
        });
    }

    private static Finding describe(Publication publication, boolean isNamed) {
        String remedy = "correct the labels or ports; " + Publication.PRECAUTION;
        List<String> mistakes = Stream.concat(publication.problems().stream(), publication.warnings().stream())
                .toList();
        if (!publication.problems().isEmpty()) {
            return Finding.failed(ExitCode.CONFIG, String.join(". ", mistakes), remedy);
        }
        if (mistakes.equals(List.of(DrainingName.LEFTOVER))) {
            return Finding.warning(DrainingName.LEFTOVER, "see docs/etcd-presence-reference.md#compose");
        }
        if (!mistakes.isEmpty()) {
            return Finding.warning(String.join(". ", mistakes), "if this is not intended, " + remedy);
        }
        if (!publication.isActive()) {
            String obstacle = publication.obstacle().orElseThrow();
            // With --all, many containers have nothing to publish.
            return !isNamed && List.of(Obstacles.NO_PORT, Obstacles.ONE_OFF).contains(obstacle)
                    ? Finding.ok("has no published port, so it is not published")
                    : Finding.warning(
                            "is not published now: " + obstacle,
                            obstacle.equals(Obstacles.DRAINING)
                                    ? "if the deployment was interrupted, run etcd-presence deploy again"
                                    : "see docker inspect "
                                            + publication.container().name());
        }
        List<String> parts = new ArrayList<>();
        publication.ports().forEach((port, address) -> parts.add(port + "=" + address));
        publication.announcements().forEach(one -> parts.add(one.member().toString()));
        parts.addAll(publication.dns().names());
        String notes = publication.notes().stream().map(note -> "; " + note).collect(Collectors.joining());
        return Finding.ok("would be published as %.500s%s".formatted(String.join(", ", parts), notes));
    }

    /** Describes the inspect requests, which all succeeded. */
    public static Finding inspections(List<RunningContainer> containers) {
        long inspected = containers.stream()
                .filter(container -> container.details().isPresent())
                .count();
        return inspected == 0
                ? Finding.notChecked("no running container needs to be inspected")
                : Finding.ok("containers inspected: " + inspected);
    }

    /** Adds a row for each value of {@code --network}. */
    public static void networks(
            Checklist list,
            List<String> selected,
            Fact<List<DockerNetwork>> networks,
            Fact<List<RunningContainer>> containers) {
        record Seen(List<DockerNetwork> networks, List<RunningContainer> containers) {}
        for (String name : new LinkedHashSet<>(selected)) {
            if (!name.equals(ListedContainer.HOST_NETWORK)) {
                list.add("network " + name, networks.and(containers, Seen::new), seen -> {
                    if (seen.networks().isEmpty()) {
                        return Finding.notChecked("Docker has not listed its networks");
                    }
                    String missing = NetworkCatalog.missing(List.of(name), seen.networks(), seen.containers())
                            .get(name);
                    return missing == null
                            ? Finding.ok("Docker has this network")
                            : Finding.warning(missing, "correct --network, unless the network is created later");
                });
            }
        }
    }

    /** Adds a row that compares the containers' DNS names with each other and with the records in etcd. */
    public static void dnsNames(
            Checklist list, DnsRecords dns, Fact<EtcdConnection> etcd, Fact<List<Publication>> publications) {
        record Inputs(EtcdConnection etcd, List<Publication> publications) {}
        list.add("DNS names", etcd.and(publications, Inputs::new), inputs -> {
            if (inputs.publications().stream()
                    .noneMatch(one -> one.isActive() && !one.dns().names().isEmpty())) {
                return Finding.notChecked("no running container has a DNS name");
            }
            List<Conflict> clashes = NameClashes.find(
                    dns,
                    prefix -> inputs.etcd().all(prefix).stream()
                            .map(EtcdEntry::key)
                            .toList(),
                    inputs.publications());
            return clashes.isEmpty()
                    ? Finding.ok("no Compose project shares a name by accident; CoreDNS itself was not asked")
                    : Finding.warning(
                            clashes.stream().map(Conflict::sentence).distinct().collect(Collectors.joining(". ")),
                            "see docs/etcd-presence-reference.md#shared-names");
        });
    }
}
