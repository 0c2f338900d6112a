package io.github.rollcall.etcdcluster.group;

import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdUrls;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The instances of an Auto Scaling group, and such others as were asked for, as EC2 knows them at one moment. Immutable.
 *
 * @param asked the instance ids and addresses that EC2 was asked about: what it does not know of these does not exist
 */
public record ScalingGroup(String name, int desired, List<GroupInstance> instances, Set<String> asked) {
    /** Sorts the instances, for the same order everywhere. */
    public ScalingGroup {
        instances = instances.stream()
                .sorted(Comparator.comparing(GroupInstance::id))
                .toList();
    }

    public GroupInstance byId(String id) {
        return instances.stream().filter(n -> n.id().equals(id)).findFirst().orElse(null);
    }

    /** The instance that has the address now, or null. @param address as {@link EtcdUrls#address} gives it, which is EC2's way */
    public GroupInstance byAddress(String address) {
        return instances.stream()
                .filter(n -> n.state() != null && !n.isGone() && n.addresses().contains(address))
                .findFirst()
                .orElse(null);
    }

    public List<GroupInstance> counted() {
        return instances.stream().filter(GroupInstance::counts).toList();
    }

    /** The first members of a new cluster: the same on every node. */
    public List<GroupInstance> firstMembers(int most) {
        return counted().stream().limit(most).toList();
    }

    /** Why the first members of a new cluster cannot be named yet, in words, or null where they can. */
    public String whyIncomplete() {
        List<GroupInstance> counted = counted();
        int size = counted.stream().mapToInt(GroupInstance::weight).sum();
        boolean weighted = counted.stream().anyMatch(n -> n.weight() != 1);
        if (size < desired || size > desired && !weighted) {
            return "the group " + name + " has a capacity of " + size + ", but its desired capacity is " + desired;
        }
        return counted.stream()
                .filter(n -> n.address() == null || !n.isAlive())
                .findFirst()
                .map(n -> n.id() + " (" + n.words() + ") " + (n.isAlive() ? "has no address yet" : "is not running"))
                .orElse(null);
    }

    /**
     * Whether EC2 reports that a member's instance is gone for good, or does not know it any more, as it is an hour later. One
     * that has not started has no name yet, and is gone when its URL is made as the group's are, no instance has the address,
     * and none is still without a state or an address. Any other member may be anywhere, and is never taken for gone.
     */
    public boolean isGone(EtcdMember member, EtcdUrls urls) {
        if (isInstanceId(member.name())) {
            GroupInstance node = byId(member.name());
            return node == null ? asked.contains(member.name()) : node.isGone();
        }
        String url = member.peerUrls().get(0);
        String address = EtcdUrls.address(url);
        return member.name().isEmpty()
                && member.peerUrls().size() == 1
                && urls.isPeer(url)
                && asked.contains(address)
                && byAddress(address) == null
                && instances.stream().allMatch(n -> n.isGone() || n.state() != null && n.address() != null);
    }

    public static boolean isInstanceId(String name) {
        return AutoScalingReader.isInstanceId(name);
    }
}
