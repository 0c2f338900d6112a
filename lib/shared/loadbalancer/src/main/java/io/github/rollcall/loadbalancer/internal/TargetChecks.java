package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Ec2DryRun;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.TargetCheck.Ec2Needs;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/** Starts the checks of load balancers and target groups.  */
@NullMarked
public final class TargetChecks {
    private static final Ec2Needs CLASSIC = new Ec2Needs(
            List.of("DescribeClassicLinkInstances", "DescribeInstances"),
            List.of("DescribeSecurityGroups"),
            List.of(
                    "DescribeAccountAttributes",
                    "DescribeClassicLinkInstances",
                    "DescribeInstances",
                    "DescribeVpcClassicLink"));
    private static final Ec2Needs GROUP = new Ec2Needs(
            List.of(),
            List.of(),
            List.of("DescribeInstances", "DescribeInternetGateways", "DescribeSubnets", "DescribeVpcs"));

    private final Checklist list;
    private final Fact<AwsClients> aws;
    private final UnaryOperator<RollcallException> explain;

    /** Creates an instance that adds its rows to this list. */
    public TargetChecks(Checklist list, Fact<AwsClients> aws) {
        this(list, aws, UnaryOperator.identity());
    }

    /**
     * Creates an instance for a tool that has its own remedies.
     *
     * @param explain receives the error of a lookup, and returns the error to report
     */
    public TargetChecks(Checklist list, Fact<AwsClients> aws, UnaryOperator<RollcallException> explain) {
        this.explain = explain;
        this.list = list;
        this.aws = aws;
    }

    /**
     * Adds a row that finds a classic load balancer.
     *
     * @param label the start of the names of its rows, such as {@code elb/web}
     * @param region empty for the configured region
     */
    public TargetCheck classic(String label, Optional<String> region, String name) {
        return find(label, region, CLASSIC, (clients, where) -> ProbedClassic.find(clients, where, name));
    }

    /**
     * Adds a row that finds a target group.
     *
     * @param label the start of the names of its rows, such as {@code tg/api}
     * @param region empty for the configured region; the region of an ARN takes precedence
     */
    public TargetCheck targetGroup(String label, Optional<String> region, TargetGroupClient.Ref group) {
        return find(
                label,
                Optional.ofNullable(group.region()).or(() -> region),
                GROUP,
                (clients, where) -> ProbedGroup.find(clients, where, group));
    }

    /** Adds the rows for listing all load balancers and target groups of the region, and returns the clients if that works. */
    public Fact<AwsClients> listing() {
        Permission balancers = Permission.of(ProbedTarget.SERVICE + "DescribeLoadBalancers");
        Permission groups = Permission.of(ProbedTarget.SERVICE + "DescribeTargetGroups");
        Fact<AwsClients> allowed = aws.after(list.find(
                        "list load balancers",
                        aws,
                        clients -> balancers.call(() -> clients.client(ElasticLoadBalancingClient.builder())
                                .describeLoadBalancers(r -> r.pageSize(1))),
                        page -> balancers.allowed()))
                .after(list.find(
                        "list target groups",
                        aws,
                        clients -> groups.call(() -> clients.client(ElasticLoadBalancingV2Client.builder())
                                .describeTargetGroups(r -> r.pageSize(1))),
                        page -> groups.allowed()));
        requireEc2(Optional.empty(), CLASSIC.listing());
        return allowed;
    }

    private TargetCheck find(
            String label,
            Optional<String> region,
            Ec2Needs needs,
            BiFunction<AwsClients, String, ProbedTarget> lookup) {
        Fact<ProbedTarget> target = list.find(
                label,
                aws,
                clients -> {
                    try {
                        return lookup.apply(clients, region.orElseGet(clients::region));
                    } catch (RollcallException e) {
                        throw explain.apply(e);
                    }
                },
                found -> Finding.ok(found.summary()));
        return new TargetCheck(list, label, target, needs, operations -> requireEc2(region, operations));
    }

    private void requireEc2(Optional<String> region, List<String> operations) {
        operations.forEach(operation -> Ec2DryRun.add(list, aws, region, operation));
    }
}
