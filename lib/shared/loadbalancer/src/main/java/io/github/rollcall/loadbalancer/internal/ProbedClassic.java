package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancing.model.LoadBalancerDescription;

/** A classic load balancer. Thread-safe. */
@NullMarked
final class ProbedClassic implements ProbedTarget {
    private static final Permission HEALTH = Permission.of(SERVICE + "DescribeInstanceHealth");

    private final ElasticLoadBalancingClient sdk;
    private final String name;
    private final String region;
    private final int members;
    private @Nullable LoadBalancerDescription description;

    private ProbedClassic(ElasticLoadBalancingClient sdk, String name, String region, int members) {
        this.sdk = sdk;
        this.name = name;
        this.region = region;
        this.members = members;
    }

    /** Finds the load balancer through its health, because not every policy allows describing it. */
    static ProbedTarget find(AwsClients aws, String region, String name) {
        ElasticLoadBalancingClient sdk = aws.client(ElasticLoadBalancingClient.builder(), region);
        int members =
                HEALTH.call(() -> new ClassicLoadBalancer(sdk, name).health()).size();
        return new ProbedClassic(sdk, name, region, members);
    }

    @Override
    public String identifier() {
        return name;
    }

    @Override
    public String summary() {
        return "exists in " + region + "; members: " + members;
    }

    @Override
    public String region() {
        return region;
    }

    @Override
    public LoadBalancer client() {
        return new ClassicLoadBalancer(sdk, name);
    }

    @Override
    public boolean hasAddresses() {
        return false;
    }

    @Override
    public boolean drainsInFull() {
        return false;
    }

    @Override
    public Permission health() {
        return HEALTH;
    }

    @Override
    public Permission attributes() {
        return Permission.of(SERVICE + "DescribeLoadBalancerAttributes");
    }

    @Override
    public Permission registration() {
        return new Permission(SERVICE + "RegisterInstancesWithLoadBalancer", arn());
    }

    @Override
    public Permission deregistration() {
        return new Permission(SERVICE + "DeregisterInstancesFromLoadBalancer", arn());
    }

    @Override
    public Object register(List<String> ids) {
        return sdk.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(name).instances(instances(ids)));
    }

    @Override
    public Object deregister(List<String> ids) {
        return sdk.deregisterInstancesFromLoadBalancer(
                r -> r.loadBalancerName(name).instances(instances(ids)));
    }

    @Override
    public boolean hasListener() {
        return !description().listenerDescriptions().isEmpty();
    }

    @Override
    public Optional<String> vpc() {
        return Optional.ofNullable(description().vpcId()).filter(id -> id.startsWith("vpc-"));
    }

    @Override
    public Set<String> zones() {
        return Set.copyOf(description().availabilityZones());
    }

    private synchronized LoadBalancerDescription description() {
        if (description == null) {
            description = Permission.of(SERVICE + "DescribeLoadBalancers")
                    .call(() -> sdk.describeLoadBalancers(r -> r.loadBalancerNames(name)))
                    .loadBalancerDescriptions()
                    .stream()
                    .findFirst()
                    .orElseThrow(() -> AwsErrors.foreign("no description of the load balancer"));
        }
        return description;
    }

    private String arn() {
        return Permission.arn("elasticloadbalancing", region, "loadbalancer/" + name);
    }

    private static List<Instance> instances(List<String> ids) {
        return ids.stream().map(id -> Instance.builder().instanceId(id).build()).toList();
    }
}
