package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.Belonging;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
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

    /** Returns every load balancer and target group of the region that can have an instance or an address as a member. */
    public List<Place> all() {
        return Stream.concat(ListedBalancer.classic(aws).stream(), ListedBalancer.targetGroups(aws).stream())
                .map(listed -> new Place(listed.name(), listed.client(), null))
                .toList();
    }

    /** Returns the rule for which members belong to an instance, or to the stand-in for an address of no instance. */
    public static HostAddresses addressesOf(Ec2Instance instance) {
        return HostAddresses.of(searchedId(instance), byVpc(instance));
    }

    /** A stand-in has its address as its ID, and that address must count only in its own VPC. */
    private static String searchedId(Ec2Instance instance) {
        return IpAddress.canonical(instance.id()) == null ? instance.id() : "";
    }

    private static Map<String, Set<String>> byVpc(Ec2Instance instance) {
        return Stream.concat(instance.addresses().stream(), instance.prefixes().stream())
                .collect(Collectors.groupingBy(
                        address -> address.vpc().orElse(""),
                        Collectors.mapping(
                                address -> Objects.requireNonNullElse(IpAddress.canonical(address.ip()), address.ip()),
                                Collectors.toSet())));
    }

    /** Searches the whole region for an instance, and for the addresses of all its network interfaces. */
    public List<Row> search(Ec2Instance instance, Retry retry) {
        InstanceIdentity identity = new InstanceIdentity(searchedId(instance), null, null, null);
        MembershipSearch search = new MembershipSearch(aws, () -> identity, instance::vpc);
        search.lookUpAddressesWith(_ -> byVpc(instance));
        Set<String> found = new TreeSet<>();
        // The search's own client of a target group reads only one port.
        retry.run(() ->
                search.resumeWithAddressLookup(one -> found.add(one.label().replaceFirst(":\\d+$", ""))));
        HostAddresses own = addressesOf(instance);
        return found.stream()
                .flatMap(name -> retry.get(() -> rows(named(name))).stream())
                .filter(row -> own.judge(row.health(), row.place().vpc()) == Belonging.OWN)
                .toList();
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
