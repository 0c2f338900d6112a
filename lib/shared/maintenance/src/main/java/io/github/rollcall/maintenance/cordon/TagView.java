package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The tags of instances as one script sees them. EC2 shows a write some seconds late, so the script's own recent writes replace what a
 * response says. An address of no instance gets a stand-in, whose tags exist only here. Thread-safe.
 */
@NullMarked
final class TagView {
    private static final Duration LAG = CordonTimes.SEEN_BY_ALL;

    /** A tag that the script has created, or deleted if it has no value. Without a time, it applies for good. */
    private record Write(Optional<String> value, Optional<Stamp> at) {}

    private final Timeline time;
    private final Map<String, Map<String, Write>> writes = new HashMap<>();
    private final Map<String, Ec2Instance> written = new LinkedHashMap<>();

    TagView(Timeline time) {
        this.time = time;
    }

    /** Returns the stand-in for an ID or an address that belongs to no instance in EC2. */
    static Ec2Instance standIn(String id, Optional<String> vpc) {
        List<Ec2Instance.Address> addresses =
                IpAddress.canonical(id) == null ? List.of() : List.of(new Ec2Instance.Address(id, vpc));
        return new Ec2Instance(
                id, Ec2Instance.State.UNKNOWN, Optional.empty(), Optional.empty(), addresses, List.of(), Map.of());
    }

    /** EC2 lists every instance that exists with a known state, or in a VPC. */
    static boolean isStandIn(Ec2Instance instance) {
        return instance.state() == Ec2Instance.State.UNKNOWN && instance.vpc().isEmpty();
    }

    synchronized void note(Ec2Instance instance, Map<String, String> created, Collection<String> deleted) {
        written.put(instance.id(), withTags(instance, Map.of()));
        Map<String, Write> ofInstance = writes.computeIfAbsent(instance.id(), _ -> new HashMap<>());
        created.forEach(
                (key, value) -> ofInstance.put(key, new Write(Optional.of(value), Optional.of(Stamp.of(time)))));
        deleted.forEach(key -> ofInstance.put(key, new Write(Optional.empty(), Optional.of(Stamp.of(time)))));
    }

    /** Returns the keys that an instance had when it was read, and those that the script has created. */
    synchronized Set<String> keys(Ec2Instance instance) {
        Set<String> keys = new TreeSet<>(instance.tags().keySet());
        writes.getOrDefault(instance.id(), Map.of())
                .forEach((key, write) -> write.value().ifPresent(_ -> keys.add(key)));
        return keys;
    }

    synchronized InstanceCordons of(Ec2Instance listed) {
        Map<String, String> tags = new HashMap<>(isStandIn(listed) ? Map.of() : listed.tags());
        writes.getOrDefault(listed.id(), Map.of()).forEach((key, write) -> {
            if (isStandIn(listed) || write.at().stream().noneMatch(at -> at.isOlderThan(LAG, time))) {
                write.value().ifPresentOrElse(value -> tags.put(key, value), () -> tags.remove(key));
            }
        });
        return InstanceCordons.of(withTags(listed, tags));
    }

    /** Hides the deleted tags of a cordon for good, however late EC2 shows their deletion. */
    synchronized void noteEnd(Ec2Instance instance, String id) {
        Optional.ofNullable(writes.get(instance.id()))
                .ifPresent(ofInstance -> ofInstance.replaceAll(
                        (key, write) -> CordonTags.isOf(id, key) ? new Write(write.value(), Optional.empty()) : write));
    }

    synchronized RegionCordons of(RegionCordons listed) {
        Map<String, Ec2Instance> all = new LinkedHashMap<>(written);
        listed.instances().forEach(one -> all.put(one.id(), one.instance()));
        return new RegionCordons(all.values().stream().map(this::of).toList());
    }

    private static Ec2Instance withTags(Ec2Instance instance, Map<String, String> tags) {
        return new Ec2Instance(
                instance.id(),
                instance.state(),
                instance.vpc(),
                instance.zone(),
                instance.addresses(),
                instance.prefixes(),
                tags);
    }
}
