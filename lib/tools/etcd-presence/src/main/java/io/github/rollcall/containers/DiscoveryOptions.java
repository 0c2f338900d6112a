package io.github.rollcall.containers;

import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.DnsRecords;
import io.github.rollcall.containers.watch.PresenceOptions;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.Printable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options that connect containers to load balancers and to DNS. Use it as a {@code @Mixin}. All of it is off by default. */
@NullMarked
@Command(optionListHeading = "Load balancers, DNS and networks:%n")
public final class DiscoveryOptions extends OptionGroup {
    private static final String DEFAULT_DNS_PATH = "/skydns";
    private static final Duration DEFAULT_DNS_TTL = Duration.ofSeconds(10);

    @Option(
            names = "--announce",
            description =
                    "Write lbmanager's keys for containers that have the label rollcall.announce or rollcall.PORT.announce.")
    private boolean announce;

    @Option(
            names = "--config-path",
            paramLabel = "PATH",
            description = "The path of lbmanager's keys in etcd (default: " + ConfigPath.DEFAULT + ").")
    private @Nullable String configPath;

    @Option(
            names = "--dns",
            paramLabel = "DOMAIN",
            description = "Write records for CoreDNS's etcd plugin, so that SERVICE.DOMAIN resolves to the containers.")
    private @Nullable String domain;

    @Option(
            names = "--dns-path",
            paramLabel = "PATH",
            description = "The path that CoreDNS's etcd plugin reads (default: " + DEFAULT_DNS_PATH + ").")
    private @Nullable String dnsPath;

    @Option(
            names = "--dns-ttl",
            paramLabel = "DURATION",
            description = "How long clients may cache a DNS record (default: 10s).")
    private @Nullable Duration dnsTtl;

    @Option(
            names = "--network",
            paramLabel = "NAME",
            split = ",",
            description =
                    "For containers on this Docker network, publish their own address and their exposed ports. For 'host',"
                            + " publish the host's address. May be repeated; the first match is used.")
    private List<String> networks = List.of();

    /** Creates the options with their defaults. */
    public DiscoveryOptions() {}

    /** Returns the validated options, or throws a usage error that names an invalid option. */
    Discovery discovery() {
        check(announce || configPath == null, "--config-path requires --announce");
        check(domain != null || (dnsPath == null && dnsTtl == null), "--dns-path and --dns-ttl require --dns");
        networks.forEach(name -> check(
                !name.isEmpty() && name.chars().noneMatch(c -> c <= ' '),
                "--network is " + Printable.quote(name) + ": expected the name of a Docker network"));
        return new Discovery(announcePath(), dns(), networks);
    }

    /** Returns one sentence for each valid option that probably does not work as intended. */
    List<String> warnings() {
        // CoreDNS removes exactly one part of a key when it converts the key to a name.
        return dnsPath != null && withoutSuffix(dnsPath, "/").lastIndexOf('/') > 0
                ? List.of(
                        "--dns-path is " + Printable.quote(dnsPath)
                                + ", so CoreDNS returns SRV targets that do not resolve; see docs/etcd-presence-reference.md#dns")
                : List.of();
    }

    /** Returns lbmanager's path, or nothing without {@code --announce}. */
    private Optional<ConfigPath> announcePath() {
        return announce
                ? Optional.of(ConfigPath.of(configPath == null ? ConfigPath.DEFAULT : configPath))
                : Optional.empty();
    }

    /** Returns the builder of DNS records, or nothing without {@code --dns}. */
    private Optional<DnsRecords> dns() {
        if (domain == null) {
            return Optional.empty();
        }
        String name = withoutSuffix(domain, ".").toLowerCase(Locale.ROOT);
        check(
                !name.matches("\\d+\\.[\\d.]+(:\\d+)?") && IpAddress.canonical(name) == null,
                "--dns is " + Printable.quote(domain)
                        + ": expected the domain for the records, such as svc.example.com,"
                        + " and not the address of a DNS server");
        check(
                name.length() <= DnsRecords.LONGEST_DOMAIN
                        && Stream.of(name.split("\\.", -1))
                                .allMatch(label -> !label.isEmpty()
                                        && DnsRecords.label(label).equals(label)),
                "--dns is " + Printable.quote(domain) + ": expected a domain name such as svc.example.com, of at most "
                        + DnsRecords.LONGEST_DOMAIN + " characters");
        String path = dnsPath == null ? DEFAULT_DNS_PATH : withoutSuffix(dnsPath, "/");
        check(
                path.startsWith("/") && PresenceOptions.isPath(path.substring(1)),
                "--dns-path is " + Printable.quote(path) + ": expected a path such as " + DEFAULT_DNS_PATH);
        Duration ttl = dnsTtl == null ? DEFAULT_DNS_TTL : dnsTtl;
        // CoreDNS treats a TTL of 0 as unset.
        check(
                ttl.toSeconds() >= 1 && ttl.compareTo(Duration.ofDays(1)) <= 0,
                "--dns-ttl is out of range: expected 1s to 24h");
        return Optional.of(new DnsRecords(path, name, ttl));
    }

    private static String withoutSuffix(String text, String suffix) {
        return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text;
    }
}
