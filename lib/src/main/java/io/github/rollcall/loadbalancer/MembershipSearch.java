package io.github.rollcall.loadbalancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.LoadBalancerDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * Finds every load balancer and target group of a region in which an instance is registered or is being drained. AWS
 * has no such query, so this needs one call per target group. A failed search can be resumed. Not thread-safe.
 */
@NullMarked
public final class MembershipSearch {
    /** More concurrent calls would be throttled. */
    private static final int CONCURRENT_CALLS = 4;

    /** A registration in a target group. An address inside the group's VPC means this instance only in its own VPC. */
    private record Match(TargetGroup group, int port, Scope scope) {}

    private enum Scope {
        ANY_VPC,
        VPC_OF_GROUP
    }

    private final AwsClients aws;
    private final Supplier<InstanceIdentity> identity;
    private final Supplier<Optional<String>> vpc;
    private final Set<String> otherAddresses = new HashSet<>();
    private final Set<String> searchedGroups = new HashSet<>();
    private List<TargetGroup> skippedGroups = List.of();
    private final List<Match> addressMatches = new ArrayList<>();

    /**
     * Creates a search without making a call.
     *
     * @param vpc returns the ID of the instance's VPC if it is known; it is called only if an address matches
     */
    public MembershipSearch(AwsClients aws, Supplier<InstanceIdentity> identity, Supplier<Optional<String>> vpc) {
        this.aws = aws;
        this.identity = identity;
        this.vpc = vpc;
    }

    /** Also searches for these addresses of the instance, in canonical form. Call it before {@link #resume}. */
    public void includeAddresses(Set<String> addresses) {
        otherAddresses.addAll(addresses);
    }

    /**
     * Searches the classic load balancers and the target groups that have not been searched yet. A failure in one part
     * does not stop the others.
     *
     * @param found receives each result on this thread, labelled {@code elb/NAME} or {@code tg/NAME:PORT}; a resumed
     *     search can repeat a result
     * @throws RollcallException if the search is incomplete; the exception is transient if resuming can find more
     */
    public void resume(BiConsumer<String, LoadBalancer> found) {
        InstanceIdentity instance = identity.get();
        List<RollcallException> failures = new ArrayList<>();
        attempt(() -> searchClassic(instance, found), failures);
        List<RollcallException> groupFailures = new ArrayList<>();
        attempt(() -> searchGroups(instance, found, groupFailures), groupFailures);
        attempt(() -> reportAddresses(found, groupFailures), failures);
        failures.addAll(groupFailures);
        Optional<RollcallException> failure =
                failures.stream().max(Comparator.comparing(RollcallException::isTransient));
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /**
     * Checks that the last search was complete although the instance's address may be unknown. Without an address, a search
     * skips the target groups of type {@code ip}. This needs one call per skipped group, up to the first that has a member.
     *
     * @throws RollcallException if such a group has a member or cannot be read
     */
    public void checkAddressIsNotNeeded() {
        for (TargetGroup group : skippedGroups) {
            if (!members(group, TargetGroupClient.of(client(), group, null)).isEmpty()) {
                throw new RollcallException(
                        ExitCode.CONFIG,
                        "target group " + group.targetGroupName() + " is of type ip, and the instance's address is"
                                + " unknown; add --private-ip");
            }
        }
    }

    private static void attempt(Runnable step, List<RollcallException> failures) {
        try {
            step.run();
        } catch (RollcallException e) {
            failures.add(e);
        }
    }

    private void searchClassic(InstanceIdentity instance, BiConsumer<String, LoadBalancer> found) {
        ElasticLoadBalancingClient client = aws.client(ElasticLoadBalancingClient.builder());
        AwsErrors.translate(() -> client.describeLoadBalancersPaginator().loadBalancerDescriptions().stream()
                        .filter(description -> description.instances().stream()
                                .anyMatch(member -> instance.id().equals(member.instanceId())))
                        .map(LoadBalancerDescription::loadBalancerName)
                        .toList())
                .forEach(name -> found.accept("elb/" + name, new ClassicLoadBalancer(client, name)));
    }

    private void searchGroups(
            InstanceIdentity instance, BiConsumer<String, LoadBalancer> found, List<RollcallException> failures) {
        List<TargetGroup> all = AwsErrors.translate(() ->
                client().describeTargetGroupsPaginator().targetGroups().stream().toList());
        boolean hasAddress = instance.privateIp() != null || instance.ipv6() != null || !otherAddresses.isEmpty();
        skippedGroups = all.stream()
                .filter(group -> group.targetType() == TargetTypeEnum.IP && !hasAddress)
                .toList();
        List<TargetGroup> groups = all.stream()
                .filter(group -> group.targetType() == TargetTypeEnum.INSTANCE
                        || (group.targetType() == TargetTypeEnum.IP && hasAddress))
                .filter(group -> !searchedGroups.contains(group.targetGroupArn()))
                .toList();
        ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT_CALLS, new DaemonThreads("search"));
        Map<String, CompletableFuture<List<Match>>> results = new LinkedHashMap<>();
        groups.forEach(group -> results.put(
                group.targetGroupArn(), CompletableFuture.supplyAsync(() -> matches(group, instance), pool)));
        pool.shutdown();
        results.forEach((arn, result) -> attempt(
                () -> {
                    for (Match match : join(result)) {
                        if (match.scope == Scope.ANY_VPC) {
                            report(match, found);
                        } else {
                            addressMatches.add(match);
                        }
                    }
                    searchedGroups.add(arn);
                },
                failures));
    }

    private List<Match> matches(TargetGroup group, InstanceIdentity instance) {
        TargetGroupClient client = TargetGroupClient.of(client(), group, null);
        return members(group, client).stream()
                .filter(member -> member.id().equals(instance.id())
                        || member.id().equals(instance.privateIp())
                        || member.id().equals(instance.ipv6())
                        || otherAddresses.contains(member.id()))
                .map(member -> new Match(
                        group,
                        member.port() == null ? group.port() : member.port(),
                        member.id().equals(instance.id()) || client.isOutside(member)
                                ? Scope.ANY_VPC
                                : Scope.VPC_OF_GROUP))
                .toList();
    }

    /** Returns the members that are registered or are being drained. A deleted group has none. */
    private static List<Member> members(TargetGroup group, TargetGroupClient client) {
        try {
            return client.health().stream()
                    .filter(health -> health.state() != MemberHealth.State.ABSENT)
                    .map(MemberHealth::member)
                    .toList();
        } catch (RollcallException e) {
            if (AwsErrors.isNotFound(e)) {
                return List.of();
            }
            throw new RollcallException(
                    e.exit(), "target group " + group.targetGroupName() + ": " + e.getMessage(), e.getCause());
        }
    }

    /** If the VPC is unknown, addresses are reported only after all groups were searched and they are in one VPC. */
    private void reportAddresses(BiConsumer<String, LoadBalancer> found, List<RollcallException> groupFailures) {
        if (addressMatches.isEmpty()) {
            return;
        }
        Optional<String> own = vpc.get();
        if (own.isPresent()) {
            addressMatches.stream()
                    .filter(match -> own.get().equals(match.group.vpcId()))
                    .forEach(match -> report(match, found));
        } else if (addressMatches.stream()
                        .map(match -> match.group.vpcId())
                        .distinct()
                        .count()
                > 1) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "target groups in several VPCs have this address; name the right ones with --target-group");
        } else if (groupFailures.isEmpty()) {
            addressMatches.forEach(match -> report(match, found));
        }
    }

    private void report(Match match, BiConsumer<String, LoadBalancer> found) {
        found.accept(
                "tg/" + match.group.targetGroupName() + ":" + match.port,
                TargetGroupClient.of(client(), match.group, match.port));
    }

    private static List<Match> join(CompletableFuture<List<Match>> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RollcallException failure) {
                throw failure;
            }
            throw e;
        }
    }

    private ElasticLoadBalancingV2Client client() {
        return aws.client(ElasticLoadBalancingV2Client.builder());
    }
}
