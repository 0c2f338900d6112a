package io.github.rollcall.loadbalancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancing.model.InstanceState;
import software.amazon.awssdk.services.elasticloadbalancing.model.LoadBalancerAttributes;

/** A load balancer of the first generation, known by its name, whose members are instances. Thread-safe. */
public final class ClassicLoadBalancer implements LoadBalancer {
    private final ElasticLoadBalancingClient client;
    private final String name;

    /** @param name as in {@code aws elb describe-load-balancers}; not looked up here */
    public ClassicLoadBalancer(ElasticLoadBalancingClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** One that is asked about with a client of these. */
    public static ClassicLoadBalancer named(AwsClients aws, String name) {
        return new ClassicLoadBalancer(aws.client(ElasticLoadBalancingClient.builder()), name);
    }

    @Override
    public Member member(InstanceIdentity instance) {
        return new Member(instance.id(), null);
    }

    @Override
    public MemberHealth health(Member member) {
        MemberHealth absent = MemberHealth.of(member, "Unknown", null, null);
        try {
            // An instance that has been terminated is left out of the answer.
            return describe(List.of(member)).stream()
                    .filter(h -> h.member().equals(member))
                    .findFirst()
                    .orElse(absent);
        } catch (RollcallException f) {
            if (isGone(f)) {
                return absent;
            }
            throw f;
        }
    }

    @Override
    public List<MemberHealth> health() {
        return describe(List.of());
    }

    private List<MemberHealth> describe(List<Member> members) {
        // The SDK sends an empty list as an empty parameter, and omits the parameter only for null.
        List<Instance> filter = members.isEmpty() ? null : instances(members);
        return AwsErrors.translate(() -> client.describeInstanceHealth(
                        r -> SingleAttempt.ifRequested(r).loadBalancerName(name).instances(filter)))
                .instanceStates()
                .stream()
                .map(ClassicLoadBalancer::health)
                .toList();
    }

    private static MemberHealth health(InstanceState s) {
        if (s.instanceId() == null || s.state() == null) {
            throw AwsErrors.foreign("an instance without its state");
        }
        return MemberHealth.of(new Member(s.instanceId(), null), s.state(), null, s.description());
    }

    @Override
    public Optional<Duration> drainTime() {
        return Optional.ofNullable(AwsErrors.translate(() -> client.describeLoadBalancerAttributes(
                                r -> SingleAttempt.ifRequested(r).loadBalancerName(name)))
                        .loadBalancerAttributes())
                .map(LoadBalancerAttributes::connectionDraining)
                .map(draining -> Boolean.TRUE.equals(draining.enabled()) ? draining.timeout() : Integer.valueOf(0))
                .map(Duration::ofSeconds);
    }

    @Override
    public void register(List<Member> members) {
        AwsErrors.translate(() -> client.registerInstancesWithLoadBalancer(
                r -> SingleAttempt.ifRequested(r).loadBalancerName(name).instances(instances(members))));
    }

    @Override
    public void deregister(List<Member> members) {
        try {
            AwsErrors.translate(() -> client.deregisterInstancesFromLoadBalancer(
                    r -> SingleAttempt.ifRequested(r).loadBalancerName(name).instances(instances(members))));
        } catch (RollcallException f) {
            if (!isGone(f) || members.size() != 1) {
                throw f;
            }
        }
    }

    private static boolean isGone(RollcallException f) {
        return AwsErrors.code(f).equals("InvalidInstance");
    }

    private static List<Instance> instances(List<Member> members) {
        return members.stream()
                .map(m -> Instance.builder().instanceId(m.id()).build())
                .toList();
    }
}
