package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.ContainerPort;
import io.github.rollcall.containers.docker.ListedContainer;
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
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Translates the labels {@code rollcall.announce} and {@code rollcall.PORT.announce} into lbmanager's keys. */
@NullMarked
public final class AnnounceLabels {
    /** The limit keeps the keys of a container within one etcd transaction. */
    public static final int MOST_TARGETS = 32;

    private static final String SUFFIX = ".announce";
    private static final String BY_ADDRESS = "/ip";
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private final ConfigPath path;
    private final Host host;
    private final Endpoints all;
    private final Map<ContainerPort, Endpoint> endpoints;
    private final Findings findings;

    /** Creates the reader for one container, which reports each ignored label or target to the findings. */
    AnnounceLabels(ConfigPath path, Host host, Endpoints endpoints, Findings findings) {
        this.path = path;
        this.host = host;
        this.all = endpoints;
        this.endpoints = endpoints.forLoadBalancers();
        this.findings = findings;
    }

    /** Returns true if a label seems to name a target of class {@code single}. */
    static boolean mentionsSingle(Map<String, String> labels) {
        return labels.entrySet().stream()
                .anyMatch(label ->
                        label.getKey().endsWith(SUFFIX) && label.getValue().contains("/single"));
    }

    /** Returns true if a container has a label for a target, whether or not the target can be resolved at the moment. */
    public static boolean asksForTarget(ListedContainer container) {
        return !container.isOneOff()
                && OwnLabel.readAll(container.labels(), Set.of(), malformed -> {}).stream()
                        .anyMatch(label -> label.kind() == OwnLabel.Kind.ANNOUNCE);
    }

    /** Returns the announcements of all valid targets. */
    List<Announcement> read(List<OwnLabel> labels) {
        Set<Announcement> announcements = new LinkedHashSet<>();
        int count = 0;
        for (OwnLabel label : labels) {
            List<String> targets = SEPARATOR
                    .splitAsStream(label.value())
                    .filter(target -> !target.isEmpty())
                    .limit(MOST_TARGETS + 1)
                    .toList();
            count += targets.size();
            if (count > MOST_TARGETS) {
                findings.problem("label " + Printable.quote(label.name())
                        + " and those after it are ignored: a container can have at most " + MOST_TARGETS + " targets");
                break;
            }
            if (targets.isEmpty()) {
                findings.problem(label.ignored("it names no target"));
            }
            for (String target : targets) {
                try {
                    announcements.add(new Announcement(path, key(target, label.port())));
                } catch (IllegalArgumentException e) {
                    findings.problem("label " + Printable.quote(label.name()) + ": " + Printable.quote(target)
                            + " is ignored: " + e.getMessage());
                }
            }
        }
        return withoutRivals(announcements);
    }

    /** Drops a second key of a load balancer in class {@code single}, because lbmanager would delete one of the two. */
    private List<Announcement> withoutRivals(Set<Announcement> announcements) {
        List<Announcement> kept = new ArrayList<>();
        for (Announcement next : announcements) {
            boolean isRival = kept.stream()
                    .anyMatch(first -> (first.isSingle() || next.isSingle())
                            && first.singlePrefix().equals(next.singlePrefix()));
            if (isRival) {
                findings.problem(next.member() + " is ignored: a load balancer of class " + MemberClass.SINGLE.word()
                        + " can have only one key");
            } else {
                kept.add(next);
            }
        }
        return kept;
    }

    private MemberKey key(String target, Optional<ContainerPort> port) {
        String text = path.relative(target);
        boolean isByAddress = text.startsWith(BalancerType.ALB.word() + "/") && text.endsWith(BY_ADDRESS);
        if (!isByAddress && MemberKey.hasMember(text)) {
            throw new IllegalArgumentException(
                    "a target ends with its class, single or multiple; the member is added to it");
        }
        BalancerKey balancer =
                BalancerKey.parse(isByAddress ? text.substring(0, text.length() - BY_ADDRESS.length()) : text);
        String member = switch (balancer.type()) {
            case ALB -> {
                ContainerPort selected = select(port);
                Endpoint endpoint = reachable(selected);
                boolean isInstance = endpoint instanceof Endpoint.OnHost && !isByAddress;
                if (isInstance) {
                    requireOnInstance(selected, endpoint);
                }
                yield new Member(isInstance ? instance() : address(endpoint), endpoint.port()).toString();
            }
            case ELB -> {
                // Without a port in the label, another process of the host may serve the listener's port.
                port.ifPresent(named -> requireOnInstance(named, reachable(named)));
                yield instance();
            }
            case ROUTE53 -> address(reachable(select(port.or(this::anyPort))));
        };
        return new MemberKey(balancer, balancer.parseMember(member));
    }

    /** Returns any port if all ports have the same address. A label that needs only the address can then omit the port. */
    private Optional<ContainerPort> anyPort() {
        long addresses = endpoints.values().stream()
                .map(endpoint -> endpoint.addresses(host))
                .distinct()
                .count();
        return addresses == 1 ? endpoints.keySet().stream().findAny() : Optional.empty();
    }

    private ContainerPort select(Optional<ContainerPort> named) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException(all.whyNone());
        }
        if (named.isEmpty() && endpoints.size() > 1) {
            throw new IllegalArgumentException("the container has several ports (" + Endpoints.names(endpoints)
                    + "); use the label rollcall.PORT.announce");
        }
        return named.orElseGet(() -> endpoints.keySet().iterator().next());
    }

    private Endpoint reachable(ContainerPort port) {
        Endpoint endpoint = endpoints.get(port);
        if (endpoint == null) {
            throw new IllegalArgumentException(all.whyMissing(port, endpoints));
        }
        Optional<String> unreachable = all.whyUnreachable(port, endpoint);
        if (unreachable.isPresent()) {
            throw new IllegalArgumentException(unreachable.get());
        }
        all.ipVersionWarning(port, endpoint).ifPresent(findings::warning);
        all.network()
                .filter(network -> endpoint instanceof Endpoint.OnNetwork
                        && all.reachability().isBridge(network.name()))
                .ifPresent(network -> findings.warning("the announced address is on the bridge network "
                        + network.name() + ", which other hosts reach only through a route to this host; "
                        + Endpoints.SEE_ANNOUNCED_PORTS));
        return endpoint;
    }

    /** A load balancer sends the traffic for an instance to the instance's primary address. */
    private void requireOnInstance(ContainerPort port, Endpoint endpoint) {
        if (!(endpoint instanceof Endpoint.OnHost onHost)) {
            return;
        }
        String bound =
                "port " + port + " is published only on " + onHost.binding().host();
        if (all.reachability().missesInstance(onHost.binding())) {
            throw new IllegalArgumentException(bound + ", but the load balancer connects to "
                    + String.join(" or ", new TreeSet<>(host.primaryAddresses())));
        }
        if (all.reachability().mayMissInstance(onHost.binding())) {
            findings.warning(bound
                    + ", which may not be the instance's primary address; specify --private-ip to have this checked");
        }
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
