package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Ec2Instance.Address;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Translates between the types of {@link Ec2Reader} and EC2's query protocol. Thread-safe. */
@NullMarked
record QueryEc2Reader(Ec2Calls ec2) implements Ec2Reader {
    /** EC2 accepts this many values in all filters of a request. */
    private static final int MOST_FILTER_VALUES = 200;

    /** A page is parsed as a whole, so its size limits the memory. */
    private static final int PAGE = 500;

    @Override
    public List<Ec2Instance> instances(Filter filter, Filter... further) {
        if (Stream.of(further).anyMatch(other -> other.values().isEmpty())) {
            return List.of();
        }
        int room = MOST_FILTER_VALUES
                - Stream.of(further).mapToInt(other -> other.values().size()).sum();
        Map<String, Ec2Instance> found = new LinkedHashMap<>();
        for (List<String> values :
                filter.values().stream().gather(Gatherers.windowFixed(room)).toList()) {
            List<Filter> filters = new ArrayList<>(List.of(further));
            filters.addFirst(new Filter(filter.name(), values));
            allPages(parameters(filters)).forEach(instance -> found.put(instance.id(), instance));
        }
        return List.copyOf(found.values());
    }

    /** A request with filters has no page size, because EC2 can then respond with many empty pages. */
    @Override
    public List<Ec2Instance> all() {
        return allPages(Map.of("MaxResults", String.valueOf(PAGE)));
    }

    private static Map<String, String> parameters(List<Filter> filters) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (int i = 0; i < filters.size(); i++) {
            String prefix = "Filter." + (i + 1);
            parameters.put(prefix + ".Name", filters.get(i).name());
            List<String> values = filters.get(i).values();
            for (int j = 0; j < values.size(); j++) {
                parameters.put(prefix + ".Value." + (j + 1), values.get(j));
            }
        }
        return parameters;
    }

    private List<Ec2Instance> allPages(Map<String, String> filters) {
        Map<String, String> parameters = new LinkedHashMap<>(filters);
        List<Ec2Instance> instances = new ArrayList<>();
        Set<String> tokens = new HashSet<>();
        while (true) {
            XmlNode page = ec2.call("DescribeInstances", parameters);
            page.first("reservationSet")
                    .orElseThrow(() -> AwsErrors.foreign("not a list of instances"))
                    .all("item/instancesSet/item")
                    .map(QueryEc2Reader::toInstance)
                    .forEach(instances::add);
            Optional<String> next = page.text("nextToken");
            if (next.isEmpty()) {
                return instances;
            }
            if (!tokens.add(next.get())) {
                throw AwsErrors.foreign("the list of instances repeats a page");
            }
            parameters.put("NextToken", next.get());
        }
    }

    private static Ec2Instance toInstance(XmlNode item) {
        Optional<String> vpc = item.text("vpcId");
        Stream<Address> primary = item.texts("privateIpAddress").map(ip -> new Address(ip, vpc));
        Stream<Address> ofInterfaces = item.all("networkInterfaceSet/item")
                .sorted(Comparator.comparingInt(
                        card -> number(card, "attachment/deviceIndex").orElse(0)))
                .flatMap(card ->
                        ips(card).map(ip -> new Address(ip, card.text("vpcId").or(() -> vpc))));
        Map<String, String> tags = new HashMap<>();
        item.all("tagSet/item").forEach(tag -> tags.put(content(tag, "key"), content(tag, "value")));
        return new Ec2Instance(
                item.text("instanceId").orElseThrow(() -> AwsErrors.foreign("an instance without an ID")),
                item.text("instanceState/name")
                        .map(Ec2Instance.State::of)
                        .orElseThrow(() -> AwsErrors.foreign("an instance without a state")),
                vpc,
                item.text("placement/availabilityZone"),
                Stream.concat(primary, ofInterfaces).distinct().toList(),
                item.all("networkInterfaceSet/item")
                        .flatMap(card -> prefixes(card)
                                .map(prefix ->
                                        new Address(prefix, card.text("vpcId").or(() -> vpc))))
                        .toList(),
                tags);
    }

    private static Stream<String> ips(XmlNode card) {
        return Stream.concat(
                Stream.concat(
                        card.texts("privateIpAddress"), card.texts("privateIpAddressesSet/item/privateIpAddress")),
                card.texts("ipv6AddressesSet/item/ipv6Address").sorted());
    }

    private static Stream<String> prefixes(XmlNode card) {
        return Stream.concat(card.texts("ipv4PrefixSet/item/ipv4Prefix"), card.texts("ipv6PrefixSet/item/ipv6Prefix"));
    }

    private static String content(XmlNode parent, String path) {
        return parent.first(path).map(XmlNode::content).orElse("");
    }

    private static Optional<Integer> number(XmlNode parent, String path) {
        return parent.text(path).filter(text -> text.matches("\\d{1,9}")).map(Integer::valueOf);
    }

    @Override
    public InstanceType instanceType(String name) {
        return ec2.call("DescribeInstanceTypes", Map.of("InstanceType.1", name))
                .first("instanceTypeSet/item")
                .flatMap(type -> number(type, "vCpuInfo/defaultVCpus")
                        .flatMap(vcpus ->
                                number(type, "memoryInfo/sizeInMiB").map(memory -> new InstanceType(vcpus, memory))))
                .orElseThrow(() ->
                        new RollcallException(ExitCode.UNAVAILABLE, "EC2 did not describe the instance type " + name));
    }
}
