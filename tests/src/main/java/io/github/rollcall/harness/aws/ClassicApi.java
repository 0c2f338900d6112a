package io.github.rollcall.harness.aws;

import io.github.rollcall.loadbalancer.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.DeregisterInstancesFromLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancing.model.DeregisterInstancesFromLoadBalancerResponse;
import software.amazon.awssdk.services.elasticloadbalancing.model.DescribeInstanceHealthRequest;
import software.amazon.awssdk.services.elasticloadbalancing.model.DescribeInstanceHealthResponse;
import software.amazon.awssdk.services.elasticloadbalancing.model.DescribeLoadBalancerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancing.model.DescribeLoadBalancerAttributesResponse;
import software.amazon.awssdk.services.elasticloadbalancing.model.DescribeLoadBalancersRequest;
import software.amazon.awssdk.services.elasticloadbalancing.model.DescribeLoadBalancersResponse;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancing.model.InstanceState;
import software.amazon.awssdk.services.elasticloadbalancing.model.LoadBalancerDescription;
import software.amazon.awssdk.services.elasticloadbalancing.model.RegisterInstancesWithLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancing.model.RegisterInstancesWithLoadBalancerResponse;

/** The API of classic load balancers. */
final class ClassicApi extends Api implements ElasticLoadBalancingClient {
    final Map<String, Balancer> balancers = new TreeMap<>();

    ClassicApi(StrictAws aws) {
        super(aws, ElasticLoadBalancingClient.class, new TokenBucket(40, 10));
        limit(new TokenBucket(20, 4), "RegisterInstancesWithLoadBalancer", "DeregisterInstancesFromLoadBalancer");
    }

    @Override
    public DescribeLoadBalancersResponse describeLoadBalancers(DescribeLoadBalancersRequest request) {
        List<Balancer> all = request.loadBalancerNames().isEmpty()
                ? List.copyOf(balancers.values())
                : request.loadBalancerNames().stream().map(this::find).toList();
        Page<Balancer> page = Page.of(all, request.marker(), request.pageSize(), 400);
        long time = aws.readTime();
        return DescribeLoadBalancersResponse.builder()
                .loadBalancerDescriptions(page.items().stream()
                        .map(balancer -> LoadBalancerDescription.builder()
                                .loadBalancerName(balancer.name)
                                .vpcId(StrictAws.VPC)
                                .listenerDescriptions(description -> description.listener(listener ->
                                        listener.loadBalancerPort(80).instancePort(8080)))
                                .availabilityZones(StrictAws.ZONE)
                                .instances(instances(balancer, time))
                                .build())
                        .toList())
                .nextMarker(page.nextMarker())
                .build();
    }

    @Override
    public DescribeInstanceHealthResponse describeInstanceHealth(DescribeInstanceHealthRequest request) {
        Balancer balancer = find(request.loadBalancerName());
        long time = aws.readTime();
        List<Member> members = request.instances().isEmpty()
                ? List.copyOf(balancer.listAt(time).keySet())
                : members(request.instances());
        if (members.stream().anyMatch(member -> aws.isForeign(member.id()))) {
            throw error("InvalidInstance", "Could not find EC2 instance");
        }
        return DescribeInstanceHealthResponse.builder()
                .instanceStates(members.stream()
                        .map(member -> health(balancer.stateAt(member, time))
                                .instanceId(member.id())
                                .build())
                        .toList())
                .build();
    }

    private static InstanceState.Builder health(Balancer.State state) {
        return switch (state) {
            case HEALTHY -> health("InService", "N/A", "N/A");
            case DRAINING -> health("InService", "N/A", "Instance deregistration currently in progress.");
            case INITIAL -> health("OutOfService", "ELB", "Instance registration is still in progress.");
            case ABSENT -> health("OutOfService", "N/A", "Instance is not currently registered with the LoadBalancer.");
            case UNHEALTHY ->
                health(
                        "OutOfService",
                        "Instance",
                        "Instance has failed at least the UnhealthyThreshold number of health checks consecutively.");
            case UNUSED ->
                health(
                        "OutOfService",
                        "ELB",
                        "Instance is in the EC2 Availability Zone for which LoadBalancer is not configured to route"
                                + " traffic to.");
        };
    }

    private static InstanceState.Builder health(String state, String reason, String description) {
        return InstanceState.builder().state(state).reasonCode(reason).description(description);
    }

    @Override
    public DescribeLoadBalancerAttributesResponse describeLoadBalancerAttributes(
            DescribeLoadBalancerAttributesRequest request) {
        int seconds =
                (int) find(request.loadBalancerName()).deregistrationDelay().toSeconds();
        return DescribeLoadBalancerAttributesResponse.builder()
                .loadBalancerAttributes(
                        a -> a.connectionDraining(d -> d.enabled(seconds > 0).timeout(seconds)))
                .build();
    }

    @Override
    public RegisterInstancesWithLoadBalancerResponse registerInstancesWithLoadBalancer(
            RegisterInstancesWithLoadBalancerRequest request) {
        Balancer balancer = find(request.loadBalancerName());
        List<Member> members = members(request.instances());
        if (members.stream().anyMatch(member -> aws.isGone(member.id()))) {
            throw error("InvalidInstance", "The requested instance is not valid");
        }
        if (!balancer.hasRoomFor(members)) {
            // AWS documents no error code for a full classic load balancer.
            throw error("ValidationError", "Too many instances");
        }
        members.forEach(balancer::register);
        return RegisterInstancesWithLoadBalancerResponse.builder()
                .instances(instances(balancer, aws.now()))
                .build();
    }

    @Override
    public DeregisterInstancesFromLoadBalancerResponse deregisterInstancesFromLoadBalancer(
            DeregisterInstancesFromLoadBalancerRequest request) {
        Balancer balancer = find(request.loadBalancerName());
        members(request.instances()).forEach(balancer::deregister);
        return DeregisterInstancesFromLoadBalancerResponse.builder()
                .instances(instances(balancer, aws.now()))
                .build();
    }

    private Balancer find(String name) {
        Balancer balancer = balancers.get(name);
        if (balancer == null) {
            throw error("LoadBalancerNotFound", "Cannot find Load Balancer " + name);
        }
        return balancer;
    }

    private static List<Member> members(List<Instance> instances) {
        return instances.stream()
                .map(instance -> new Member(instance.instanceId(), null))
                .toList();
    }

    private static List<Instance> instances(Balancer balancer, long time) {
        return balancer.listAt(time).entrySet().stream()
                .filter(entry -> entry.getValue().isRegistered())
                .map(entry -> Instance.builder().instanceId(entry.getKey().id()).build())
                .toList();
    }
}
