///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Takes an instance out of every load balancer of the region, and waits until it is drained.
//JAVA 17+
//COMPILE_OPTIONS --release 17
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.4.0@pom
//DEPS io.github.rollcall:rollcall:0.4.0
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.HealthWaiter;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

@Command(
        name = "drain-node",
        description = "Takes an instance out of every load balancer, and waits until it is drained.")
class DrainNode extends Tool {
    @Parameters(paramLabel = "INSTANCE", description = "Its id, or its address for target groups of type ip.")
    private String id;

    @Option(
            names = "--timeout",
            defaultValue = "10m",
            description = "How long to wait: longer than any deregistration delay (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(names = "--vpc", description = "For an address: the id of its VPC, where the region has several.")
    private String vpc;

    @Mixin
    private AwsOptions aws;

    public static void main(String... args) {
        main(new DrainNode(), args);
    }

    @Override
    public Integer call() {
        id = IpAddress.canonical(id) == null ? id : IpAddress.canonical(id);
        Map<String, LoadBalancer> all = balancers();
        List<Map.Entry<String, Member>> left = new ArrayList<>();
        int worst = ExitCode.OK;
        // Out of all of them first: they drain at the same time.
        for (Map.Entry<String, LoadBalancer> balancer : all.entrySet()) {
            try {
                left.addAll(leave(balancer.getKey(), balancer.getValue()));
            } catch (RollcallException f) {
                Log.of(balancer.getKey()).error(f.getMessage());
                worst = Math.max(worst, f.exit());
            }
        }
        if (left.isEmpty() && worst == ExitCode.OK) {
            throw new RollcallException(ExitCode.CONFIG, id + " is in no load balancer of this region");
        }
        long end = System.nanoTime() + timeout.toNanos();
        for (Map.Entry<String, Member> one : left) {
            String name = one.getKey();
            Member member = one.getValue();
            HealthWaiter.Result drained = waiter(all.get(name), member)
                    .until(MemberHealth::isDrained, Duration.ofNanos(end - System.nanoTime()));
            if (drained.isReached()) {
                Log.of(name).info("drained", "member", member);
            } else {
                Log.of(name).error("not drained in time", "member", member, "last", drained.lastWords());
                worst = Math.max(worst, ExitCode.TEMPORARY);
            }
        }
        return worst;
    }

    private static HealthWaiter waiter(LoadBalancer balancer, Member member) {
        Shutdown never = Shutdown.byCode();
        return new HealthWaiter(() -> balancer.health(member), never::sleepUnlessStopped, never::nanoTime);
    }

    private List<Map.Entry<String, Member>> leave(String name, LoadBalancer balancer) {
        List<Member> members = balancer.health().stream()
                .filter(health -> health.member().id().equals(id) && health.mayBeRegistered())
                .map(MemberHealth::member)
                .toList();
        if (!members.isEmpty()) {
            balancer.deregister(members);
        }
        members.forEach(member -> Log.of(name).info("deregistered", "member", member));
        return members.stream().map(member -> Map.entry(name, member)).toList();
    }

    private Map<String, LoadBalancer> balancers() {
        Map<String, LoadBalancer> all = new TreeMap<>();
        AwsClients clients = aws.clients();
        ElasticLoadBalancingClient elb = clients.client(ElasticLoadBalancingClient.builder());
        AwsErrors.translate(() -> elb.describeLoadBalancersPaginator().loadBalancerDescriptions().stream()
                        .map(b -> b.loadBalancerName())
                        .toList())
                .forEach(name -> all.put("elb/" + name, new ClassicLoadBalancer(elb, name)));
        ElasticLoadBalancingV2Client elbv2 = clients.client(ElasticLoadBalancingV2Client.builder());
        List<TargetGroup> groups =
                AwsErrors.translate(() -> elbv2.describeTargetGroupsPaginator().targetGroups().stream()
                        .filter(g -> g.targetTypeAsString().matches("instance|ip"))
                        .filter(g -> vpc == null || vpc.equals(g.vpcId()))
                        .toList());
        if (!id.startsWith("i-")
                && groups.stream().map(g -> g.vpcId()).distinct().count() > 1) {
            throw usage(
                    "target groups are in several VPCs, each of which may have an " + id + " of its own: give --vpc");
        }
        groups.forEach(g -> all.put("tg/" + g.targetGroupName(), TargetGroupClient.of(elbv2, g, null)));
        return all;
    }
}
