package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.internal.Belonging;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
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
     * Returns true if an ID or address stands for this instance. It does not know a member's zone, so judge a listed member with {@link
     * HostAddresses}.
     *
     * @param vpc the VPC in which the address is resolved; without it, an address matches in any VPC
     */
    public boolean owns(String idOrAddress, Optional<String> vpc) {
        return HostAddresses.of(instance).judge(idOrAddress, vpc) == Belonging.OWN;
    }

    /**
     * Returns true if a member that need not be registered belongs to this instance. AWS lists no zone for an absent member, but a cordon
     * records only the instance's own members. An address that a cordon has recorded in this target group therefore counts on every port.
     */
    public boolean owns(Placement placement, Optional<String> vpc) {
        String id = placement.member().id();
        boolean isRecorded = cordons.stream()
                .flatMap(cordon -> cordon.members().stream())
                .map(Cordon.Removed::placement)
                .anyMatch(recorded -> recorded.balancer().equals(placement.balancer())
                        && recorded.member().id().equals(id));
        return owns(id, isRecorded ? Optional.empty() : vpc);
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
