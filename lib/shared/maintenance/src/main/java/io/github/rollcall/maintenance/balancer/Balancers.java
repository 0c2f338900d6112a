package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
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
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Finds load balancers by name, and the registrations of an instance or an address. */
@NullMarked
public record Balancers(AwsClients aws) {
    /** A member as AWS has listed it. */
    public record Row(Place place, MemberHealth health) {
        public Placement placement() {
            return place.placement(health.member());
        }
    }

    /** Looks up any name that {@link BalancerName} accepts. */
    public Place named(String typed) {
        String name = BalancerName.normalize(typed, aws::region);
        if (name.startsWith(BalancerName.CLASSIC)) {
            return new Place(name, ClassicLoadBalancer.named(aws, name.substring(BalancerName.CLASSIC.length())), null);
        }
        TargetGroupClient.Ref ref = TargetGroupClient.Ref.parse(name.substring(BalancerName.GROUP.length()));
        TargetGroupClient group = TargetGroupClient.find(aws, new TargetGroupClient.Ref(ref.nameOrArn(), null));
        return new Place(name, group, ref.port());
    }

    /** Adds the name to a failure, because the message of AWS does not always say which name it did not find. */
    public static RollcallException naming(String name, RollcallException failure) {
        return AwsErrors.isNotFound(failure)
                ? new RollcallException(failure.exit(), name + ": " + failure.getMessage(), failure)
                : failure;
    }

    /** Returns the sorted names of all load balancers and target groups that {@link #named} accepts. */
    public List<String> names(Retry retry) {
        return Stream.concat(
                        retry.get(() -> ListedBalancer.classic(aws)).stream(),
                        retry.get(() -> ListedBalancer.targetGroups(aws)).stream())
                .map(ListedBalancer::name)
                .sorted()
                .toList();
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

    /** Returns the members that the name of the place selects, sorted. */
    public static List<Row> rows(Place place) {
        return place.balancer().health().stream()
                .filter(health -> health.state() != MemberHealth.State.ABSENT && place.selects(health.member()))
                .sorted(Comparator.comparing(health -> health.member().toString()))
                .map(health -> new Row(place, health))
                .toList();
    }

    /** Searches the whole region for an instance, and for the addresses of all its network interfaces. */
    public List<Row> search(Ec2Instance instance, Retry retry) {
        Map<Optional<String>, Set<String>> addresses = new LinkedHashMap<>();
        instance.addresses()
                .forEach(address -> addresses
                        .computeIfAbsent(address.vpc(), _ -> new TreeSet<>())
                        .add(IpAddress.canonical(address.ip())));
        if (addresses.isEmpty()) {
            addresses.put(Optional.empty(), Set.of());
        }
        // The stand-in for an address of no instance has that address as its ID, which must count only in its own VPC.
        String id = IpAddress.canonical(instance.id()) == null ? instance.id() : "";
        Map<Placement, Row> rows = new LinkedHashMap<>();
        addresses.forEach(
                (vpc, ofVpc) -> search(id, ofVpc, () -> vpc, retry).forEach(row -> rows.put(row.placement(), row)));
        return List.copyOf(rows.values());
    }

    private List<Row> search(String id, Set<String> addresses, Supplier<Optional<String>> vpc, Retry retry) {
        InstanceIdentity identity =
                new InstanceIdentity(id, addresses.stream().findFirst().orElse(null), null, null);
        MembershipSearch search = new MembershipSearch(aws, () -> identity, vpc);
        search.includeAddresses(addresses);
        Set<String> found = new TreeSet<>();
        // The search's own client of a target group reads only one port.
        retry.run(() -> search.resume((label, _) -> found.add(label.replaceFirst(":\\d+$", ""))));
        List<Row> rows = new ArrayList<>();
        found.forEach(name -> retry.get(() -> rows(named(name))).stream()
                .filter(row -> row.health.member().id().equals(id)
                        || addresses.contains(row.health.member().id()))
                .forEach(rows::add));
        return rows;
    }

    /** Returns the VPC of the region's target groups, and refuses an address if there are several. */
    public Optional<String> onlyVpc(String address) {
        List<String> vpcs = targetGroups().stream()
                .map(TargetGroup::vpcId)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (vpcs.size() > 1) {
            throw RollcallException.withRemedy(
                    ExitCode.USAGE,
                    "the region has target groups in several VPCs, and each VPC can have its own " + address,
                    "give the instance ID, or name the VPC in registrations",
                    null);
        }
        return vpcs.stream().findFirst();
    }
}
