package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.DnsName;
import io.github.rollcall.containers.discovery.DnsRecords;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.tool.Printable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds DNS names that Compose projects share by accident, because their services have the same name. */
@NullMarked
public final class NameClashes {
    private static final int MOST_SHOWN = 5;

    private final DnsRecords dns;
    private final Function<String, List<String>> keysBelow;
    private final Map<String, Set<String>> responses = new HashMap<>();
    private final List<Publication> local;

    private NameClashes(DnsRecords dns, Function<String, List<String>> keysBelow, List<Publication> local) {
        this.dns = dns;
        this.keysBelow = keysBelow;
        this.local = local;
    }

    /**
     * Returns a conflict for each container of this host whose default name also resolves to something else.
     *
     * @param keysBelow reads the keys below a prefix from etcd
     */
    public static List<Conflict> find(
            DnsRecords dns, Function<String, List<String>> keysBelow, List<Publication> publications) {
        NameClashes search = new NameClashes(
                dns,
                keysBelow,
                publications.stream().filter(Publication::isActive).toList());
        List<Conflict> conflicts = new ArrayList<>();
        for (Publication publication : search.local) {
            for (DnsName name : publication.dns().services()) {
                if (!name.isExplicit()) {
                    name.project()
                            .flatMap(project -> search.clash(publication, name.service(), project))
                            .ifPresent(conflicts::add);
                }
            }
        }
        return conflicts;
    }

    private Optional<Conflict> clash(Publication publication, String service, String project) {
        SortedSet<String> others = new TreeSet<>();
        for (Publication other : local) {
            for (DnsName name : other.dns().services()) {
                if (name.service().equals(service) && (name.project().isPresent() || !name.isExplicit())) {
                    others.add(name.project()
                            .map(NameClashes::describe)
                            .orElse("container " + other.container().name()));
                }
            }
        }
        // The keys of all projects are many, so they are read only if the name has a record from outside this project.
        if (!read(dns.prefixOf(service, project)).containsAll(read(dns.prefixOf(service)))) {
            for (String key : read(dns.projectsPrefix())) {
                String[] parts = key.split("/", 3);
                if (parts.length == 3 && parts[1].equals(service)) {
                    others.add(describe(parts[0]));
                }
            }
        }
        others.remove(describe(project));
        if (others.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Conflict(
                publication.container().name(),
                dns.nameOf(service),
                "the DNS name " + dns.nameOf(service) + " also resolves to "
                        + others.stream().limit(MOST_SHOWN).collect(Collectors.joining(", "))
                        + (others.size() > MOST_SHOWN ? ", ..." : "") + "; the name " + dns.nameOf(service, project)
                        + " resolves only to this project"));
    }

    private static String describe(String project) {
        return "project " + Printable.quote(project);
    }

    /** Returns the keys below a prefix, without the prefix. */
    private Set<String> read(String prefix) {
        return responses.computeIfAbsent(
                prefix,
                _ -> keysBelow.apply(prefix).stream()
                        .map(key -> key.substring(prefix.length()))
                        .collect(Collectors.toSet()));
    }
}
