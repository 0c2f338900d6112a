package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.aws.internal.Ec2Tags;
import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.MissedRoll;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Reads and writes the cordons of one script in the configured region, and renews those under which it works. A host is an instance, or
 * the stand-in for an address of no instance, whose cordons last only as long as the script. Thread-safe.
 */
@NullMarked
public final class CordonStore {
    private static final int LONGEST_OWNER = 64;

    /** A list of a hundred addresses of no instance must not read the whole region a hundred times. */
    private static final Duration PREFIXES_LIFE = Duration.ofSeconds(30);

    private record Prefixes(Stamp at, List<Ec2Instance> instances) {}

    private final AwsClients aws;
    private final Timeline time;
    private final TagView view;

    private final CordonLeases leases;
    private final RequestBudget creations;
    private final RequestBudget deletions;

    /** Keeps a renewal from following the last write of its cordon. */
    private final Object renewalLock = new Object();

    private final OutageLog renewalOutage = new OutageLog(Log.of("ec2"));
    private boolean isRenewalStarted;
    private final Set<String> ownIds = ConcurrentHashMap.newKeySet();
    private volatile Optional<Prefixes> prefixes = Optional.empty();
    private volatile Optional<String> owner = Optional.empty();

    /** Creates the store without making a request. */
    public CordonStore(AwsClients aws, Timeline time) {
        this.aws = aws;
        this.time = time;
        view = new TagView(time);
        leases = new CordonLeases(time);
        creations = tagBudget(time);
        deletions = tagBudget(time);
    }

    /** EC2 has a bucket of 100 requests for each action on tags, which refills at 10 per second. Renewals and other runs need the rest. */
    private static RequestBudget tagBudget(Timeline time) {
        return new RequestBudget(7, 50, time::nanoTime, time::await);
    }

    private CordonReader reader() {
        return new CordonReader(aws, aws.region());
    }

    private Ec2Tags tags() {
        return new Ec2Tags(Ec2Query.of(aws, aws.region()));
    }

    /** Returns an instance that EC2 knows. */
    public Optional<InstanceCordons> instance(String id) {
        return reader().ofInstance(id).map(found -> seen(found.instance()));
    }

    /** Adds this run's recent writes to a response, and notes what the response says about its cordons. */
    private InstanceCordons seen(Ec2Instance listed) {
        InstanceCordons current = view.of(listed);
        leases.noteRead(InstanceCordons.of(listed), current, now());
        return current;
    }

    /** Returns those of some instances that EC2 knows. */
    public List<InstanceCordons> instances(Collection<String> ids) {
        return ids.isEmpty()
                ? List.of()
                : Ec2Reader.of(aws).instances(new Ec2Reader.Filter("instance-id", List.copyOf(ids))).stream()
                        .filter(instance -> ids.contains(instance.id()))
                        .map(this::seen)
                        .toList();
    }

    /** Returns the instances that have a private address or a prefix with that address, in any VPC. */
    public List<InstanceCordons> withAddress(String address) {
        return withAddresses(List.of(address));
    }

    /** EC2 cannot search for an address of a prefix, so all instances are read if an address is not found. */
    private List<InstanceCordons> withAddresses(List<String> addresses) {
        List<Ec2Instance> found = new ArrayList<>();
        addresses.stream()
                .collect(Collectors.groupingBy(address -> address.contains(":")
                        ? "network-interface.ipv6-addresses.ipv6-address"
                        : "network-interface.addresses.private-ip-address"))
                .forEach((filter, values) ->
                        found.addAll(Ec2Reader.of(aws).instances(new Ec2Reader.Filter(filter, values))));
        found.removeIf(instance -> instance.state().isGone());
        List<HostAddresses> known = found.stream().map(HostAddresses::of).toList();
        if (addresses.stream().anyMatch(address -> known.stream().noneMatch(host -> host.has(address)))) {
            withPrefixes().stream()
                    .filter(instance ->
                            found.stream().noneMatch(other -> other.id().equals(instance.id())))
                    .filter(instance -> addresses.stream().anyMatch(HostAddresses.of(instance)::has))
                    .toList()
                    .forEach(found::add);
        }
        return found.stream().map(view::of).toList();
    }

    private List<Ec2Instance> withPrefixes() {
        Optional<Prefixes> recent = prefixes.filter(read -> !read.at().isOlderThan(PREFIXES_LIFE, time));
        Prefixes read = recent.orElseGet(() -> new Prefixes(
                Stamp.of(time),
                Ec2Reader.of(aws).all().stream()
                        .filter(instance -> !instance.prefixes().isEmpty()
                                && !instance.state().isGone())
                        .toList()));
        prefixes = Optional.of(read);
        return read.instances();
    }

    /** Returns the host of a member's ID or canonical address. */
    public InstanceCordons hostOf(String id, Optional<String> vpc) {
        return Objects.requireNonNull(hostsOf(Map.of(id, vpc)).get(id));
    }

    /**
     * Returns the hosts of many members with few requests.
     *
     * @param members the VPC in which each ID or canonical address is resolved
     */
    public Map<String, InstanceCordons> hostsOf(Map<String, Optional<String>> members) {
        Map<Boolean, List<String>> ids =
                members.keySet().stream().collect(Collectors.partitioningBy(id -> IpAddress.canonical(id) == null));
        Map<String, InstanceCordons> byId = new HashMap<>();
        instances(ids.getOrDefault(true, List.of())).forEach(host -> byId.put(host.id(), host));
        List<InstanceCordons> byAddress = withAddresses(ids.getOrDefault(false, List.of()));
        Map<String, InstanceCordons> hosts = new LinkedHashMap<>();
        members.forEach((id, vpc) -> hosts.put(
                id,
                Optional.ofNullable(byId.get(id))
                        .or(() -> byAddress.stream()
                                .filter(host -> host.owns(id, vpc))
                                .findFirst())
                        .orElseGet(() -> standIn(id, vpc))));
        return hosts;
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

    /** Reads many hosts again, with one request for every 200. */
    public List<InstanceCordons> current(List<InstanceCordons> hosts) {
        Map<String, InstanceCordons> read = new HashMap<>();
        instances(hosts.stream()
                        .filter(CordonStore::isInEc2)
                        .map(InstanceCordons::id)
                        .collect(Collectors.toCollection(TreeSet::new)))
                .forEach(host -> read.put(host.id(), host));
        return hosts.stream()
                .map(host -> Objects.requireNonNullElseGet(read.get(host.id()), () -> view.of(host.instance())))
                .toList();
    }

    /** Returns the hosts that have a cordon, and then some hosts again. Those with a cordon need no further request. */
    public List<InstanceCordons> regionAnd(List<InstanceCordons> hosts) {
        RegionCordons listed = reader().ofRegion();
        listed.instances().forEach(host -> seen(host.instance()));
        Set<String> ids = listed.instances().stream().map(InstanceCordons::id).collect(Collectors.toSet());
        return Stream.concat(
                        view.of(listed).instances().stream(),
                        current(hosts.stream()
                                        .filter(host -> !ids.contains(host.id()))
                                        .toList())
                                .stream())
                .toList();
    }

    public RegionCordons region() {
        return view.of(reader().ofRegion());
    }

    /** Returns the present time by the clock of AWS. */
    public Instant now() {
        return reader().now();
    }

    /** Returns what has become of a cordon's script. */
    public Run run(Cordon cordon) {
        return TakeoverRule.run(cordon, ownIds, now());
    }

    /** Returns the IDs of the cordons that this script has created. */
    public Set<String> ownIds() {
        return Set.copyOf(ownIds);
    }

    /** Returns the verdict on each cordon that this script renews on these hosts, by its ID and then by its host. */
    public Map<String, Map<String, CordonHold>> holds(Map<String, InstanceCordons> hosts) {
        Map<String, Map<String, CordonHold>> holds = new HashMap<>();
        for (String id : leases.ids()) {
            hosts.values().stream()
                    .filter(host -> leases.has(host.id(), id))
                    .forEach(host ->
                            holds.computeIfAbsent(id, _ -> new HashMap<>()).put(host.id(), leases.hold(host, id)));
        }
        return holds;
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

    /**
     * Writes a cordon, and then deletes those of its tags that no longer apply. It must have all members that the host showed. A roll can
     * add its record at any time, so that record stays until the cordon returns.
     */
    public void save(InstanceCordons host, Cordon cordon) {
        Map<String, String> wanted = CordonTags.format(host.id(), cordon);
        if (cordon.renewed().isEmpty()) {
            stopRenewing(host, cordon.id());
        } else if (leases.has(host.id(), cordon.id())) {
            leases.noteWrite(host, cordon);
        }
        create(host, wanted);
        Predicate<String> isKept = key -> wanted.containsKey(key)
                || (cordon.state() != Cordon.State.RETURNING && CordonTags.isMissedKey(cordon.id(), key));
        delete(host, key -> CordonTags.isOf(cordon.id(), key) && !isKept.test(key));
    }

    /** Writes a cordon, and renews it in the background until it is deleted or saved without a renewal. */
    public void hold(InstanceCordons host, Cordon cordon) {
        Stamp sent = Stamp.of(time);
        leases.noteWrite(host, cordon);
        synchronized (renewalLock) {
            if (!isRenewalStarted) {
                isRenewalStarted = true;
                time.repeat("cordon", Cordon.RENEWAL, this::renew);
            }
        }
        save(host, cordon.with(cordon.state(), Optional.of(now())));
        leases.noteRenewal(host.id(), cordon.id(), sent);
    }

    /**
     * Writes the last state of a cordon, or deletes it if it has nothing left to record. A failed request is not repeated, because the
     * cordon counts as abandoned anyway when it is no longer renewed. Nothing is written if another run may have taken the cordon over.
     */
    public void giveUp(InstanceCordons host, Cordon last) {
        CordonHold hold = leases.hold(host, last.id());
        stopRenewing(host, last.id());
        try {
            if (TakeoverRule.isMark(last) && !hold.isLost()) {
                delete(host, last.id());
            } else if (hold == CordonHold.OWN || hold == CordonHold.UNSEEN) {
                save(host, last);
            }
        } catch (RollcallException e) {
            Log.of("ec2").debug("cannot update the cordon: " + e.getMessage());
        }
    }

    /** Records in a cordon that its host has missed a roll. */
    public void recordMissedRoll(InstanceCordons host, String id, MissedRoll roll) {
        create(host, Map.of(CordonTags.missedKey(id, roll.fleet()), CordonTags.format(roll)));
    }

    public void clearMissedRoll(InstanceCordons host, String id, String fleet) {
        delete(host, CordonTags.missedKey(id, fleet)::equals);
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
        if (isInEc2(host) && !keys.isEmpty()) {
            deletions.acquire();
            tags().delete(host.id(), keys);
        }
        view.note(host.instance(), Map.of(), keys);
    }

    private void create(InstanceCordons host, Map<String, String> created) {
        try {
            if (isInEc2(host)) {
                creations.acquire();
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
            deletions.acquire();
            tags().delete(host.id(), List.of(CordonTags.PREFIX + "permission"));
        }
    }

    /** Returns false if this script has ended the cordon on the host, has given it up, or has lost it. */
    public boolean isRenewing(InstanceCordons host, String id) {
        return leases.hosts(id).stream().anyMatch(other -> other.id().equals(host.id()));
    }

    public void stopRenewing(InstanceCordons host, String id) {
        synchronized (renewalLock) {
            leases.end(host.id(), id);
        }
    }

    private boolean renew() {
        synchronized (renewalLock) {
            try {
                var _ = SingleAttempt.of(() -> {
                    leases.ids().forEach(this::renew);
                    return true;
                });
                renewalOutage.recovered();
            } catch (RollcallException e) {
                renewalOutage.failed(new RollcallException(
                        ExitCode.TEMPORARY,
                        "cannot renew the cordon, so another run can take it over after "
                                + Durations.format(Cordon.DEAD_AFTER) + ": " + e.getMessage(),
                        e));
            }
            isRenewalStarted = !leases.ids().isEmpty();
            return isRenewalStarted;
        }
    }

    /**
     * One request renews a cordon on all its instances, so that a hundred turns stay within EC2's limit. After a lapse, the instances are
     * read first, because the cordon may belong to another run by now.
     */
    private void renew(String id) {
        var _ = current(leases.hosts(id).stream()
                .filter(host -> leases.hasLapsed(host.id(), id))
                .toList());
        Map<String, String> tag = CordonTags.renewal(id, now());
        for (List<InstanceCordons> part :
                leases.hosts(id).stream().gather(Gatherers.windowFixed(100)).toList()) {
            Stamp sent = Stamp.of(time);
            List<String> instances = part.stream()
                    .filter(CordonStore::isInEc2)
                    .map(InstanceCordons::id)
                    .toList();
            if (!instances.isEmpty()) {
                tags().create(instances, tag);
            }
            for (InstanceCordons host : part) {
                view.note(host.instance(), tag, List.of());
                leases.noteRenewal(host.id(), id, sent);
            }
        }
    }
}
