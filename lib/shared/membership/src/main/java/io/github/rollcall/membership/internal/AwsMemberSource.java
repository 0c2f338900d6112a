package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.route53.Route53Client;

/** Reads load balancers in the region of each key. It creates a client only when a key needs it. It is thread-safe. */
@NullMarked
public final class AwsMemberSource implements MemberSource {
    private final AwsClients aws;
    private final KeyCordons cordons;
    private final Map<String, ElasticLoadBalancingClient> classic = new ConcurrentHashMap<>();
    private final Map<String, ElasticLoadBalancingV2Client> targetGroups = new ConcurrentHashMap<>();
    private final Map<String, Route53Client> route53 = new ConcurrentHashMap<>();

    /** Creates a source that makes no request yet. */
    public AwsMemberSource(AwsClients aws) {
        this.aws = aws;
        this.cordons = new KeyCordons(aws, this::find);
    }

    @Override
    public Optional<LoadBalancer> find(BalancerKey key) {
        if (key.type() == BalancerType.ELB) {
            return Optional.of(new ClassicLoadBalancer(classic(key), key.name()));
        }
        ElasticLoadBalancingV2Client client = targetGroups.computeIfAbsent(
                key.region(), region -> aws.client(ElasticLoadBalancingV2Client.builder(), region));
        return ifFound(() -> {
            List<TargetGroup> groups = AwsErrors.translate(() -> client.describeTargetGroups(
                            r -> SingleAttempt.ifRequested(r).names(key.name())))
                    .targetGroups();
            if (groups.isEmpty()) {
                throw AwsErrors.foreign("an empty list of target groups");
            }
            return TargetGroupClient.of(client, groups.get(0), null);
        });
    }

    @Override
    public Optional<Set<Member>> addresses(BalancerKey name) {
        String[] zoneAndDomain = name.name().split("/", 2);
        return ifFound(() -> Route53Reads.addresses(route53(name), zoneAndDomain[0], zoneAndDomain[1]));
    }

    @Override
    public boolean isInSync(BalancerKey name, String changeId) {
        return Route53Reads.isInSync(route53(name), changeId);
    }

    @Override
    public Optional<Cordon> cordon(MemberKey key) {
        return cordons.covering(key);
    }

    private ElasticLoadBalancingClient classic(BalancerKey key) {
        return classic.computeIfAbsent(
                key.region(), region -> aws.client(ElasticLoadBalancingClient.builder(), region));
    }

    private Route53Client route53(BalancerKey name) {
        return route53.computeIfAbsent(
                DnsChangeLog.homeRegion(name.region()), region -> aws.client(Route53Client.builder(), region));
    }

    private static <T> Optional<T> ifFound(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (RollcallException e) {
            if (AwsErrors.isNotFound(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
