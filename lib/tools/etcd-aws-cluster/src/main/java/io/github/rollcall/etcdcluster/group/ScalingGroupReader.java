package io.github.rollcall.etcdcluster.group;

import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.history.GroupFinder;
import io.github.rollcall.etcdcluster.history.GroupId;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/** Reads the group from Auto Scaling and its instances' addresses from EC2. Not thread-safe. */
public final class ScalingGroupReader {
    /** A whole group that waits must not run into AWS's rate limits. */
    private static final Duration FRESH = Duration.ofSeconds(4);

    private final AutoScalingReader scaling;
    private final Supplier<Ec2Reader> ec2;
    private final String instanceId;
    private final boolean isOwnGroup;
    private final LongSupplier nanoTime;

    /** Of all instances that were asked for by id: in another VPC an address is another's. */
    private final Set<Optional<String>> vpcs = new HashSet<>();

    private final Map<String, Ec2Reader.InstanceType> instanceTypes = new HashMap<>();

    private String name;
    private String arn;
    private ScalingGroup last;
    private long lastAt;

    /** Makes no client until it is read. @param name null for this instance's group @param nanoTime as {@link System#nanoTime()} */
    public ScalingGroupReader(
            Supplier<AutoScalingClient> scaling,
            Supplier<Ec2Reader> ec2,
            String name,
            String instanceId,
            LongSupplier nanoTime) {
        this.scaling = new AutoScalingReader(scaling);
        this.ec2 = ec2;
        this.name = name;
        this.instanceId = instanceId;
        this.isOwnGroup = name == null;
        this.nanoTime = nanoTime;
    }

    /** The group's name, or empty as long as it is not known. */
    public String name() {
        return name == null ? "" : name;
    }

    /** Has the next {@link #read} ask AWS, however fresh the last answer is. */
    public void refresh() {
        last = null;
    }

    /** The group as it is, or was some seconds ago. @throws RollcallException as AWS's errors come; when there is no group, or not yet */
    public ScalingGroup read() {
        if (last != null && nanoTime.getAsLong() - lastAt < FRESH.toNanos()) {
            return last;
        }
        if (name == null) {
            name = ownGroup();
        }
        AutoScalingGroup found = describe();
        arn = found.autoScalingGroupARN();
        List<String> ids = found.instances().stream().map(i -> i.instanceId()).toList();
        Map<String, GroupInstance> known = instances("instance-id", ids);
        List<GroupInstance> all = new ArrayList<>();
        for (var member : found.instances()) {
            String id = member.instanceId();
            GroupInstance instance = known.getOrDefault(id, new GroupInstance(id, null, null, List.of(), 1));
            int weight = weight(member, found.desiredCapacityType());
            all.add(new GroupInstance(
                    id, member.lifecycleStateAsString(), instance.state(), instance.addresses(), weight));
        }
        last = new ScalingGroup(name, found.desiredCapacity(), all, new HashSet<>(ids));
        lastAt = nanoTime.getAsLong();
        return last;
    }

    /**
     * Returns how much of the desired capacity an instance provides. If the group counts vCPUs or memory and Auto Scaling reports
     * no weight, the weight is looked up from the instance type.
     */
    private int weight(software.amazon.awssdk.services.autoscaling.model.Instance member, String capacityType) {
        if (member.weightedCapacity() != null) {
            return Integer.parseInt(member.weightedCapacity());
        }
        return switch (Objects.toString(capacityType, "units")) {
            case "vcpu" -> instanceType(member.instanceType()).vcpus();
            case "memory-mib" -> instanceType(member.instanceType()).memoryMib();
            default -> 1;
        };
    }

    private Ec2Reader.InstanceType instanceType(String type) {
        return instanceTypes.computeIfAbsent(type, _ -> ec2.get().instanceType(type));
    }

    private AutoScalingGroup describe() {
        Optional<AutoScalingGroup> found = scaling.group(name);
        if (isOwnGroup
                && found.stream()
                        .flatMap(group -> group.instances().stream())
                        .noneMatch(i -> i.instanceId().equals(instanceId))) {
            // The instance may have been attached to another group. While it is in none, its last group applies.
            String current = scaling.membership(instanceId)
                    .map(AutoScalingReader.Membership::group)
                    .orElse(name);
            found = current.equals(name) ? found : scaling.group(current);
            name = current;
        }
        return found.orElseThrow(() -> Diagnosis.withRemedyAfterColon(
                ExitCode.CONFIG,
                "there is no Auto Scaling group '" + name + "' in this region",
                "check --asg",
                new NoSuchElementException()));
    }

    /** Returns the group as a requester of a backup. Its region and account are known once it has been read. */
    public Requester requester() {
        return Requester.of(GroupId.of(name(), arn), scaling.within(GroupFinder.TIMEOUT));
    }

    private String ownGroup() {
        // A group knows an instance some time after it has been launched.
        return scaling.membership(instanceId)
                .map(AutoScalingReader.Membership::group)
                .orElseThrow(() -> RollcallException.withRemedy(
                        ExitCode.TEMPORARY,
                        "the instance " + instanceId + " is not in an Auto Scaling group yet",
                        "use --asg to name a group",
                        null));
    }

    /** The group, with what EC2 knows of members that are none of its instances. */
    public ScalingGroup withMembersElsewhere(ScalingGroup group, List<EtcdMember> members, EtcdUrls urls) {
        Set<String> unknown = new HashSet<>();
        for (EtcdMember m : members) {
            String peerUrl = m.peerUrls().get(0);
            if (ScalingGroup.isInstanceId(m.name())) {
                unknown.add(m.name());
            } else if (urls.isPeer(peerUrl) && group.byAddress(EtcdUrls.address(peerUrl)) == null) {
                unknown.add(EtcdUrls.address(peerUrl));
            }
        }
        unknown.removeAll(group.asked());
        if (unknown.isEmpty() || group.instances().isEmpty()) {
            return group;
        }
        Map<String, GroupInstance> all = new HashMap<>();
        // Ids first: their VPCs are those in which addresses count.
        unknown.stream()
                .collect(Collectors.groupingBy(ScalingGroupReader::filter, TreeMap::new, Collectors.toList()))
                .forEach((filter, values) -> all.putAll(instances(filter, values)));
        group.instances().forEach(n -> all.put(n.id(), n));
        unknown.addAll(group.asked());
        last = new ScalingGroup(group.name(), group.desired(), List.copyOf(all.values()), unknown);
        return last;
    }

    private static String filter(String idOrAddress) {
        return ScalingGroup.isInstanceId(idOrAddress)
                ? "instance-id"
                : idOrAddress.contains(":")
                        ? "network-interface.ipv6-addresses.ipv6-address"
                        : "network-interface.addresses.private-ip-address";
    }

    /** The instances that a filter matches, by id. A filter leaves unknown ids out, where asking by id would fail. */
    private Map<String, GroupInstance> instances(String filter, List<String> values) {
        Map<String, GroupInstance> found = new HashMap<>();
        for (Ec2Instance instance : ec2.get().instances(new Ec2Reader.Filter(filter, values))) {
            if (filter.equals("instance-id") || vpcs.contains(instance.vpc())) {
                vpcs.add(instance.vpc());
                found.put(
                        instance.id(),
                        new GroupInstance(instance.id(), null, instance.state().text(), instance.ips(), 1));
            }
        }
        return found;
    }
}
