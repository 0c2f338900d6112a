package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.internal.Ec2Instance;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The instances of a region that have a cordon, without the terminated ones. Immutable. */
@NullMarked
public record RegionCordons(List<InstanceCordons> instances) {
    /** A region without cordons. */
    public static final RegionCordons NONE = new RegionCordons(List.of());

    public RegionCordons {
        instances = instances.stream()
                .filter(one ->
                        !one.cordons().isEmpty() && !one.instance().state().isGone())
                .toList();
    }

    /** Reads the cordons from the tags of the instances. */
    public static RegionCordons of(List<Ec2Instance> instances) {
        return new RegionCordons(instances.stream().map(InstanceCordons::of).toList());
    }

    /** Returns the cordoned instances that an ID or an address stands for, as {@link InstanceCordons#owns(String, Optional)} decides. */
    public Stream<InstanceCordons> owning(String idOrAddress, Optional<String> vpc) {
        return instances.stream().filter(one -> one.owns(idOrAddress, vpc));
    }

    /** Returns the oldest cordon that keeps a member out. */
    public Optional<Cordon> covering(Placement placement, Optional<String> vpc) {
        return instances.stream()
                .filter(one -> one.owns(placement, vpc))
                .flatMap(one -> one.covering(placement).stream())
                .findFirst();
    }
}
