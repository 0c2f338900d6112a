package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * A classic load balancer, or a target group of instances or addresses.
 *
 * @param name {@code elb/NAME} or {@code tg/NAME}
 * @param vpc the VPC in which the addresses of a target group are valid
 * @param port the port of a target group, which a member has unless it was registered with another one
 * @param usedBy the ARNs of the load balancers that use a target group
 */
@NullMarked
public record ListedBalancer(
        String name, Optional<String> vpc, Optional<Integer> port, List<String> usedBy, LoadBalancer client) {
    /** Returns the classic load balancers of the region. */
    public static List<ListedBalancer> classic(AwsClients aws) {
        ElasticLoadBalancingClient client = aws.client(ElasticLoadBalancingClient.builder());
        return AwsErrors.translate(() -> client.describeLoadBalancersPaginator().loadBalancerDescriptions().stream()
                .map(one -> new ListedBalancer(
                        "elb/" + one.loadBalancerName(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        new ClassicLoadBalancer(client, one.loadBalancerName())))
                .toList());
    }

    /** Returns the target groups of the region, without those of functions and load balancers. */
    public static List<ListedBalancer> targetGroups(AwsClients aws) {
        ElasticLoadBalancingV2Client client = aws.client(ElasticLoadBalancingV2Client.builder());
        return AwsErrors.translate(() -> client.describeTargetGroupsPaginator().targetGroups().stream()
                .filter(group ->
                        group.targetType() == TargetTypeEnum.INSTANCE || group.targetType() == TargetTypeEnum.IP)
                .map(group -> new ListedBalancer(
                        "tg/" + group.targetGroupName(),
                        Optional.ofNullable(group.vpcId()),
                        Optional.ofNullable(group.port()),
                        group.loadBalancerArns(),
                        TargetGroupClient.of(client, group, null)))
                .toList());
    }

    /** Returns false for a target group that no load balancer uses. */
    public boolean isAttached() {
        return !(client instanceof TargetGroupClient) || !usedBy.isEmpty();
    }

    /** Returns true if the load balancer with this name or ARN uses this target group. */
    public boolean isUsedBy(String nameOrArn) {
        return usedBy.stream()
                .anyMatch(arn -> arn.equals(nameOrArn)
                        || arn.replaceFirst(".*:loadbalancer/[^/]+/([^/]+)/.*", "$1")
                                .equals(nameOrArn));
    }

    /** Returns true if this is the target group with this ARN. */
    public boolean hasArn(String arn) {
        return client instanceof TargetGroupClient group && group.arn().equals(arn);
    }
}
