package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.aws.internal.Ec2Tags;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Reads and writes the cordons of one script in the configured region, and renews those under which it works. A host is an instance, or
 * the stand-in for an address of no instance, whose cordons last only as long as the script. Thread-safe.
 */
@NullMarked
public final class CordonStore {
    private static final int LONGEST_OWNER = 64;

    private final AwsClients aws;
    private final Timeline time;
    private final TagView view;

    /** Holds the hosts of each cordon that is being renewed. Its lock keeps a renewal from following the cordon's last write. */
    private final Map<String, Map<String, InstanceCordons>> renewed = new HashMap<>();

    private final Set<String> ownIds = ConcurrentHashMap.newKeySet();
    private volatile Optional<String> owner = Optional.empty();

    /** Creates the store without making a request. */
    public CordonStore(AwsClients aws, Timeline time) {
        this.aws = aws;
        this.time = time;
        view = new TagView(time);
    }

    private CordonReader reader() {
        return new CordonReader(aws, aws.region());
    }

    private Ec2Tags tags() {
        return new Ec2Tags(Ec2Query.of(aws, aws.region()));
    }

    /** Returns an instance that EC2 knows. */
    public Optional<InstanceCordons> instance(String id) {
        return reader().ofInstance(id).map(found -> view.of(found.instance()));
    }

    /** Returns the instances that have a private address, in any VPC. */
    public List<InstanceCordons> withAddress(String address) {
        String filter = address.contains(":")
                ? "network-interface.ipv6-addresses.ipv6-address"
                : "network-interface.addresses.private-ip-address";
        return Ec2Reader.of(aws).instances(new Ec2Reader.Filter(filter, List.of(address))).stream()
                .filter(instance -> !instance.state().isGone())
                .map(view::of)
                .toList();
    }

    /** Returns the host of a member's ID or canonical address. */
    public InstanceCordons hostOf(String id, Optional<String> vpc) {
        List<InstanceCordons> found =
                IpAddress.canonical(id) == null ? instance(id).stream().toList() : withAddress(id);
        return found.stream()
                .filter(host -> host.owns(id, vpc) && !host.instance().state().isGone())
                .findFirst()
                .orElseGet(() -> standIn(id, vpc));
    }

    /** Returns the stand-in for an ID or address, without making a request. */
    public InstanceCordons standIn(String id, Optional<String> vpc) {
        return view.of(TagView.standIn(id, vpc));
    }

    /** Returns true if colleagues and tools can see the cordons of a host. */
    public static boolean isInEc2(InstanceCordons host) {
        return !TagView.isStandIn(host.instance());
    }

    /** Reads a host again. One that EC2 no longer lists keeps its last known state. */
    public InstanceCordons current(InstanceCordons host) {
        return (isInEc2(host) ? instance(host.id()) : Optional.<InstanceCordons>empty())
                .orElseGet(() -> view.of(host.instance()));
    }

    public RegionCordons region() {
        return view.of(reader().ofRegion());
    }

    /** Returns the present time by the clock of AWS. */
    public Instant now() {
        return reader().now();
    }

    /** Returns what has become of a cordon's script. This script may end its own lasting cordons as if it had finished. */
    public Run run(Cordon cordon) {
        Run run = cordon.run(now());
        return run == Run.RUNNING && isOwn(cordon) && cordon.kind() == Cordon.Kind.LASTING ? Run.FINISHED : run;
    }

    /** Returns true if this script has created the cordon. */
    public boolean isOwn(Cordon cordon) {
        return ownIds.contains(cordon.id());
    }

    public String newId() {
        String id = HexFormat.of().toHexDigits((int) (long) (time.random() * (1L << Integer.SIZE)));
        ownIds.add(id);
        return id;
    }

    /** Returns the last part of the caller's ARN. A host that cannot reach STS must still be able to take an instance out. */
    public String owner() {
        if (owner.isEmpty()) {
            String name = "unknown";
            try {
                String arn = SingleAttempt.of(() -> AwsErrors.translate(
                                () -> aws.client(StsClient.builder()).getCallerIdentity(SingleAttempt::ifRequested)))
                        .arn();
                name = Objects.requireNonNullElse(arn, name)
                        .replaceFirst(".*[:/]", "")
                        .replaceAll("[^\\w+=,.@-]", "_");
            } catch (RollcallException e) {
                Log.of("sts").debug("cannot name the cordon's owner: " + e.getMessage());
            }
            owner = Optional.of(name.substring(0, Math.min(name.length(), LONGEST_OWNER)));
        }
        return owner.orElseThrow();
    }

    /** Writes a cordon, and then deletes those of its tags that no longer apply. It must have all members that the host showed. */
    public void save(InstanceCordons host, Cordon cordon) {
        Map<String, String> wanted = CordonTags.format(host.id(), cordon);
        if (cordon.renewed().isEmpty()) {
            stopRenewing(host, cordon.id());
        }
        create(host, wanted);
        delete(host, key -> CordonTags.isOf(cordon.id(), key) && !wanted.containsKey(key));
    }

    /** Adds members to a cordon, whoever else writes it. */
    public void addMembers(InstanceCordons host, String id, List<Removed> members) {
        create(host, CordonTags.members(host.id(), id, members));
    }

    public void delete(InstanceCordons host, String id) {
        stopRenewing(host, id);
        delete(host, key -> CordonTags.isOf(id, key));
        view.noteEnd(host.instance(), id);
    }

    private void delete(InstanceCordons host, Predicate<String> isDeleted) {
        List<String> keys =
                view.keys(host.instance()).stream().filter(isDeleted).toList();
        if (isInEc2(host)) {
            tags().delete(host.id(), keys);
        }
        view.note(host.instance(), Map.of(), keys);
    }

    private void create(InstanceCordons host, Map<String, String> created) {
        try {
            if (isInEc2(host)) {
                tags().create(List.of(host.id()), created);
            }
        } catch (RollcallException e) {
            if (e.isTransient()) {
                // EC2 may have applied the request, so a later deletion must include these keys.
                view.note(host.instance(), created, List.of());
            }
            throw e;
        }
        view.note(host.instance(), created, List.of());
    }

    /** Fails if a cordon could be written but never ended. It deletes a tag that does not exist. */
    public void checkThatCordonsCanEnd(InstanceCordons host) {
        if (isInEc2(host)) {
            tags().delete(host.id(), List.of(CordonTags.PREFIX + "permission"));
        }
    }

    /** Renews a cordon in the background, until it is deleted or saved without a renewal. */
    public void keepRenewing(InstanceCordons host, String id) {
        synchronized (renewed) {
            if (!renewed.containsKey(id)) {
                time.repeat("cordon", Cordon.RENEWAL, () -> renew(id));
            }
            renewed.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(host.id(), host);
        }
    }

    /** Returns false if this script has ended the cordon on the host, or has given it up. */
    public boolean isRenewing(InstanceCordons host, String id) {
        synchronized (renewed) {
            return renewed.getOrDefault(id, Map.of()).containsKey(host.id());
        }
    }

    public void stopRenewing(InstanceCordons host, String id) {
        synchronized (renewed) {
            Optional.ofNullable(renewed.get(id)).ifPresent(hosts -> hosts.remove(host.id()));
        }
    }

    /** One request renews a cordon on all its instances, so that a list of a hundred members stays within EC2's limit. */
    private boolean renew(String id) {
        synchronized (renewed) {
            Collection<InstanceCordons> hosts =
                    renewed.getOrDefault(id, Map.of()).values();
            if (hosts.isEmpty()) {
                renewed.remove(id);
                return false;
            }
            Map<String, String> tag = CordonTags.renewal(id, now());
            hosts.forEach(host -> view.note(host.instance(), tag, List.of()));
            List<String> instances = hosts.stream()
                    .filter(CordonStore::isInEc2)
                    .map(InstanceCordons::id)
                    .toList();
            try {
                var _ = SingleAttempt.of(() -> {
                    instances.stream().gather(Gatherers.windowFixed(100)).forEach(part -> tags().create(part, tag));
                    return true;
                });
            } catch (RollcallException e) {
                Log.of("ec2").debug("cannot renew the cordon: " + e.getMessage());
            }
            return true;
        }
    }
}
