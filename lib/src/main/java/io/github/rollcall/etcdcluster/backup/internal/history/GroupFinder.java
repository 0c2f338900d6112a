package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;

/**
 * Looks up groups in Auto Scaling. The group of a cluster is found from its members, which works wherever the backup runs and
 * notices a detached cluster. Thread-safe.
 */
@NullMarked
public final class GroupFinder implements Groups {
    /** A final backup may have little time left. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The limit of DescribeAutoScalingInstances. */
    private static final int MOST_IDS = 50;

    private final AwsClients clients;
    private final Optional<String> configured;
    private final Map<String, GroupId> described = new ConcurrentHashMap<>();

    /**
     * Makes no request.
     *
     * @param configured the group whose members are backed up according to the options
     */
    public GroupFinder(AwsClients clients, Optional<String> configured) {
        this.clients = clients;
        this.configured = configured;
    }

    /** Returns true if a group with this name exists and is not being deleted. */
    public static boolean exists(AutoScalingClient client, String name) {
        return describe(client, name).filter(found -> found.status() == null).isPresent();
    }

    @Override
    public Requester requester(String name) {
        return new Requester(described(name).orElseGet(() -> GroupId.named(name)), other -> exists(client(), other));
    }

    /** Returns the name of an instance's group, or empty if it is in none. */
    public Optional<String> ofInstance(String id) {
        return groupsOf(List.of(id)).stream().findFirst();
    }

    @Override
    public Succession.Group of(List<EtcdMember> members) {
        List<String> ids = members.stream()
                .map(EtcdMember::name)
                .filter(name -> name.matches("i-[0-9a-f]{8}(?:[0-9a-f]{9})?"))
                .limit(MOST_IDS)
                .toList();
        if (ids.isEmpty()) {
            return assumed();
        }
        try {
            List<String> groups = groupsOf(ids);
            boolean isClear =
                    groups.size() == 1 || configured.filter(groups::contains).isPresent();
            return isClear
                    ? new Succession.Group(identify(configured.orElse(groups.get(0))), true)
                    : Succession.Group.UNKNOWN;
        } catch (RollcallException e) {
            if (configured.isEmpty()) {
                Log.of("backup").info("cannot look up the members' Auto Scaling group: " + e.getMessage());
            }
            return assumed();
        }
    }

    private Succession.Group assumed() {
        return new Succession.Group(configured.map(this::inOwnRegion).orElse(GroupId.UNKNOWN), false);
    }

    /** The members were found in the configured region, so only the account is missing if the group cannot be described. */
    private GroupId identify(String name) {
        return described(name).orElseGet(() -> inOwnRegion(name));
    }

    private GroupId inOwnRegion(String name) {
        return GroupId.named(name).in(clients.region(), "");
    }

    private Optional<GroupId> described(String name) {
        try {
            Optional<GroupId> id = Optional.ofNullable(described.get(name))
                    .or(() -> describe(client(), name).map(found -> GroupId.of(name, found.autoScalingGroupARN())));
            id.ifPresent(found -> described.put(name, found));
            return id;
        } catch (RollcallException e) {
            Log.of("backup").info("cannot look up the account of the group " + name + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<AutoScalingGroup> describe(AutoScalingClient client, String name) {
        return AwsErrors.translate(() -> client.describeAutoScalingGroups(request -> request.autoScalingGroupNames(name)
                                .overrideConfiguration(call -> call.apiCallTimeout(TIMEOUT)))
                        .autoScalingGroups())
                .stream()
                .findFirst();
    }

    private AutoScalingClient client() {
        return clients.client(AutoScalingClient.builder());
    }

    private List<String> groupsOf(List<String> ids) {
        return AwsErrors.translate(() -> client()
                .describeAutoScalingInstances(
                        request -> request.instanceIds(ids).overrideConfiguration(call -> call.apiCallTimeout(TIMEOUT)))
                .autoScalingInstances()
                .stream()
                .filter(instance -> !String.valueOf(instance.lifecycleState()).startsWith("Detach"))
                .map(AutoScalingInstanceDetails::autoScalingGroupName)
                .distinct()
                .toList());
    }
}
