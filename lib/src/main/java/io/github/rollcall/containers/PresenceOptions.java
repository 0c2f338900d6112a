package io.github.rollcall.containers;

import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** Which containers are published, under which keys, and how. Part of a command by {@code @Mixin}; not changed once parsed. */
public final class PresenceOptions extends OptionGroup {
    private static final String SEGMENTS = "[^/\\s\\p{Cntrl}]+(/[^/\\s\\p{Cntrl}]+)*";

    @Option(
            names = "--container",
            paramLabel = "NAME",
            split = ",",
            description = "A container; may be repeated. It need not exist yet.")
    List<String> names = List.of();

    @Option(names = "--all", description = "All containers.")
    private boolean all;

    @Option(
            names = "--label",
            paramLabel = "KEY[=VALUE]",
            description = "Of these only those with this label; may be repeated.")
    List<String> labels = List.of();

    @Option(names = "--prefix", paramLabel = "P", description = "Put P before each container's name: ROOT/P/NAME/PORT.")
    private String prefix;

    @Option(
            names = "--root",
            paramLabel = "KEY",
            defaultValue = "/containers",
            description = "Where the keys begin (default: ${DEFAULT-VALUE}).")
    private String root;

    @Option(
            names = "--host-ip",
            paramLabel = "ADDRESS",
            description =
                    "What a port on every address of the host is published as (default: the address of the host on"
                            + " Docker's bridge).")
    private String hostIp;

    @Option(names = "--ignore-health", description = "Publish containers whatever their health checks say.")
    boolean ignoreHealth;

    @Option(
            names = "--withdraw-on-stop-signal",
            description = "Withdraw a container when it is sent a stop signal, not only when it has stopped.")
    boolean withdrawOnStopSignal;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description = "How long keys outlive this tool (default: ${DEFAULT-VALUE}).")
    Duration ttl;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How often everything is compared, beside what Docker's events tell (default:"
                    + " ${DEFAULT-VALUE}).")
    Duration interval;

    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long a removal that fails is retried at the end (default: ${DEFAULT-VALUE}).")
    Duration stopTimeout;

    /** @throws RollcallException usage, with a sentence that names the option, when one cannot be used */
    void check() {
        check(all == names.isEmpty(), "which containers? Give --container NAME, or --all");
        check(all || labels.isEmpty(), "--label goes with --all");
        // As Docker has it; a name is part of keys.
        names.forEach(name -> check(
                name.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]*"),
                "--container is '" + name + "': expected a container's name"));
        labels.forEach(label ->
                check(label.matches("[^=\\s]+(=.*)?"), "--label is '" + label + "': expected KEY or KEY=VALUE"));
        check(root.matches("/" + SEGMENTS), "--root is '" + root + "': expected a key such as /containers");
        check(
                prefix == null || prefix.matches(SEGMENTS),
                "--prefix is '" + prefix + "': expected a name such as web or eu/web");
        check(hostIp == null || hostIp() != null, "--host-ip is '" + hostIp + "': expected an address");
        check(
                ttl.toSeconds() >= 3 && ttl.compareTo(Duration.ofDays(1)) <= 0,
                "--ttl is out of range: expected 3s to 24h");
        check(interval.toMillis() >= 1_000, "--interval is less than 1s");
    }

    String root() {
        return root + (prefix == null ? "" : "/" + prefix);
    }

    /** What stands for every address of the host, or null for the host's address on Docker's bridge. */
    String hostIp() {
        return hostIp == null ? null : IpAddress.canonical(hostIp);
    }

    /** Whether one that Docker has found is meant: a name filter of Docker's is no exact match. */
    boolean includes(PublishedPorts container) {
        return !container.name().isEmpty() && (names.isEmpty() || names.contains(container.name()));
    }
}
