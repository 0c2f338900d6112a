package io.github.rollcall.command.names;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.EditDistance;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Resolves a host on the command line, which is an instance ID or ARN, a private address or DNS name, or a {@code Name} tag. */
@NullMarked
public final class HostNames {
    private static final String NAME = "Name";
    private static final int MOST_CANDIDATES = 10;
    private static final Pattern ARN = Pattern.compile("arn:[^:]+:ec2:([^:]+):[^:]*:instance/(i-\\w+)");
    private static final Pattern DNS_NAME = Pattern.compile("(?i)((?:ip|i)-[a-z0-9-]+\\.[a-z0-9.-]*[a-z])\\.?");

    private final AwsClients aws;
    private final CordonStore store;

    public HostNames(AwsClients aws, CordonStore store) {
        this.aws = aws;
        this.store = store;
    }

    /**
     * Returns the instance that is not terminated.
     *
     * @throws RollcallException with 78 if there is none or more than one
     */
    public InstanceCordons resolve(String typed) {
        return store.current(InstanceCordons.of(find(typed).orElseThrow(() -> unknown(typed.strip()))));
    }

    /**
     * Returns the instance that is not terminated, if there is one.
     *
     * @throws RollcallException with 78 if there is more than one, and with 64 for an ARN of another region
     */
    public Optional<Ec2Instance> find(String typed) {
        String text = typed.strip();
        List<Ec2Instance> found = matching(text);
        if (found.size() > 1) {
            throw new RollcallException(
                    ExitCode.CONFIG, Printable.quote(text) + " is ambiguous: write the ID of " + list(found));
        }
        return found.stream().findFirst();
    }

    /** Returns true if a text has the form of an instance ID or ARN, an address or a private DNS name. */
    public static boolean looksLikeHost(String typed) {
        String text = typed.strip();
        return text.matches("i-\\p{XDigit}+")
                || IpAddress.canonical(text) != null
                || ARN.matcher(text).matches()
                || DNS_NAME.matcher(text).matches();
    }

    private List<Ec2Instance> matching(String text) {
        String address = IpAddress.canonical(text);
        if (address != null) {
            return store.withAddress(address).stream()
                    .map(InstanceCordons::instance)
                    .toList();
        }
        Matcher arn = ARN.matcher(text);
        if (arn.matches()) {
            if (!arn.group(1).equals(aws.region())) {
                throw new RollcallException(
                        ExitCode.USAGE,
                        Printable.quote(text) + " is not in the region " + aws.region() + "; give the option --region "
                                + Printable.escape(arn.group(1)));
            }
            return alive("instance-id", arn.group(2));
        }
        List<Ec2Instance> found = byIdOrName(text);
        Matcher dnsName = DNS_NAME.matcher(text);
        return found.isEmpty() && dnsName.matches()
                ? alive("private-dns-name", dnsName.group(1).toLowerCase(Locale.ROOT))
                : found;
    }

    private List<Ec2Instance> byIdOrName(String text) {
        List<Ec2Instance> byId = text.startsWith("i-") ? alive("instance-id", text) : List.of();
        // A filter would read * and ? in a name as wildcards.
        return (byId.isEmpty() && !text.isEmpty() ? alive("tag:" + NAME, text) : byId)
                .stream()
                        .filter(instance -> text.equals(instance.id())
                                || text.equals(instance.tags().get(NAME)))
                        .toList();
    }

    private List<Ec2Instance> alive(String filter, String value) {
        return Ec2Reader.of(aws).instances(new Ec2Reader.Filter(filter, List.of(value))).stream()
                .filter(instance -> !instance.state().isGone())
                .toList();
    }

    private RollcallException unknown(String text) {
        List<Ec2Instance> candidates = Ec2Reader.of(aws).all().stream()
                .filter(instance -> !instance.state().isGone())
                .map(instance -> Map.entry(
                        instance,
                        Stream.concat(
                                        Stream.of(instance.id(), instance.tags().getOrDefault(NAME, instance.id())),
                                        instance.ips().stream())
                                .mapToInt(name -> EditDistance.between(text, name))
                                .min()
                                .orElseThrow()))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        return new RollcallException(
                ExitCode.CONFIG,
                "there is no host " + Printable.quote(text) + " in " + aws.region()
                        + "; a host is an instance ID or ARN, a private address, a private DNS name or a Name tag; "
                        + (candidates.isEmpty()
                                ? "check the region and the profile"
                                : "the region has " + list(candidates)));
    }

    private static String list(List<Ec2Instance> instances) {
        return instances.stream()
                        .limit(MOST_CANDIDATES)
                        .map(HostNames::describe)
                        .collect(Collectors.joining(", "))
                + (instances.size() > MOST_CANDIDATES ? " and " + (instances.size() - MOST_CANDIDATES) + " more" : "");
    }

    /** Returns a text such as {@code i-0123 (web-3, 10.0.0.5)}. */
    public static String describe(Ec2Instance instance) {
        String details = Stream.concat(
                        Stream.ofNullable(instance.tags().get(NAME)),
                        instance.ips().stream().limit(1))
                .filter(detail -> !detail.isEmpty() && !detail.equals(instance.id()))
                .map(Printable::escape)
                .collect(Collectors.joining(", "));
        return instance.id() + (details.isEmpty() ? "" : " (" + details + ")");
    }
}
