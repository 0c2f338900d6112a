package io.github.rollcall.containers.internal.rules;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.github.rollcall.containers.internal.docker.Bindings;
import io.github.rollcall.containers.internal.docker.ContainerDetails;
import io.github.rollcall.containers.internal.docker.ContainerPort;
import io.github.rollcall.containers.internal.docker.ListedContainer;
import io.github.rollcall.containers.internal.docker.RunningContainer;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Builds a container's records in the format of CoreDNS's etcd plugin.
 *
 * <p>A key is {@code PATH/REVERSED_DOMAIN/SERVICE/PORT/REPLICA}. CoreDNS answers a query with all keys below the name, so
 * {@code SERVICE.DOMAIN} returns every port and {@code PORT.SERVICE.DOMAIN} returns one.
 */
@NullMarked
public final class DnsRecords {
    static final String LABEL_SUFFIX = ".service";

    /** A name has at most 253 characters. This leaves room for the labels of the service, the port and the replica. */
    public static final int LONGEST_DOMAIN = 150;

    private static final int LONGEST_LABEL = 63;
    private static final int DIGEST_DIGITS = 8;
    private static final Pattern INVALID = Pattern.compile("[^a-z0-9-]");

    /**
     * The records of one container.
     *
     * @param names the names that resolve to the container, such as {@code web.example.com}
     * @param keys the keys and their values
     */
    public record Result(SortedSet<String> names, Map<String, String> keys) {
        static Result none() {
            return new Result(new TreeSet<>(), new TreeMap<>());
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

    /**
     * Returns the records of a container.
     *
     * @param problems receives one sentence for each reason why a record is missing
     */
    Result of(
            RunningContainer container,
            ContainerDetails details,
            Endpoints endpoints,
            Host host,
            Consumer<String> problems) {
        Builder builder = new Builder(container, details, problems);
        endpoints.forClients().forEach((port, endpoint) -> {
            // A loopback address would send the clients on other hosts to themselves.
            if (!(endpoint instanceof Endpoint.OnHost onHost
                    && Bindings.isLoopback(onHost.binding().host()))) {
                builder.add(Optional.of(port), endpoint.addresses(host), endpoint.port());
            }
        });
        if (endpoints.forClients().isEmpty()) {
            endpoints.network().ifPresent(network -> builder.add(Optional.empty(), network.addresses(), 0));
        }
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
        private final Map<String, String> labels;
        private final Map<String, String> variables;
        private final Consumer<String> problems;
        private final Result result = Result.none();

        Builder(RunningContainer container, ContainerDetails details, Consumer<String> problems) {
            this.container = container;
            this.labels = container.listed().labels();
            this.variables = details.variables();
            this.problems = problems;
        }

        void add(Optional<ContainerPort> port, List<String> addresses, int reachedAt) {
            if (registrator(port, "IGNORE").findAny().isPresent()) {
                return;
            }
            String name = serviceName(port);
            String service = label(name);
            if (service.isEmpty()) {
                problems.accept(
                        "no DNS record: the service name " + Printable.quote(name) + " has no ASCII letter or digit");
                return;
            }
            if (addresses.isEmpty()) {
                problems.accept("no DNS record: " + Host.NO_ADDRESS);
            }
            for (String address : addresses) {
                // Hosts that were started from one machine image can have containers with the same id.
                String replica = label(container.shortId() + "-" + Digests.of(address, DIGEST_DIGITS));
                ObjectNode record = JsonNodeFactory.instance.objectNode().put("host", address);
                if (port.isPresent()) {
                    record.put("port", reachedAt);
                }
                // Without this field, CoreDNS before 1.12.4 uses part of the lease's id as the TTL.
                record.put("ttl", ttl.toSeconds());
                result.keys()
                        .put(prefix + service + "/" + port.map(p -> p + "/").orElse("") + replica, record.toString());
                result.names().add(service + "." + domain);
            }
        }

        private String serviceName(Optional<ContainerPort> port) {
            Stream<String> own = Stream.concat(
                    port.stream().map(p -> ListedContainer.OWN_PREFIX + p + LABEL_SUFFIX),
                    Stream.of("rollcall" + LABEL_SUFFIX));
            return Stream.of(
                            own.flatMap(name -> value(labels, name)),
                            registrator(port, "NAME"),
                            value(labels, ListedContainer.COMPOSE_SERVICE))
                    .flatMap(names -> names)
                    .findFirst()
                    .orElse(container.name());
        }

        /** Returns registrator's settings by precedence: the form with a port comes first, and a label before a variable. */
        private Stream<String> registrator(Optional<ContainerPort> port, String setting) {
            return Stream.concat(port.stream().map(p -> p.number() + "_" + setting), Stream.of(setting))
                    .map(name -> ListedContainer.REGISTRATOR_PREFIX + name)
                    .flatMap(name -> value(labels.containsKey(name) ? labels : variables, name));
        }

        private Stream<String> value(Map<String, String> settings, String name) {
            return Stream.of(Objects.requireNonNullElse(settings.get(name), "")).filter(value -> !value.isBlank());
        }
    }
}
