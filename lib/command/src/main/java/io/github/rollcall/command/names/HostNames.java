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
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Resolves a host on the command line, which is an instance ID, a private address or a {@code Name} tag. */
@NullMarked
public final class HostNames {
    private static final String NAME = "Name";
    private static final int MOST_CANDIDATES = 10;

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
        String text = typed.strip();
        String address = IpAddress.canonical(text);
        List<Ec2Instance> found = address == null
                ? byIdOrName(text)
                : store.withAddress(address).stream()
                        .map(InstanceCordons::instance)
                        .toList();
        if (found.size() > 1) {
            throw new RollcallException(
                    ExitCode.CONFIG, Printable.quote(text) + " is ambiguous: write the ID of " + list(found));
        }
        if (found.isEmpty()) {
            throw unknown(text);
        }
        return store.current(InstanceCordons.of(found.getFirst()));
    }

    private List<Ec2Instance> byIdOrName(String text) {
        List<Ec2Instance> byId = text.startsWith("i-") ? alive("instance-id", text) : List.of();
        // A filter would read * and ? in a name as wildcards.
        return Stream.of(byId)
                .flatMap(found ->
                        found.isEmpty() && !text.isEmpty() ? alive("tag:" + NAME, text).stream() : found.stream())
                .filter(instance -> text.equals(instance.id())
                        || text.equals(instance.tags().get(NAME)))
                .toList();
    }

    private List<Ec2Instance> alive(String filter, String... values) {
        return Ec2Reader.of(aws).instances(new Ec2Reader.Filter(filter, List.of(values))).stream()
                .filter(instance -> !instance.state().isGone())
                .toList();
    }

    private RollcallException unknown(String text) {
        List<Ec2Instance> candidates =
                alive("instance-state-name", "pending", "running", "stopping", "stopped").stream()
                        .map(instance -> Map.entry(
                                instance,
                                Stream.concat(
                                                Stream.of(
                                                        instance.id(),
                                                        instance.tags().getOrDefault(NAME, instance.id())),
                                                instance.ips().stream())
                                        .mapToInt(name -> EditDistance.between(text, name))
                                        .min()
                                        .orElseThrow()))
                        .sorted(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .toList();
        return new RollcallException(
                ExitCode.CONFIG,
                "there is no host " + Printable.quote(text) + " in " + aws.region() + "; "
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
