package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.tool.IpAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** An instance with its cordons, oldest first. Immutable. */
@NullMarked
public record InstanceCordons(Ec2Instance instance, List<Cordon> cordons) {
    public InstanceCordons {
        cordons = List.copyOf(cordons);
    }

    /** Reads the cordons from the tags of an instance. */
    public static InstanceCordons of(Ec2Instance instance) {
        return new InstanceCordons(instance, CordonTags.parse(instance.id(), instance.tags()));
    }

    /** Returns the ID of the instance. */
    public String id() {
        return instance.id();
    }

    /**
     * Returns true if the ID or address of a member stands for this instance.
     *
     * @param vpc the VPC of the member's target group; without it, an address matches in any VPC
     */
    public boolean owns(String idOrAddress, Optional<String> vpc) {
        return idOrAddress.equals(id())
                || instance.addresses().stream()
                        .filter(address -> vpc.isEmpty()
                                || address.vpc().isEmpty()
                                || address.vpc().equals(vpc))
                        .anyMatch(address -> idOrAddress.equals(IpAddress.canonical(address.ip())));
    }

    /** Returns the oldest cordon that keeps a member of this instance out. */
    public Optional<Cordon> covering(Placement placement) {
        return cordons.stream().filter(cordon -> cordon.covers(placement)).findFirst();
    }

    /** Returns the oldest cordon that keeps the whole instance out. */
    public Optional<Cordon> coveringInstance() {
        return cordons.stream().filter(Cordon::coversInstance).findFirst();
    }
}
