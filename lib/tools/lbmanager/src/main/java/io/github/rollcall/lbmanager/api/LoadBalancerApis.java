package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.route53.Route53Client;

/**
 * Provides the API for load balancers of every type and region. Each region has its own request rate. It is thread-safe.
 *
 * <p>Each type makes these requests:
 *
 * <ul>
 *   <li>{@code elb}. Reads: One request for up to 20 names, otherwise pages of 400. Changes: Up to 200 members per request.
 *   <li>{@code alb}. Reads: The same, plus one request per target group. Changes: Up to 200 members per request.
 *   <li>{@code route53}. Reads: One request per name, or pages of 300 per zone, whichever is fewer. Changes: One request at a
 *       time per zone, for up to {@code --concurrency} names.
 * </ul>
 */
@NullMarked
public final class LoadBalancerApis {
    /** Route 53 allows an account five requests per second. */
    private static final double ROUTE53_RATE = 5;

    private final AwsClients aws;
    private final double rate;
    private final CallGuard guard;
    private final Duration dnsTtl;
    private final RequestBudget route53Budget;
    private final Map<String, RequestBudget> budgets = new ConcurrentHashMap<>();
    private final Map<String, LoadBalancerApi> apis = new ConcurrentHashMap<>();

    /**
     * Creates APIs that write DNS records with {@link DnsApi#DEFAULT_TTL}.
     *
     * @param rate the requests per second and region, greater than 0
     * @param requireLeader throws if nothing may be changed
     */
    public LoadBalancerApis(AwsClients aws, double rate, Runnable requireLeader) {
        this(aws, rate, requireLeader, DnsApi.DEFAULT_TTL);
    }

    /**
     * Creates the APIs. No request is made yet.
     *
     * @param rate the requests per second and region, greater than 0
     * @param requireLeader throws if nothing may be changed
     * @param dnsTtl the TTL of the record sets that are written, in whole seconds
     */
    public LoadBalancerApis(AwsClients aws, double rate, Runnable requireLeader, Duration dnsTtl) {
        this.aws = aws;
        this.rate = rate;
        guard = new CallGuard(requireLeader);
        this.dnsTtl = dnsTtl;
        double route53Rate = Math.min(rate, ROUTE53_RATE);
        route53Budget = new RequestBudget(route53Rate, route53Rate);
    }

    /**
     * Returns the API for the type and region of a load balancer. For Route 53 it is a {@link DnsApi}.
     *
     * @throws RollcallException if the AWS configuration is invalid
     */
    public LoadBalancerApi of(LoadBalancerId id) {
        return apis.computeIfAbsent(id.kind() + "/" + id.region(), key -> create(id.kind(), id.region()));
    }

    private LoadBalancerApi create(LoadBalancerId.Kind kind, String region) {
        RequestBudget budget = budgets.computeIfAbsent(region, _ -> RequestBudget.ofLoadBalancing(rate));
        return switch (kind) {
            case ELB ->
                new ClassicLoadBalancerApi(aws.client(
                        ElasticLoadBalancingClient.builder(), region, budget, guard, new InstanceListFolder()));
            case ALB -> new TargetGroupApi(aws.client(ElasticLoadBalancingV2Client.builder(), region, budget, guard));
            case ROUTE53 -> new Route53Api(aws.client(Route53Client.builder(), region, route53Budget, guard), dnsTtl);
        };
    }
}
