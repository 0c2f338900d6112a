package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.AwsRequest;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingGroupsResponse;
import software.amazon.awssdk.services.autoscaling.model.DescribeAutoScalingInstancesResponse;

/**
 * Reads groups and their instances from Auto Scaling. An empty result means that AWS reported no such group or instance. An
 * incomplete response is a {@link RollcallException}, as every other failure is. Thread-safe.
 */
@NullMarked
public final class AutoScalingReader {
    /** The limit of {@code DescribeAutoScalingInstances}. */
    private static final int MOST_IDS = 50;

    /** The limit of {@code DescribeAutoScalingGroups}. */
    private static final int MOST_GROUPS = 100;

    /**
     * An instance in a group.
     *
     * @param state the lifecycle state, such as {@code InService}
     */
    public record Membership(String instance, String group, String state, Optional<String> zone) {}

    /** Says whether an instance is protected from a scale-in of its group. */
    public record Protection(String group, boolean isProtected) {}

    private final Supplier<AutoScalingClient> client;
    private final Optional<Duration> timeLimit;

    /** Creates a reader that obtains its client at the first request. */
    public AutoScalingReader(Supplier<AutoScalingClient> client) {
        this(client, Optional.empty());
    }

    private AutoScalingReader(Supplier<AutoScalingClient> client, Optional<Duration> timeLimit) {
        this.client = client;
        this.timeLimit = timeLimit;
    }

    /** Returns a reader for the configured region. The optional Auto Scaling library is needed only for a request. */
    public static AutoScalingReader of(AwsClients aws) {
        return new AutoScalingReader(new LazyClient(aws));
    }

    /** Returns a reader whose calls, including the SDK's retries, each take at most this long. */
    public AutoScalingReader within(Duration limit) {
        return new AutoScalingReader(client, Optional.of(limit));
    }

    /** Returns true if a name, such as that of an etcd member, is the ID of an instance. */
    public static boolean isInstanceId(String name) {
        return name.matches("i-[0-9a-f]{8}(?:[0-9a-f]{9})?");
    }

    /** Returns the group of an instance, or empty if it is in none. */
    public Optional<Membership> membership(String instance) {
        return memberships(List.of(instance)).stream().findFirst();
    }

    /** Returns the groups of those instances that are in one. Without IDs it makes no request, because AWS would list all. */
    public List<Membership> memberships(List<String> instances) {
        List<Membership> found = new ArrayList<>();
        for (int first = 0; first < instances.size(); first += MOST_IDS) {
            List<String> ids = instances.subList(first, Math.min(first + MOST_IDS, instances.size()));
            describe(ids).stream()
                    .map(AutoScalingReader::complete)
                    .filter(membership -> ids.contains(membership.instance()))
                    .forEach(found::add);
        }
        return List.copyOf(found);
    }

    /** Returns the protection of an instance, or empty if it is in no group. */
    public Optional<Protection> protection(String instance) {
        for (AutoScalingInstanceDetails details : describe(List.of(instance))) {
            if (complete(details).instance().equals(instance)) {
                if (details.protectedFromScaleIn() == null) {
                    throw AwsErrors.foreign("an instance without its protection from scale-in");
                }
                return Optional.of(new Protection(details.autoScalingGroupName(), details.protectedFromScaleIn()));
            }
        }
        return Optional.empty();
    }

    private List<AutoScalingInstanceDetails> describe(List<String> ids) {
        DescribeAutoScalingInstancesResponse response = AwsErrors.translate(() -> client.get()
                .describeAutoScalingInstances(request -> limited(request).instanceIds(ids)));
        if (!response.hasAutoScalingInstances()) {
            throw AwsErrors.foreign("no list of instances");
        }
        return response.autoScalingInstances();
    }

    /** Returns the group with this name, or empty if there is none. */
    public Optional<AutoScalingGroup> group(String name) {
        DescribeAutoScalingGroupsResponse response = AwsErrors.translate(() -> client.get()
                .describeAutoScalingGroups(request -> limited(request).autoScalingGroupNames(name)));
        if (!response.hasAutoScalingGroups()) {
            throw AwsErrors.foreign("no list of groups");
        }
        return response.autoScalingGroups().stream().findFirst();
    }

    /**
     * Returns all groups of the region.
     *
     * @param summary keeps what the caller needs of a group, so that only one page is in memory at a time
     */
    public <T> List<T> groups(Function<AutoScalingGroup, T> summary) {
        return AwsErrors.translate(() -> client
                .get()
                .describeAutoScalingGroupsPaginator(request -> limited(request).maxRecords(MOST_GROUPS))
                .autoScalingGroups()
                .stream()
                .map(summary)
                .toList());
    }

    /** Returns the group with this name, unless it does not exist or is being deleted. */
    public Optional<AutoScalingGroup> liveGroup(String name) {
        return group(name).filter(found -> found.status() == null);
    }

    private static Membership complete(AutoScalingInstanceDetails details) {
        if (details.instanceId() == null
                || details.autoScalingGroupName() == null
                || details.lifecycleState() == null) {
            throw AwsErrors.foreign("an instance without its ID, group or lifecycle state");
        }
        return new Membership(
                details.instanceId(),
                details.autoScalingGroupName(),
                details.lifecycleState(),
                Optional.ofNullable(details.availabilityZone()));
    }

    private <B extends AwsRequest.Builder> B limited(B request) {
        timeLimit.ifPresent(limit -> request.overrideConfiguration(call -> call.apiCallTimeout(limit)));
        return SingleAttempt.ifRequested(request);
    }

    /** This is not a lambda, because creating a lambda loads the class that it returns. */
    private record LazyClient(AwsClients aws) implements Supplier<AutoScalingClient> {
        @Override
        public AutoScalingClient get() {
            return aws.client(AutoScalingClient.builder());
        }
    }
}
