package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.IpAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceNetworkInterface;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;

/** Looks instances up in EC2. */
@NullMarked
@FunctionalInterface
public interface Hosts {
    /**
     * An instance.
     *
     * @param addresses the private addresses of all its network interfaces, by the ID of their VPC
     */
    record Host(boolean isTerminated, Map<String, Set<String>> addresses) {}

    /** Returns nothing if EC2 does not know the ID. */
    Optional<Host> find(String id);

    /** Returns the lookup with {@code ec2:DescribeInstances}. */
    static Hosts of(AwsClients aws) {
        return id -> {
            // A filter returns no instance for an unknown ID, whereas a list of IDs would be an error.
            Filter byId = Filter.builder().name("instance-id").values(id).build();
            return AwsErrors.translate(
                    () -> aws
                            .client(Ec2Client.builder())
                            .describeInstances(request -> request.filters(byId))
                            .reservations()
                            .stream()
                            .flatMap(reservation -> reservation.instances().stream())
                            .findFirst()
                            .map(Hosts::host));
        };
    }

    private static Host host(Instance instance) {
        Map<String, Set<String>> addresses = new LinkedHashMap<>();
        add(addresses, instance.vpcId(), instance.privateIpAddress());
        for (InstanceNetworkInterface card : instance.networkInterfaces()) {
            String vpc = card.vpcId() == null ? instance.vpcId() : card.vpcId();
            add(addresses, vpc, card.privateIpAddress());
            card.privateIpAddresses().forEach(address -> add(addresses, vpc, address.privateIpAddress()));
            card.ipv6Addresses().forEach(address -> add(addresses, vpc, address.ipv6Address()));
        }
        InstanceStateName state =
                instance.state() == null ? null : instance.state().name();
        return new Host(state == InstanceStateName.TERMINATED || state == InstanceStateName.SHUTTING_DOWN, addresses);
    }

    private static void add(Map<String, Set<String>> addresses, @Nullable String vpc, @Nullable String address) {
        String canonical = address == null ? null : IpAddress.canonical(address);
        if (canonical != null) {
            addresses
                    .computeIfAbsent(Objects.toString(vpc, ""), key -> new LinkedHashSet<>())
                    .add(canonical);
        }
    }
}
