package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.script.Registration;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Finds load balancers by name, and the registrations of an instance or an address. */
@NullMarked
record Balancers(AwsClients aws, Hosts hosts) {
    /** A member as AWS has listed it. */
    record Row(Place place, MemberHealth health) {
        String key() {
            return Deregistration.key(place.key(), health.member());
        }
    }

    /** Looks up any name that {@link BalancerName} accepts. */
    Place named(String typed) {
        String name = BalancerName.normalize(typed, aws::region);
        if (name.startsWith(BalancerName.CLASSIC)) {
            return place(name, ClassicLoadBalancer.named(aws, name.substring(BalancerName.CLASSIC.length())));
        }
        TargetGroupClient.Ref ref = TargetGroupClient.Ref.parse(name.substring(BalancerName.GROUP.length()));
        TargetGroupClient group = TargetGroupClient.find(aws, new TargetGroupClient.Ref(ref.nameOrArn(), null));
        return new Place(name, group.arn(), group, ref.port());
    }

    /** Adds the name to a failure, because the message of AWS does not always say which name it did not find. */
    static RollcallException naming(String name, RollcallException failure) {
        return AwsErrors.isNotFound(failure)
                ? new RollcallException(failure.exit(), name + ": " + failure.getMessage(), failure)
                : failure;
    }

    /** Returns the sorted names of all load balancers and target groups that {@link #named} accepts. */
    List<String> names(Retry retry) {
        List<String> classic = retry.get(() -> AwsErrors.translate(() -> aws
                .client(ElasticLoadBalancingClient.builder())
                .describeLoadBalancersPaginator()
                .loadBalancerDescriptions()
                .stream()
                .map(one -> BalancerName.CLASSIC + one.loadBalancerName())
                .toList()));
        Stream<String> groups = retry.get(this::targetGroups).stream()
                .filter(group ->
                        group.targetType() == TargetTypeEnum.INSTANCE || group.targetType() == TargetTypeEnum.IP)
                .map(group -> BalancerName.GROUP + group.targetGroupName());
        return Stream.concat(classic.stream(), groups).sorted().toList();
    }

    private List<TargetGroup> targetGroups() {
        return AwsErrors.translate(() ->
                aws
                        .client(ElasticLoadBalancingV2Client.builder())
                        .describeTargetGroupsPaginator()
                        .targetGroups()
                        .stream()
                        .toList());
    }

    private static Place place(String name, LoadBalancer balancer) {
        return new Place(name, balancer instanceof TargetGroupClient group ? group.arn() : name, balancer, null);
    }

    /** Returns the members that the name of the place selects, sorted. */
    static List<Row> rows(Place place) {
        return place.balancer().health().stream()
                .filter(health -> health.state() != MemberHealth.State.ABSENT && place.selects(health.member()))
                .sorted(Comparator.comparing(health -> health.member().toString()))
                .map(health -> new Row(place, health))
                .toList();
    }

    /** Searches the whole region. An instance is also found by the addresses of all its network interfaces. */
    List<Row> search(Deregistration.Owner owner, Retry retry) {
        if (IpAddress.canonical(owner.id()) != null) {
            // An empty ID matches nothing, so the address counts only in its own VPC.
            return search("", Set.of(owner.id()), () -> known(owner.vpc()).or(() -> onlyVpc(owner.id())), retry);
        }
        Map<String, Set<String>> addresses = retry.get(() -> hosts.find(owner.id()))
                .map(InstanceAddresses.Listed::addresses)
                .filter(byVpc -> !byVpc.isEmpty())
                .orElse(Map.of("", Set.of()));
        Map<String, Row> rows = new LinkedHashMap<>();
        addresses.forEach((vpc, ofVpc) ->
                search(owner.id(), ofVpc, () -> known(vpc), retry).forEach(row -> rows.put(row.key(), row)));
        return List.copyOf(rows.values());
    }

    private List<Row> search(String id, Set<String> addresses, Supplier<Optional<String>> vpc, Retry retry) {
        InstanceIdentity identity =
                new InstanceIdentity(id, addresses.stream().findFirst().orElse(null), null, null);
        MembershipSearch search = new MembershipSearch(aws, () -> identity, vpc);
        search.includeAddresses(addresses);
        Map<String, LoadBalancer> found = new TreeMap<>();
        retry.run(() -> search.resume(found::put));
        List<Row> rows = new ArrayList<>();
        found.forEach((label, balancer) ->
                retry.get(() -> rows(place(label.replaceFirst(":\\d+$", ""), balancer))).stream()
                        .filter(row -> row.health.member().id().equals(id)
                                || addresses.contains(row.health.member().id()))
                        .forEach(rows::add));
        return rows;
    }

    /** Returns the VPC in which a member's address is valid, or an empty string for an instance. */
    String vpcOf(Registration member) {
        if (IpAddress.canonical(member.id()) == null) {
            return "";
        }
        String arn = named(member.balancer()).key();
        return targetGroups().stream()
                .filter(group -> group.targetGroupArn().equals(arn))
                .flatMap(group -> Stream.ofNullable(group.vpcId()))
                .findFirst()
                .orElse("");
    }

    private static Optional<String> known(String vpc) {
        return Optional.of(vpc).filter(id -> !id.isEmpty());
    }

    private Optional<String> onlyVpc(String address) {
        List<String> vpcs = targetGroups().stream()
                .map(TargetGroup::vpcId)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (vpcs.size() > 1) {
            throw RollcallException.withRemedy(
                    ExitCode.USAGE,
                    "the region has target groups in several VPCs, and each VPC can have its own " + address,
                    "name the VPC, or give the instance ID",
                    null);
        }
        return vpcs.stream().findFirst();
    }
}
