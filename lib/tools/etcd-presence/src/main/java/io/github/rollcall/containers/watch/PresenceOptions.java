package io.github.rollcall.containers.watch;

import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Which containers are published, under which keys, and how. Part of a command by {@code @Mixin}; not changed once parsed. */
public final class PresenceOptions extends OptionGroup {
    private static final int LONGEST_PATH = 1_024;

    @Option(
            names = "--container",
            paramLabel = "NAME",
            split = ",",
            description = "Publish this container. May be repeated. The container need not exist yet.")
    public List<String> names = List.of();

    @Option(names = "--all", description = "Publish all containers.")
    private boolean all;

    @Option(
            names = "--label",
            paramLabel = "KEY[=VALUE]",
            description = "With --all, publish only containers that have this label. May be repeated; all must match.")
    public List<String> labels = List.of();

    @Option(
            names = "--prefix",
            paramLabel = "P",
            description = "Insert P before each container's name: ROOT/P/NAME/PORT.")
    private String prefix;

    @Option(
            names = "--root",
            paramLabel = "KEY",
            defaultValue = "/containers",
            description = "The path of the keys in etcd (default: ${DEFAULT-VALUE}).")
    private String root;

    @Option(
            names = "--host-ip",
            paramLabel = "ADDRESS",
            description =
                    "The address to publish for a port that is bound to every address of the host (default: the host's"
                            + " address on Docker's bridge; for DNS records and load balancers, the instance's private address).")
    private String hostIp;

    @Option(names = "--ignore-health", description = "Publish containers regardless of their health checks.")
    public boolean ignoreHealth;

    @Option(
            names = "--withdraw-on-stop-signal",
            description = "Withdraw a container as soon as it receives a stop signal.")
    boolean withdrawOnStopSignal;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description = "How long the keys stay after this tool or its host dies (default: ${DEFAULT-VALUE}).")
    public Duration ttl;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How often Docker and etcd are read again, in addition to Docker's events (default:"
                    + " ${DEFAULT-VALUE}).")
    public Duration interval;

    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long a failed deletion is retried when this tool stops (default: ${DEFAULT-VALUE}).")
    public Duration stopTimeout;

    /** @throws RollcallException usage, with a sentence that names the option, when one cannot be used */
    public void check() {
        check(all || !names.isEmpty(), "no containers are selected: specify --container NAME or --all");
        check(!all || names.isEmpty(), "--container and --all cannot be used together");
        check(all || labels.isEmpty(), "--label requires --all");
        // As Docker has it; a name is part of keys.
        names.forEach(name -> check(
                name.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]*"),
                "--container is '" + name + "': expected a container's name"));
        labels.forEach(label ->
                check(label.matches("[^=\\s]+(=.*)?"), "--label is '" + label + "': expected KEY or KEY=VALUE"));
        check(
                root.startsWith("/") && isPath(root.substring(1)),
                "--root is '" + root + "': expected a key such as /containers");
        check(prefix == null || isPath(prefix), "--prefix is '" + prefix + "': expected a name such as web or eu/web");
        check(hostIp == null || hostIp() != null, "--host-ip is '" + hostIp + "': expected an address");
        check(
                ttl.toSeconds() >= 3 && ttl.compareTo(Duration.ofDays(1)) <= 0,
                "--ttl is out of range: expected 3s to 24h");
        check(interval.toMillis() >= 1_000, "--interval is less than 1s");
    }

    /** Returns true if the text is one or more non-empty segments between slashes, without spaces or control characters. */
    public static boolean isPath(String text) {
        return text.length() <= LONGEST_PATH
                && !("/" + text + "/").contains("//")
                && text.chars().allMatch(c -> c > ' ' && c != 0x7f);
    }

    public String root() {
        return root + (prefix == null ? "" : "/" + prefix);
    }

    /** What stands for every address of the host, or null for the host's address on Docker's bridge. */
    public String hostIp() {
        return hostIp == null ? null : IpAddress.canonical(hostIp);
    }

    /** Whether one that Docker has found is meant: a name filter of Docker's is no exact match. */
    public boolean includes(PublishedPorts container) {
        return !container.name().isEmpty() && (names.isEmpty() || names.contains(container.name()));
    }

    public Map<String, String> variables() {
        return environment();
    }
}
