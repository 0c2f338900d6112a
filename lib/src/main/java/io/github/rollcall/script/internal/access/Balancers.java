package io.github.rollcall.script.internal.access;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.script.Registration;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Finds load balancers by name, and the registrations of an instance or an address. */
@NullMarked
public final class Balancers {
    private static final String CLASSIC = "elb/";
    private static final String GROUP = "tg/";

    private final AwsClients aws;

    public Balancers(AwsClients aws) {
        this.aws = aws;
    }

    /** Returns the load balancer {@code elb/NAME}, or the target group {@code tg/NAME} or {@code tg/ARN}. */
    public LoadBalancer named(String name) {
        if (name.startsWith(CLASSIC) && name.length() > CLASSIC.length()) {
            return new ClassicLoadBalancer(
                    aws.client(ElasticLoadBalancingClient.builder()), name.substring(CLASSIC.length()));
        }
        if (name.startsWith(GROUP) && name.length() > GROUP.length()) {
            return TargetGroupClient.find(aws, TargetGroupClient.Ref.parse(name.substring(GROUP.length())));
        }
        throw new RollcallException(
                ExitCode.USAGE, "the load balancer is " + Printable.quote(name) + ": expected elb/NAME or tg/NAME");
    }

    public List<Registration> members(String name) {
        try {
            return registrations(name, named(name)).toList();
        } catch (RollcallException e) {
            // The message of AWS does not always say which name it did not find.
            throw AwsErrors.isNotFound(e) ? new RollcallException(e.exit(), name + ": " + e.getMessage(), e) : e;
        }
    }

    /**
     * Searches the whole region. An instance is also found by its primary addresses.
     *
     * @param vpc the VPC of an address, if the caller knows it
     */
    public List<Registration> search(String idOrAddress, Optional<String> vpc) {
        String address = IpAddress.canonical(idOrAddress);
        if (address != null) {
            // An empty ID matches nothing, so the address counts only in its own VPC.
            return search(new InstanceIdentity("", address, null, address), () -> vpc.or(() -> onlyVpc(address)));
        }
        if (!idOrAddress.matches("i-[0-9a-zA-Z]{1,40}")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "the instance is " + Printable.quote(idOrAddress) + ": expected an instance ID or an IP address");
        }
        Optional<Instance> instance = describe(idOrAddress);
        return search(
                new InstanceIdentity(
                        idOrAddress,
                        instance.map(Instance::privateIpAddress).orElse(null),
                        null,
                        instance.flatMap(Balancers::ipv6).orElse(null)),
                () -> instance.map(Instance::vpcId));
    }

    private List<Registration> search(InstanceIdentity instance, Supplier<Optional<String>> vpc) {
        Map<String, LoadBalancer> found = new TreeMap<>();
        MembershipSearch search = new MembershipSearch(aws, () -> instance, vpc);
        Patience.forRequest().run(() -> search.resume(found::put));
        return found.entrySet().stream()
                .flatMap(entry -> registrations(entry.getKey().replaceFirst(":\\d+$", ""), entry.getValue()))
                .filter(member -> Stream.of(instance.id(), instance.privateIp(), instance.ipv6())
                        .anyMatch(member.id()::equals))
                .toList();
    }

    private static Stream<Registration> registrations(String name, LoadBalancer balancer) {
        return balancer.health().stream()
                .filter(health -> health.state() != MemberHealth.State.ABSENT)
                .map(health -> new Registration(
                        name, health.member().id(), health.member().port(), health.state(), health.words()))
                .sorted(Comparator.comparing(Registration::member));
    }

    /** A filter returns no instance for an unknown ID, whereas a list of IDs would be an error. */
    private Optional<Instance> describe(String id) {
        Filter byId = Filter.builder().name("instance-id").values(id).build();
        return AwsErrors.translate(() ->
                aws
                        .client(Ec2Client.builder())
                        .describeInstances(request -> request.filters(byId))
                        .reservations()
                        .stream()
                        .flatMap(reservation -> reservation.instances().stream())
                        .findFirst());
    }

    private static Optional<String> ipv6(Instance instance) {
        return instance.networkInterfaces().stream()
                .filter(card -> card.attachment() != null
                        && Integer.valueOf(0).equals(card.attachment().deviceIndex()))
                .flatMap(card -> card.ipv6Addresses().stream())
                .findFirst()
                .map(address -> IpAddress.canonical(address.ipv6Address()));
    }

    private Optional<String> onlyVpc(String address) {
        List<String> vpcs = AwsErrors.translate(() ->
                aws
                        .client(ElasticLoadBalancingV2Client.builder())
                        .describeTargetGroupsPaginator()
                        .targetGroups()
                        .stream()
                        .filter(group -> group.vpcId() != null)
                        .map(TargetGroup::vpcId)
                        .distinct()
                        .toList());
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
