package io.github.rollcall.command.status;

import com.google.gson.JsonObject;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.IpAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The instances of a region, with their names and cordons. Immutable. */
@NullMarked
final class RegionInstances {
    private final Map<String, InstanceCordons> byId = new HashMap<>();
    private final Map<String, List<InstanceCordons>> byAddress = new HashMap<>();
    private final RegionCordons cordons;

    RegionInstances(List<Ec2Instance> instances) {
        for (Ec2Instance instance : instances) {
            InstanceCordons one = InstanceCordons.of(instance);
            byId.put(instance.id(), one);
            if (!instance.state().isGone()) {
                instance.ips()
                        .forEach(ip -> byAddress
                                .computeIfAbsent(
                                        Objects.requireNonNullElse(IpAddress.canonical(ip), ip), _ -> new ArrayList<>())
                                .add(one));
            }
        }
        cordons = new RegionCordons(byId.values().stream()
                .sorted(Comparator.comparing(InstanceCordons::id))
                .toList());
    }

    /** Returns the ID of the instance that a member stands for, or else the member's own ID or address. */
    String hostOf(String idOrAddress, Optional<String> vpc) {
        return byAddress.getOrDefault(idOrAddress, List.of()).stream()
                .filter(one -> one.owns(idOrAddress, vpc))
                .map(InstanceCordons::id)
                .findFirst()
                .orElse(idOrAddress);
    }

    /** Returns the {@code Name} tag of an instance. */
    Optional<String> nameOf(String id) {
        return Optional.ofNullable(byId.get(id))
                .map(one -> one.instance().tags().get("Name"))
                .filter(name -> !name.isBlank());
    }

    List<Cordon> cordonsOf(String id) {
        return Optional.ofNullable(byId.get(id)).map(InstanceCordons::cordons).orElse(List.of());
    }

    /** Returns the instances that have a cordon. */
    List<InstanceCordons> cordoned() {
        return cordons.instances();
    }

    /** Adds the fields {@code host} and {@code hostName} to a row. */
    void addHost(JsonObject row, Optional<String> host) {
        row.addProperty("host", host.orElse(null));
        row.addProperty("hostName", host.flatMap(this::nameOf).orElse(null));
    }
}
