package io.github.rollcall.loadbalancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.internal.Belonging;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    /** No target group is in this VPC. A member that belongs to an instance there does so whatever the instance's VPC is. */
    private static final String NO_VPC = "none";

    /**
     * A registration that the search has found.
     *
     * @param label {@code elb/NAME} or {@code tg/NAME:PORT}; several addresses of the instance can have the same label
     * @param instance the instance, with the address under which it is registered there
     */
    public record Found(String label, LoadBalancer loadBalancer, InstanceIdentity instance) {}

    /** A registration in a target group that has the instance's ID or one of its addresses. */
    private record Match(TargetGroup group, MemberHealth row) {
        boolean belongsTo(HostAddresses host) {
            return host.judge(row, Optional.ofNullable(group.vpcId())) == Belonging.OWN;
        }
    }

    private enum SkippedGroups {
        IGNORE,
        LOOK_UP_ADDRESSES
    }

    private final AwsClients aws;
    private final Supplier<InstanceIdentity> identity;
    private final Supplier<Optional<String>> vpc;
    private final Set<String> otherAddresses = new HashSet<>();
    private final Set<String> searchedGroups = new HashSet<>();
    private List<TargetGroup> skippedGroups = List.of();
    private Optional<Map<String, Set<String>>> addressesByVpc = Optional.empty();
    private final List<Match> addressMatches = new ArrayList<>();
    private Function<InstanceIdentity, Map<String, Set<String>>> lookup;

    /**
     * Creates a search without making a call.
     *
     * @param vpc returns the ID of the instance's VPC if it is known; it is called only if an address matches
     */
    public MembershipSearch(AwsClients aws, Supplier<InstanceIdentity> identity, Supplier<Optional<String>> vpc) {
        this.aws = aws;
        this.identity = identity;
        this.vpc = vpc;
        lookup = instance -> hasAddress(instance) ? Map.of() : InstanceAddresses.byVpc(aws, instance.id());
    }

    private static boolean hasAddress(InstanceIdentity instance) {
        return instance.privateIp() != null || instance.ipv6() != null;
    }

    /**
     * Replaces the lookup of {@link #resumeWithAddressLookup}. It is also called for an instance whose address is known, if the region has
     * a target group of type {@code ip}.
     *
     * @param lookup returns the instance's addresses and prefixes in canonical form, by the ID of their VPC or by an empty string if that is unknown
     */
    public void lookUpAddressesWith(Function<InstanceIdentity, Map<String, Set<String>>> lookup) {
        this.lookup = lookup;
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
        search(result -> found.accept(result.label(), result.loadBalancer()), SkippedGroups.IGNORE);
    }

    /**
     * Searches like {@link #resume}, which skips the target groups of type {@code ip} if no address is known. If such a group has a
     * member, this method looks up the instance's addresses with {@code ec2:DescribeInstances} and searches for them too.
     *
     * @throws RollcallException if the search is incomplete, which includes a failed lookup
     */
    public void resumeWithAddressLookup(Consumer<Found> found) {
        search(found, SkippedGroups.LOOK_UP_ADDRESSES);
    }

    private void search(Consumer<Found> found, SkippedGroups skipped) {
        InstanceIdentity instance = identity.get();
        List<RollcallException> failures = new ArrayList<>();
        attempt(() -> searchClassic(instance, found), failures);
        List<RollcallException> groupFailures = new ArrayList<>();
        attempt(() -> searchGroups(instance, found, skipped, groupFailures), groupFailures);
        // The lookup comes last, so that an unreachable EC2 does not delay the results that need no address.
        if (skipped == SkippedGroups.LOOK_UP_ADDRESSES) {
            attempt(() -> searchSkippedGroups(instance, found, groupFailures), groupFailures);
        }
        attempt(() -> reportAddresses(found, groupFailures), failures);
        failures.addAll(groupFailures);
        Optional<RollcallException> failure =
                failures.stream().max(Comparator.comparing(RollcallException::isTransient));
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private void searchSkippedGroups(
            InstanceIdentity instance, Consumer<Found> found, List<RollcallException> failures) {
        if (addressesByVpc.isPresent()) {
            return;
        }
        for (TargetGroup group : skippedGroups) {
            if (!members(group, TargetGroupClient.of(client(), group, null)).isEmpty()) {
                include(lookUpAddresses(instance, group));
                if (!otherAddresses.isEmpty()) {
                    searchGroups(instance, found, SkippedGroups.IGNORE, failures);
                }
                return;
            }
        }
    }

    private void include(Map<String, Set<String>> addresses) {
        addressesByVpc = Optional.of(addresses);
        addresses.values().forEach(otherAddresses::addAll);
    }

    private Map<String, Set<String>> lookUpAddresses(InstanceIdentity instance, TargetGroup group) {
        try {
            return lookup.apply(instance);
        } catch (RollcallException e) {
            throw RollcallException.withRemedy(
                    e.isTransient() ? e.exit() : ExitCode.CONFIG,
                    "target group " + group.targetGroupName() + " is of type ip, and ec2:DescribeInstances did not"
                            + " provide the instance's addresses: " + e.problem(),
                    e.exit() == ExitCode.REFUSED
                            ? "allow that action, or add --private-ip"
                            : "add --private-ip to skip this lookup",
                    e.getCause());
        }
    }

    private static void attempt(Runnable step, List<RollcallException> failures) {
        try {
            step.run();
        } catch (RollcallException e) {
            failures.add(e);
        }
    }

    private void searchClassic(InstanceIdentity instance, Consumer<Found> found) {
        ElasticLoadBalancingClient client = aws.client(ElasticLoadBalancingClient.builder());
        AwsErrors.translate(() -> client.describeLoadBalancersPaginator().loadBalancerDescriptions().stream()
                        .filter(description -> description.instances().stream()
                                .anyMatch(member -> instance.id().equals(member.instanceId())))
                        .map(LoadBalancerDescription::loadBalancerName)
                        .toList())
                .forEach(name ->
                        found.accept(new Found("elb/" + name, new ClassicLoadBalancer(client, name), instance)));
    }

    private void searchGroups(
            InstanceIdentity instance, Consumer<Found> found, SkippedGroups skipped, List<RollcallException> failures) {
        List<TargetGroup> all = AwsErrors.translate(() ->
                client().describeTargetGroupsPaginator().targetGroups().stream().toList());
        BooleanSupplier lacksOtherAddresses = () -> skipped == SkippedGroups.LOOK_UP_ADDRESSES
                && hasAddress(instance)
                && addressesByVpc.isEmpty()
                && all.stream().anyMatch(group -> group.targetType() == TargetTypeEnum.IP);
        if (lacksOtherAddresses.getAsBoolean()) {
            attempt(() -> include(lookup.apply(instance)), failures);
        }
        boolean hasAddress = hasAddress(instance) || !otherAddresses.isEmpty();
        skippedGroups = all.stream()
                .filter(group -> group.targetType() == TargetTypeEnum.IP && !hasAddress)
                .toList();
        List<TargetGroup> groups = all.stream()
                .filter(group -> group.targetType() == TargetTypeEnum.INSTANCE
                        || (group.targetType() == TargetTypeEnum.IP && hasAddress))
                .filter(group -> !searchedGroups.contains(group.targetGroupArn()))
                .toList();
        HostAddresses host = inVpc("");
        HostAddresses elsewhere = inVpc(NO_VPC);
        ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT_CALLS, new DaemonThreads("search"));
        Map<String, CompletableFuture<List<Match>>> results = new LinkedHashMap<>();
        groups.forEach(group ->
                results.put(group.targetGroupArn(), CompletableFuture.supplyAsync(() -> matches(group, host), pool)));
        pool.shutdown();
        results.forEach((arn, result) -> attempt(
                () -> {
                    for (Match match : join(result)) {
                        if (match.belongsTo(elsewhere)) {
                            report(match, found);
                        } else {
                            addressMatches.add(match);
                        }
                    }
                    if (!lacksOtherAddresses.getAsBoolean()) {
                        searchedGroups.add(arn);
                    }
                },
                failures));
    }

    /** Returns the instance with all its known addresses, as if they were in this VPC. An empty string stands for any VPC. */
    private HostAddresses inVpc(String vpcId) {
        InstanceIdentity instance = identity.get();
        Set<String> addresses = new HashSet<>(otherAddresses);
        Stream.of(instance.privateIp(), instance.ipv6())
                .filter(Objects::nonNull)
                .forEach(addresses::add);
        return HostAddresses.of(instance.id(), Map.of(vpcId, addresses));
    }

    private List<Match> matches(TargetGroup group, HostAddresses host) {
        return members(group, TargetGroupClient.of(client(), group, null)).stream()
                .filter(row -> host.has(row.member().id()))
                .map(row -> new Match(group, row))
                .toList();
    }

    /** Returns the members that are registered or are being drained. A deleted group has none. */
    private static List<MemberHealth> members(TargetGroup group, TargetGroupClient client) {
        try {
            return client.health().stream()
                    .filter(health -> health.state() != MemberHealth.State.ABSENT)
                    .toList();
        } catch (RollcallException e) {
            if (AwsErrors.isNotFound(e)) {
                return List.of();
            }
            throw Diagnosis.prefixed("target group " + group.targetGroupName(), e);
        }
    }

    /** If the VPC is unknown, addresses are reported only after all groups were searched and they are in one VPC. */
    private void reportAddresses(Consumer<Found> found, List<RollcallException> groupFailures) {
        Map<String, Set<String>> known = new HashMap<>(addressesByVpc.orElse(Map.of()));
        known.remove("");
        HostAddresses inKnownVpcs = HostAddresses.of(identity.get().id(), known);
        List<Match> inUnknownVpc = new ArrayList<>();
        for (Match match : addressMatches) {
            if (match.belongsTo(inKnownVpcs)) {
                report(match, found);
            } else if (!inKnownVpcs.has(match.row.member().id())) {
                inUnknownVpc.add(match);
            }
        }
        if (inUnknownVpc.isEmpty()) {
            return;
        }
        Optional<String> own = vpc.get();
        if (own.isPresent()) {
            HostAddresses host = inVpc(own.get());
            inUnknownVpc.stream().filter(match -> match.belongsTo(host)).forEach(match -> report(match, found));
        } else if (inUnknownVpc.stream()
                        .map(match -> match.group.vpcId())
                        .distinct()
                        .count()
                > 1) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "target groups in several VPCs have this address",
                    "check which of these VPCs the instance is in",
                    null);
        } else if (groupFailures.isEmpty()) {
            inUnknownVpc.forEach(match -> report(match, found));
        }
    }

    private void report(Match match, Consumer<Found> found) {
        InstanceIdentity instance = identity.get();
        String id = match.row.member().id();
        int port = Objects.requireNonNullElse(match.row.member().port(), match.group.port());
        boolean isOtherAddress =
                HostAddresses.of("", Map.of("", otherAddresses)).has(id);
        found.accept(new Found(
                "tg/" + match.group.targetGroupName() + ":" + port,
                TargetGroupClient.of(client(), match.group, port),
                isOtherAddress
                        ? new InstanceIdentity(instance.id(), id, instance.region(), id.contains(":") ? id : null)
                        : instance));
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
