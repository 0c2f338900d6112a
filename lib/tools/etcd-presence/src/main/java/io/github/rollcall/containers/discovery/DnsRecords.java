package io.github.rollcall.containers.discovery;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.ContainerPort;
import io.github.rollcall.containers.docker.LabelNames;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Builds a container's records in the format of CoreDNS's etcd plugin.
 *
 * <p>A key is {@code PATH/REVERSED_DOMAIN/SERVICE/PORT/REPLICA}. CoreDNS answers a query with all keys below the name, so
 * {@code SERVICE.DOMAIN} returns every port and {@code PORT.SERVICE.DOMAIN} returns one.
 *
 * <p>A container of a Compose project has the same records under {@code SERVICE.PROJECT.compose.DOMAIN}. Without the label
 * {@code compose}, a service that has the name of a project would also resolve to all containers of that project.
 *
 * <p>A name of more than 63 characters is shortened and ends with a digest.
 */
@NullMarked
public final class DnsRecords {
    private static final String PROJECTS = "compose";

    /** A name has at most 253 characters. This leaves room for the labels of the service, the port and the replica. */
    public static final int LONGEST_DOMAIN = 150;

    private static final int LONGEST_NAME = 253;
    private static final int LONGEST_LABEL = 63;
    private static final int DIGEST_DIGITS = 8;
    private static final Pattern INVALID = Pattern.compile("[^a-z0-9-]");

    /**
     * The records of one container.
     *
     * @param names the names that resolve to the container, such as {@code web.example.com}
     * @param keys the keys and their values
     * @param services the service names, which other containers may also have
     * @param projectNames the names of the form {@code SERVICE.PROJECT.compose.DOMAIN}, by key
     */
    public record Result(
            SortedSet<String> names,
            Map<String, String> keys,
            Set<DnsName> services,
            Map<String, String> projectNames) {
        static Result none() {
            return new Result(new TreeSet<>(), new TreeMap<>(), new HashSet<>(), new TreeMap<>());
        }

        /** Returns the names that do not resolve as they should if these keys are missing, each with one of its keys. */
        public Map<String, String> projectNamesOf(Set<String> missing) {
            Map<String, String> keysByName = new TreeMap<>();
            projectNames.forEach((key, name) -> {
                if (missing.contains(key)) {
                    keysByName.putIfAbsent(name, key);
                }
            });
            return keysByName;
        }
    }

    private final String domain;
    private final String prefix;
    private final Duration ttl;

    /** Takes a domain in lower case and without a final dot. */
    public DnsRecords(String path, String domain, Duration ttl) {
        List<String> labels = new ArrayList<>(List.of(domain.split("\\.", -1)));
        Collections.reverse(labels);
        this.domain = domain;
        this.prefix = path + "/" + String.join("/", labels) + "/";
        this.ttl = ttl;
    }

    /** Returns the prefix of all keys, with a final slash. */
    public String prefix() {
        return prefix;
    }

    /** Returns the prefix of the keys of a service name, with a final slash. */
    public String prefixOf(String service) {
        return prefix + service + "/";
    }

    /** Returns the prefix of the keys of a service in one Compose project, with a final slash. */
    public String prefixOf(String service, String project) {
        return projectsPrefix() + project + "/" + service + "/";
    }

    /** Returns the prefix of the keys {@code PROJECT/SERVICE/...} of all Compose projects, with a final slash. */
    public String projectsPrefix() {
        return prefixOf(PROJECTS);
    }

    /** Returns the name that all projects share. */
    public String nameOf(String service) {
        return service + "." + domain;
    }

    /** Returns the name of a service in one Compose project. */
    public String nameOf(String service, String project) {
        return service + "." + project + "." + nameOf(PROJECTS);
    }

    /**
     * Returns the records of a container.
     *
     * @param labels the container's labels that name its service
     * @param findings receives the reason why a record is missing or a label has no effect
     */
    Result of(
            RunningContainer container,
            ContainerDetails details,
            List<OwnLabel> labels,
            Endpoints endpoints,
            Host host,
            Findings findings) {
        Builder builder = new Builder(container, new ServiceNames(container, details, labels), findings);
        Map<ContainerPort, Endpoint> ports = endpoints.forDns();
        ports.forEach((port, endpoint) -> {
            // A port on a loopback address is private on purpose. It is reported only if a label asks for a record.
            if (builder.names.isIgnored(Optional.of(port))
                    || endpoints.whyNoRecord(port, endpoint).isPresent()) {
                return;
            }
            endpoints.localRecordWarning(port, endpoint).ifPresent(findings::warning);
            endpoints.ipVersionWarning(port, endpoint).ifPresent(findings::warning);
            builder.add(Optional.of(port), endpoint.addresses(host), endpoint.port());
        });
        if (ports.isEmpty() && !builder.names.isIgnored(Optional.empty())) {
            endpoints.network().ifPresent(network -> builder.add(Optional.empty(), network.addresses(), 0));
        }
        builder.names.reportUnused(endpoints, findings);
        return builder.result;
    }

    /** Converts a name to a DNS label. The result is empty if the name has no ASCII letter or digit. */
    public static String label(String name) {
        String label =
                trimHyphens(INVALID.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("-"));
        if (label.length() <= LONGEST_LABEL) {
            return label;
        }
        // The digest keeps long names apart that differ only at the end.
        return label.substring(0, LONGEST_LABEL - DIGEST_DIGITS - 1) + "-" + Digests.of(label, DIGEST_DIGITS);
    }

    private static String trimHyphens(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && text.charAt(start) == '-') {
            start++;
        }
        while (start < end && text.charAt(end - 1) == '-') {
            end--;
        }
        return text.substring(start, end);
    }

    private final class Builder {
        private final RunningContainer container;
        private final ServiceNames names;
        private final Optional<String> project;
        private final Findings findings;
        private final Result result = Result.none();

        Builder(RunningContainer container, ServiceNames names, Findings findings) {
            this.container = container;
            this.names = names;
            this.project = Optional.ofNullable(container.listed().labels().get(LabelNames.COMPOSE_PROJECT))
                    .map(DnsRecords::label)
                    .filter(label -> !label.isEmpty());
            this.findings = findings;
        }

        void add(Optional<ContainerPort> port, List<String> addresses, int reachedAt) {
            Optional<String> chosen = names.chosen(port);
            String name = chosen.orElseGet(names::byDefault);
            String service = label(name);
            if (service.isEmpty()) {
                findings.problem(
                        "no DNS record: the service name " + Printable.quote(name) + " has no ASCII letter or digit");
                return;
            }
            if (service.equals(PROJECTS)) {
                findings.warning("the DNS name " + nameOf(service)
                        + " also resolves to all Compose projects, because the service is named compose");
            }
            if (addresses.isEmpty()) {
                findings.problem("no DNS record: " + Host.NO_ADDRESS);
            }
            for (String address : addresses) {
                // Hosts that were started from one machine image can have containers with the same id.
                String replica = label(container.shortId() + "-" + Digests.of(address, DIGEST_DIGITS));
                String suffix = port.map(p -> p + "/").orElse("") + replica;
                ObjectNode record = JsonNodeFactory.instance.objectNode().put("host", address);
                if (port.isPresent()) {
                    record.put("port", reachedAt);
                }
                // Without this field, CoreDNS before 1.12.4 uses part of the lease's id as the TTL.
                record.put("ttl", ttl.toSeconds());
                result.keys().put(prefixOf(service) + suffix, record.toString());
                result.names().add(nameOf(service));
                result.services().add(new DnsName(service, project, chosen.isPresent()));
                project.ifPresent(own -> addToProject(service, own, suffix, record.toString()));
            }
        }

        private void addToProject(String service, String own, String suffix, String record) {
            String name = nameOf(service, own);
            // CoreDNS makes the target of an SRV record from the whole key.
            if (suffix.length() + 1 + name.length() > LONGEST_NAME) {
                findings.warning("no DNS record for " + name + ": the name is too long");
                return;
            }
            result.keys().put(prefixOf(service, own) + suffix, record);
            result.projectNames().put(prefixOf(service, own) + suffix, name);
            result.names().add(name);
        }
    }
}
