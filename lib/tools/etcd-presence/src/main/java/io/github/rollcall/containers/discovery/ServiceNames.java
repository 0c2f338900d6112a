package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.ContainerDetails;
import io.github.rollcall.containers.docker.ContainerPort;
import io.github.rollcall.containers.docker.LabelNames;
import io.github.rollcall.containers.docker.RunningContainer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the labels and variables that name a container's service in DNS, or keep it out of DNS. */
@NullMarked
final class ServiceNames {
    private static final Pattern REGISTRATOR_PORT =
            Pattern.compile(LabelNames.REGISTRATOR_PREFIX + "(\\d{1,5})_(NAME|IGNORE)");

    private final RunningContainer container;
    private final List<OwnLabel> own;

    /** Registrator's settings. A label takes precedence over a variable. */
    private final Map<String, String> settings = new TreeMap<>();

    ServiceNames(RunningContainer container, ContainerDetails details, List<OwnLabel> own) {
        this.container = container;
        this.own = own;
        settings.putAll(details.variables());
        settings.putAll(container.listed().labels());
        settings.values().removeIf(String::isBlank);
    }

    boolean isIgnored(Optional<ContainerPort> port) {
        return registrator(port, "IGNORE").isPresent();
    }

    /** Returns the name that a label or a variable sets. A setting with the port takes precedence over one without. */
    Optional<String> chosen(Optional<ContainerPort> port) {
        return ownLabel(port).or(() -> ownLabel(Optional.empty())).or(() -> registrator(port, "NAME"));
    }

    /** Returns the name of the Compose service, or else the name of the container. */
    String byDefault() {
        return settings.getOrDefault(LabelNames.COMPOSE_SERVICE, container.name());
    }

    private Optional<String> ownLabel(Optional<ContainerPort> port) {
        return own.stream()
                .filter(label -> label.port().equals(port))
                .map(OwnLabel::value)
                .findFirst();
    }

    private Optional<String> registrator(Optional<ContainerPort> port, String setting) {
        return port.map(p -> settings.get(LabelNames.REGISTRATOR_PREFIX + p.number() + "_" + setting))
                .or(() -> Optional.ofNullable(settings.get(LabelNames.REGISTRATOR_PREFIX + setting)));
    }

    /** Reports the settings that apply to no port with a DNS record. */
    void reportUnused(Endpoints endpoints, Findings findings) {
        if (isIgnored(Optional.empty())) {
            return;
        }
        own.forEach(label ->
                whyUnused(label.port(), endpoints).ifPresent(reason -> findings.problem(label.ignored(reason))));
        Map<ContainerPort, Endpoint> ports = endpoints.forDns();
        for (String name : settings.keySet()) {
            Matcher setting = REGISTRATOR_PORT.matcher(name);
            if (setting.matches() && !ports.isEmpty()) {
                // Images often set these for ports that are not published, so this is only a warning.
                ContainerPort.parse(setting.group(1))
                        .filter(port -> ports.keySet().stream().noneMatch(other -> other.number() == port.number()))
                        .ifPresent(
                                port -> findings.warning(name + " is ignored: " + endpoints.whyMissing(port, ports)));
            }
        }
    }

    private static Optional<String> whyUnused(Optional<ContainerPort> named, Endpoints endpoints) {
        Map<ContainerPort, Endpoint> ports = endpoints.forDns();
        if (named.isPresent()) {
            Endpoint endpoint = ports.get(named.get());
            return endpoint == null
                    ? Optional.of(endpoints.whyMissing(named.get(), ports))
                    : endpoints.whyNoRecord(named.get(), endpoint);
        }
        if (ports.isEmpty()) {
            return endpoints.network().isPresent() ? Optional.empty() : Optional.of(endpoints.whyNone());
        }
        List<String> unreachable = ports.entrySet().stream()
                .flatMap(port -> endpoints.whyNoRecord(port.getKey(), port.getValue()).stream())
                .sorted()
                .toList();
        return unreachable.size() == ports.size() ? Optional.of(unreachable.get(0)) : Optional.empty();
    }
}
