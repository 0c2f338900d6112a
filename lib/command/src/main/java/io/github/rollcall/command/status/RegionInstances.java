package io.github.rollcall.command.status;

import com.google.gson.JsonObject;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.Belonging;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.tool.IpAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The instances of a region, with their names and cordons. Immutable. */
@NullMarked
final class RegionInstances {
    private final Map<String, InstanceCordons> byId = new HashMap<>();
    private final Map<String, List<InstanceCordons>> byAddress = new HashMap<>();
    private final Map<String, List<InstanceCordons>> byNetworkOfPrefix = new HashMap<>();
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
                instance.prefixes().stream()
                        .map(prefix -> networkOf(prefix.ip().replaceFirst("/.*", "")))
                        .distinct()
                        .forEach(network -> byNetworkOfPrefix
                                .computeIfAbsent(network, _ -> new ArrayList<>())
                                .add(one));
            }
        }
        cordons = new RegionCordons(byId.values().stream()
                .sorted(Comparator.comparing(InstanceCordons::id))
                .toList());
    }

    /** Returns the /24 or /64 network of an address. It contains a whole delegated prefix, which is a /28 or a /80. */
    private static String networkOf(String address) {
        String canonical = IpAddress.canonical(address);
        if (canonical == null) {
            return address;
        }
        byte[] bytes = InetAddress.ofLiteral(canonical).getAddress();
        return HexFormat.of().formatHex(bytes, 0, canonical.contains(":") ? 8 : 3);
    }

    /** Returns these instances with a newer state of some of them. */
    RegionInstances with(List<Ec2Instance> newer) {
        Map<String, Ec2Instance> all = new HashMap<>();
        byId.forEach((id, one) -> all.put(id, one.instance()));
        newer.forEach(instance -> all.put(instance.id(), instance));
        return new RegionInstances(List.copyOf(all.values()));
    }

    /** Returns the ID of the instance that a key's member stands for, or else the member's own ID or address. */
    String hostOf(String idOrAddress, Optional<String> vpc) {
        return hostOf(idOrAddress, host -> host.judge(idOrAddress, vpc));
    }

    /** Does the same for a member that a load balancer has listed. */
    String hostOf(MemberHealth member, Optional<String> vpc) {
        return hostOf(member.member().id(), host -> host.judge(member, vpc));
    }

    private String hostOf(String idOrAddress, Function<HostAddresses, Belonging> rule) {
        if (byId.containsKey(idOrAddress)) {
            return idOrAddress;
        }
        return Stream.concat(
                        byAddress.getOrDefault(idOrAddress, List.of()).stream(),
                        byNetworkOfPrefix.getOrDefault(networkOf(idOrAddress), List.of()).stream())
                .filter(one -> rule.apply(HostAddresses.of(one.instance())) == Belonging.OWN)
                .map(InstanceCordons::id)
                .findFirst()
                .orElse(idOrAddress);
    }

    Optional<Ec2Instance> instance(String id) {
        return Optional.ofNullable(byId.get(id)).map(InstanceCordons::instance);
    }

    /** Returns each {@code Name} tag of the instances that are not terminated. */
    List<String> names() {
        return byId.values().stream()
                .map(InstanceCordons::instance)
                .filter(instance -> !instance.state().isGone())
                .flatMap(instance -> nameOf(instance).stream())
                .distinct()
                .toList();
    }

    static Optional<String> nameOf(Ec2Instance instance) {
        return Optional.ofNullable(instance.tags().get("Name")).filter(name -> !name.isBlank());
    }

    /** Returns the primary private address. */
    static Optional<String> addressOf(Ec2Instance instance) {
        return instance.ips().stream().findFirst();
    }

    /** Returns a text such as {@code web (i-0123, 10.0.0.5)}, or the host itself if it is no instance. */
    String describe(String host) {
        Optional<Ec2Instance> instance = instance(host);
        List<String> parts = Stream.of(
                        instance.flatMap(RegionInstances::nameOf),
                        Optional.of(host),
                        instance.flatMap(RegionInstances::addressOf))
                .flatMap(Optional::stream)
                .toList();
        return parts.getFirst()
                + (parts.size() == 1 ? "" : " (" + String.join(", ", parts.subList(1, parts.size())) + ")");
    }

    List<Cordon> cordonsOf(String id) {
        return Optional.ofNullable(byId.get(id)).map(InstanceCordons::cordons).orElse(List.of());
    }

    /** Returns the instances that have a cordon. */
    List<InstanceCordons> cordoned() {
        return cordons.instances();
    }

    /** Adds the field {@code host} and the details of its instance to a row. */
    void addHost(JsonObject row, Optional<String> host) {
        row.addProperty("host", host.orElse(null));
        addDetails(row, host.flatMap(this::instance));
    }

    static void addDetails(JsonObject row, Optional<Ec2Instance> instance) {
        row.addProperty("hostName", instance.flatMap(RegionInstances::nameOf).orElse(null));
        row.addProperty(
                "hostAddress", instance.flatMap(RegionInstances::addressOf).orElse(null));
        row.addProperty("hostZone", instance.flatMap(Ec2Instance::zone).orElse(null));
    }
}
