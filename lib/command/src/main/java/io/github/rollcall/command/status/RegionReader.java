package io.github.rollcall.command.status;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.clustercron.election.AutoScalingMembers;
import io.github.rollcall.command.names.HostNames;
import io.github.rollcall.command.status.RegionView.Balancer;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.command.status.RegionView.Part;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.ListedBalancer;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.sts.StsClient;

/** Reads the load balancers, Auto Scaling groups and instances of a region concurrently, within AWS's request limits. */
@NullMarked
final class RegionReader {
    /** Each concurrent request needs its own TLS handshake, so more of them would not be faster. */
    private static final int CONCURRENT_REQUESTS = 8;

    /** AWS allows an account 10 requests per second. At that rate, AWS would throttle this command and the account's daemons. */
    private static final int REQUESTS_PER_SECOND = 9;

    /** Other programs share the account's request limit. */
    private static final Duration THROTTLING_PATIENCE = Duration.ofSeconds(10);

    /** The region, and the part of it that the command line selects. */
    record Result(RegionView view, FleetSelection selection) {}

    private final AwsClients aws;
    private final Executor threads;
    private final RequestBudget budget = RequestBudget.ofLoadBalancing(REQUESTS_PER_SECOND);

    RegionReader(AwsClients aws, Executor threads) {
        this.aws = aws;
        this.threads = threads;
        // The JDK keeps this many idle connections. It reads the property before its first request.
        System.setProperty("http.maxConnections", String.valueOf(2 * CONCURRENT_REQUESTS));
    }

    /** Creates the region's clients with the request limit, which then applies to every user of these clients. */
    void limitRequests() {
        limitTargetGroupRequests();
        limitClassicRequests();
    }

    private void limitTargetGroupRequests() {
        var _ = aws.client(ElasticLoadBalancingV2Client.builder(), aws.region(), budget);
    }

    private void limitClassicRequests() {
        var _ = aws.client(ElasticLoadBalancingClient.builder(), aws.region(), budget);
    }

    /**
     * Reads the region. A failed request becomes part of the result.
     *
     * @throws RollcallException if a named fleet, port or host does not exist
     */
    Result read(List<String> arguments, Supplier<String> self) {
        var targetGroups = start(List.<ListedBalancer>of(), () -> {
            limitTargetGroupRequests();
            return ListedBalancer.targetGroups(aws);
        });
        var classic = start(List.<ListedBalancer>of(), () -> {
            limitClassicRequests();
            return ListedBalancer.classic(aws);
        });
        var groups = start(List.<Group>of(), () -> AutoScalingReader.of(aws).groups(RegionReader::toGroup));
        var instances = start(
                new RegionInstances(List.of()),
                () -> new RegionInstances(Ec2Reader.of(aws).all()));
        // The members of a large region take minutes to read, and a cordon's last renewal must not be compared with a
        // later time.
        var now = instances.thenApply(hosts -> hosts.failures().isEmpty()
                ? Ec2Query.of(aws, aws.region()).now()
                : Timeline.system().instant());

        List<ListedBalancer> listed = Stream.concat(
                        classic.join().value().stream(), targetGroups.join().value().stream())
                .sorted(Comparator.comparing(ListedBalancer::name))
                .toList();
        List<RollcallException> failures = new ArrayList<>(targetGroups.join().failures());
        failures.addAll(classic.join().failures());
        FleetSelection selection = FleetSelection.ALL;
        if (!arguments.isEmpty()) {
            if (!failures.isEmpty()) {
                throw failures.getFirst();
            }
            SelectionLookup lookup = new SelectionLookup(
                    aws.region(),
                    listed,
                    () -> complete(groups.join()),
                    () -> complete(instances.join()),
                    () -> new HostNames(aws, new CordonStore(aws, Timeline.system())),
                    self);
            selection = lookup.select(arguments);
        }
        RegionView view =
                new RegionView(members(listed, selection, failures), groups.join(), instances.join(), now.join());
        selection.checkPorts(view);
        return new Result(view, selection);
    }

    /**
     * Adds the cordons that these hosts have now. The members are read after the instances, so a turn can have begun in between. If the
     * request fails, the hosts keep their problems.
     */
    RegionView withNewCordons(RegionView view, List<String> hosts) {
        try {
            List<Ec2Instance> cordoned =
                    Ec2Reader.of(aws).instances(new Ec2Reader.Filter("instance-id", hosts)).stream()
                            .filter(instance ->
                                    !InstanceCordons.of(instance).cordons().isEmpty())
                            .toList();
            return cordoned.isEmpty() ? view : view.with(cordoned);
        } catch (RollcallException e) {
            Log.of("status").debug("cannot read the cordons again: " + e.getMessage());
            return view;
        }
    }

    private static <T> T complete(Part<T> part) {
        if (!part.failures().isEmpty()) {
            throw part.failures().getFirst();
        }
        return part.value();
    }

    private Part<List<Balancer>> members(
            List<ListedBalancer> listed, FleetSelection selection, List<RollcallException> earlier) {
        Queue<ListedBalancer> waiting = new ConcurrentLinkedQueue<>(
                listed.stream().filter(one -> selection.needs(one.name())).toList());
        Map<String, Balancer> found = new ConcurrentSkipListMap<>();
        Queue<RollcallException> failures = new ConcurrentLinkedQueue<>(earlier);
        AtomicInteger failuresInARow = new AtomicInteger();
        Runnable worker = () -> {
            for (ListedBalancer one = waiting.poll(); one != null; one = waiting.poll()) {
                try {
                    List<MemberHealth> members = patiently(one.client()::health);
                    found.put(one.name(), new Balancer(one.name(), one.vpc(), one.port(), one.isAttached(), members));
                    failuresInARow.set(0);
                } catch (RollcallException e) {
                    // A load balancer that was deleted after the listing is no failure.
                    if (!AwsErrors.isNotFound(e)) {
                        failures.add(Diagnosis.prefixed(one.name(), e));
                    }
                    // In an outage, a timeout for each of 1,000 load balancers would take half an hour.
                    if (e.isTransient() && failuresInARow.incrementAndGet() >= CONCURRENT_REQUESTS / 2) {
                        return;
                    }
                }
            }
        };
        IntStream.range(0, Math.min(CONCURRENT_REQUESTS, waiting.size()))
                .mapToObj(_ -> CompletableFuture.runAsync(worker, threads))
                .toList()
                .forEach(CompletableFuture::join);
        return new Part<>(List.copyOf(found.values()), List.copyOf(failures));
    }

    private <T> CompletableFuture<Part<T>> start(T nothing, Supplier<T> request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return new Part<>(patiently(request), List.of());
                    } catch (RollcallException e) {
                        return new Part<>(nothing, List.of(e));
                    }
                },
                threads);
    }

    private static <T> T patiently(Supplier<T> request) {
        return Retry.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(4))
                .when(AwsErrors::isThrottling)
                .within(THROTTLING_PATIENCE)
                .get(request);
    }

    private static Group toGroup(AutoScalingGroup group) {
        return new Group(
                "asg/" + group.autoScalingGroupName(),
                Stream.concat(
                                group.loadBalancerNames().stream().map(name -> "elb/" + name),
                                group.targetGroupARNs().stream().map(Placement::groupName))
                        .collect(Collectors.toSet()),
                AutoScalingMembers.of(group));
    }

    /** Returns a phrase such as {@code account 123456789012 in us-east-1}. The request needs no permission. */
    String describeAccount() {
        try {
            return "account "
                    + AwsErrors.translate(aws.client(StsClient.builder())::getCallerIdentity)
                            .account() + " in " + aws.region();
        } catch (RollcallException e) {
            Log.of("status").debug("cannot read the ID of the account: " + e.getMessage());
            return "this account in " + aws.region();
        }
    }
}
