package io.github.rollcall.containers.internal.rules;

import io.github.rollcall.containers.internal.docker.Bindings;
import io.github.rollcall.containers.internal.docker.ContainerPort;
import io.github.rollcall.containers.internal.docker.ListedContainer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberClass;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Printable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Translates the labels {@code rollcall.announce} and {@code rollcall.PORT.announce} into lbmanager's keys. */
@NullMarked
public final class AnnounceLabels {
    /** The limit keeps the keys of a container within one etcd transaction. */
    public static final int MOST_TARGETS = 32;

    private static final String ANY_PORT = "rollcall.announce";
    private static final String SUFFIX = ".announce";
    private static final String BY_ADDRESS = "/ip";
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private final ConfigPath path;
    private final Host host;

    AnnounceLabels(ConfigPath path, Host host) {
        this.path = path;
        this.host = host;
    }

    /** Returns true if a label seems to name a target of class {@code single}. */
    static boolean mentionsSingle(Map<String, String> labels) {
        return labels.entrySet().stream()
                .anyMatch(label ->
                        label.getKey().endsWith(SUFFIX) && label.getValue().contains("/single"));
    }

    /**
     * Returns the announcements of all valid targets.
     *
     * @param problems receives one sentence for each label or target that is ignored
     */
    List<Announcement> read(
            Map<String, String> labels, Map<ContainerPort, Endpoint> endpoints, Consumer<String> problems) {
        Set<Announcement> announcements = new LinkedHashSet<>();
        int count = 0;
        for (Map.Entry<String, String> label : labels.entrySet()) {
            String name = label.getKey();
            // An empty value switches off a label that the container inherits from its image.
            if (!name.startsWith(ListedContainer.OWN_PREFIX)
                    || name.endsWith(DnsRecords.LABEL_SUFFIX)
                    || label.getValue().isBlank()) {
                continue;
            }
            List<String> targets = SEPARATOR
                    .splitAsStream(label.getValue())
                    .filter(target -> !target.isEmpty())
                    .limit(MOST_TARGETS + 1)
                    .toList();
            count += targets.size();
            if (count > MOST_TARGETS) {
                problems.accept("label " + Printable.quote(name)
                        + " and those after it are ignored: a container can have at most " + MOST_TARGETS + " targets");
                break;
            }
            for (String target : targets) {
                try {
                    announcements.add(new Announcement(path, key(target, port(name), endpoints)));
                } catch (IllegalArgumentException e) {
                    problems.accept("label " + Printable.quote(name) + ": " + Printable.quote(target) + " is ignored: "
                            + e.getMessage());
                }
            }
        }
        return withoutRivals(announcements, problems);
    }

    /** Drops a second key of a load balancer in class {@code single}, because lbmanager would delete one of the two. */
    private static List<Announcement> withoutRivals(Set<Announcement> announcements, Consumer<String> problems) {
        List<Announcement> kept = new ArrayList<>();
        for (Announcement next : announcements) {
            boolean isRival = kept.stream()
                    .anyMatch(first -> (first.isSingle() || next.isSingle())
                            && first.singlePrefix().equals(next.singlePrefix()));
            if (isRival) {
                problems.accept(next.member() + " is ignored: a load balancer of class " + MemberClass.SINGLE.word()
                        + " can have only one key");
            } else {
                kept.add(next);
            }
        }
        return kept;
    }

    private static Optional<ContainerPort> port(String label) {
        if (label.equals(ANY_PORT)) {
            return Optional.empty();
        }
        if (!label.endsWith(SUFFIX)) {
            throw new IllegalArgumentException(
                    "the label is unknown; expected rollcall.announce or rollcall.PORT.announce");
        }
        String port = label.substring(ListedContainer.OWN_PREFIX.length(), label.length() - SUFFIX.length());
        return Optional.of(ContainerPort.parse(port)
                .orElseThrow(() ->
                        new IllegalArgumentException(Printable.quote(port) + " is not a port such as 80 or 53-udp")));
    }

    private MemberKey key(String target, Optional<ContainerPort> port, Map<ContainerPort, Endpoint> endpoints) {
        String text = path.relative(target);
        boolean isByAddress = text.startsWith(BalancerType.ALB.word() + "/") && text.endsWith(BY_ADDRESS);
        if (!isByAddress && MemberKey.hasMember(text)) {
            throw new IllegalArgumentException(
                    "a target ends with its class, single or multiple; the member is added to it");
        }
        BalancerKey balancer =
                BalancerKey.parse(isByAddress ? text.substring(0, text.length() - BY_ADDRESS.length()) : text);
        String member =
                switch (balancer.type()) {
                    case ALB -> {
                        Endpoint endpoint = endpoint(port, endpoints);
                        boolean isInstance = endpoint instanceof Endpoint.OnHost && !isByAddress;
                        yield new Member(isInstance ? instance() : address(endpoint), endpoint.port()).toString();
                    }
                    case ELB -> {
                        port.ifPresent(named -> endpoint(port, endpoints));
                        yield instance();
                    }
                    case ROUTE53 -> address(anyEndpoint(port, endpoints));
                };
        return new MemberKey(balancer, balancer.parseMember(member));
    }

    /** Selects an endpoint for its address alone, so the label needs no port if all ports have the same address. */
    private Endpoint anyEndpoint(Optional<ContainerPort> port, Map<ContainerPort, Endpoint> endpoints) {
        boolean hasOneAddress = endpoints.values().stream()
                        .map(endpoint -> endpoint.addresses(host))
                        .distinct()
                        .count()
                == 1;
        return endpoint(
                port.or(() ->
                        endpoints.keySet().stream().filter(any -> hasOneAddress).findAny()),
                endpoints);
    }

    private static Endpoint endpoint(Optional<ContainerPort> named, Map<ContainerPort, Endpoint> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException(
                    "the container has no published port; publish one with -p, or see --network");
        }
        if (named.isEmpty() && endpoints.size() > 1) {
            throw new IllegalArgumentException(
                    "the container has several ports (" + names(endpoints) + "); use the label rollcall.PORT.announce");
        }
        ContainerPort port = named.orElseGet(() -> endpoints.keySet().iterator().next());
        Endpoint endpoint = endpoints.get(port);
        if (endpoint == null) {
            throw new IllegalArgumentException(
                    "port " + port + " is not published; the container's ports are " + names(endpoints));
        }
        if (endpoint instanceof Endpoint.OnHost onHost
                && Bindings.isLoopback(onHost.binding().host())) {
            throw new IllegalArgumentException("port " + port + " is published only on "
                    + onHost.binding().host() + ", which other hosts cannot reach");
        }
        return endpoint;
    }

    private static String names(Map<ContainerPort, Endpoint> endpoints) {
        int shown = 10;
        return endpoints.keySet().stream()
                        .map(ContainerPort::toString)
                        .sorted()
                        .limit(shown)
                        .collect(Collectors.joining(", "))
                + (endpoints.size() > shown ? ", ..." : "");
    }

    private String instance() {
        return host.instanceId().orElseThrow();
    }

    private String address(Endpoint endpoint) {
        return endpoint.addresses(host).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(Host.NO_ADDRESS));
    }
}
