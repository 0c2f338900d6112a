package io.github.rollcall.harness.aws;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.CreateTagsResponse;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceIpv4Prefix;
import software.amazon.awssdk.services.ec2.model.InstanceIpv6Prefix;
import software.amazon.awssdk.services.ec2.model.InstancePrivateIpAddress;
import software.amazon.awssdk.services.ec2.model.Reservation;
import software.amazon.awssdk.services.ec2.model.Tag;

/** The instances of EC2 and their tags. An ID that a request names exists, unless it belongs to another account. */
final class Ec2Api extends Api {
    private static final int MOST_TAGS = 50;
    private static final int LONGEST_VALUE = 256;
    private static final int PAGE = 1000;

    private final Map<String, StandInInstance> instances = new TreeMap<>();

    Ec2Api(StrictAws aws) {
        // EC2 has one limit for each action, and none for all of them together.
        super(aws, SdkClient.class, new TokenBucket(1_000, 1_000));
        limit(new TokenBucket(100, 20), "DescribeInstances");
        limit(new TokenBucket(100, 10), "CreateTags");
        limit(new TokenBucket(100, 10), "DeleteTags");
    }

    StandInInstance instance(String id) {
        return instances.computeIfAbsent(id, key -> new StandInInstance(aws, key));
    }

    DescribeInstancesResponse describeInstances(DescribeInstancesRequest request) {
        refuseDryRun(request.dryRun());
        request.filters().stream()
                .filter(filter -> filter.name().equals("instance-id"))
                .flatMap(filter -> filter.values().stream())
                .filter(id -> id.startsWith("i-"))
                .forEach(this::instance);
        long time = aws.readTime();
        List<StandInInstance> found = instances.values().stream()
                .filter(one -> !aws.isForeign(one.id))
                .filter(one -> request.filters().stream().allMatch(filter -> matches(one, time, filter)))
                .toList();
        int from = request.nextToken() == null ? 0 : Integer.parseInt(request.nextToken());
        int to = Math.min(found.size(), from + Objects.requireNonNullElse(request.maxResults(), PAGE));
        return DescribeInstancesResponse.builder()
                .reservations(Reservation.builder()
                        .instances(found.subList(from, to).stream()
                                .map(one -> describe(one, time))
                                .toList())
                        .build())
                .nextToken(to < found.size() ? String.valueOf(to) : null)
                .build();
    }

    private static boolean matches(StandInInstance instance, long time, Filter filter) {
        Map<String, String> tags = instance.tags.at(time);
        Collection<String> values = switch (filter.name()) {
            case "instance-id" -> List.of(instance.id);
            case "instance-state-name" -> List.of(instance.state);
            case "private-dns-name" ->
                instance.addresses.stream()
                        .limit(1)
                        .map(ip -> "ip-" + ip.replace('.', '-') + ".ec2.internal")
                        .toList();
            case "vpc-id" -> List.of(instance.vpc);
            case "tag-key" -> tags.keySet();
            case "network-interface.addresses.private-ip-address", "network-interface.ipv6-addresses.ipv6-address" ->
                instance.addresses;
            case String name
            when name.startsWith("tag:") ->
                Stream.ofNullable(tags.get(name.substring("tag:".length()))).toList();
            default -> throw error("InvalidParameterValue", "The filter '" + filter.name() + "' is invalid");
        };
        return filter.values().stream()
                .anyMatch(wanted -> wanted.endsWith("*")
                        ? values.stream().anyMatch(value -> value.startsWith(wanted.substring(0, wanted.length() - 1)))
                        : values.contains(wanted));
    }

    private static Instance describe(StandInInstance instance, long time) {
        return Instance.builder()
                .instanceId(instance.id)
                .state(state -> state.name(instance.state))
                .vpcId(instance.vpc)
                .placement(placement -> placement.availabilityZone(StrictAws.ZONE))
                .networkInterfaces(card -> card.privateIpAddresses(instance.addresses.stream()
                                .map(ip -> InstancePrivateIpAddress.builder()
                                        .privateIpAddress(ip)
                                        .build())
                                .toList())
                        .ipv4Prefixes(instance.prefixes.stream()
                                .filter(cidr -> !cidr.contains(":"))
                                .map(cidr -> InstanceIpv4Prefix.builder()
                                        .ipv4Prefix(cidr)
                                        .build())
                                .toList())
                        .ipv6Prefixes(instance.prefixes.stream()
                                .filter(cidr -> cidr.contains(":"))
                                .map(cidr -> InstanceIpv6Prefix.builder()
                                        .ipv6Prefix(cidr)
                                        .build())
                                .toList()))
                .tags(instance.tags.at(time).entrySet().stream()
                        .map(tag -> Tag.builder()
                                .key(tag.getKey())
                                .value(tag.getValue())
                                .build())
                        .toList())
                .build();
    }

    CreateTagsResponse createTags(CreateTagsRequest request) {
        refuseDryRun(request.dryRun());
        Map<String, String> added = request.tags().stream().collect(Collectors.toMap(Tag::key, Tag::value));
        added.forEach((key, value) -> {
            if (!key.matches("[\\w+\\-=.,:@]{1,128}") || value.length() > LONGEST_VALUE) {
                throw error("InvalidParameterValue", "The tag " + key + " is not valid");
            }
        });
        List<StandInInstance> tagged =
                request.resources().stream().map(this::existing).toList();
        for (StandInInstance instance : tagged) {
            Set<String> keys = new HashSet<>(instance.tags().keySet());
            keys.addAll(added.keySet());
            if (keys.size() > MOST_TAGS) {
                throw error("TagLimitExceeded", "The maximum number of Tags for a resource has been reached.");
            }
        }
        tagged.forEach(instance -> instance.tag(added));
        return CreateTagsResponse.builder().build();
    }

    DeleteTagsResponse deleteTags(DeleteTagsRequest request) {
        refuseDryRun(request.dryRun());
        List<String> keys = request.tags().stream().map(Tag::key).toList();
        for (String id : request.resources()) {
            existing(id).edit(tags -> tags.keySet().removeIf(key -> keys.isEmpty() || keys.contains(key)));
        }
        return DeleteTagsResponse.builder().build();
    }

    private StandInInstance existing(String id) {
        if (aws.isForeign(id)) {
            throw error("InvalidInstanceID.NotFound", "The instance ID '" + id + "' does not exist");
        }
        return instance(id);
    }

    private static void refuseDryRun(Boolean isDryRun) {
        if (Objects.equals(isDryRun, true)) {
            throw error("DryRunOperation", "Request would have succeeded, but DryRun flag is set.");
        }
    }
}
