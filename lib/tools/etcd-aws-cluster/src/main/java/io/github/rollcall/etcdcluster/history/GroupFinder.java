package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Looks up groups in Auto Scaling. The group of a cluster is found from its members, which works wherever the backup runs and
 * notices a detached cluster. Thread-safe.
 *
 * <p>The lookup calls {@code DescribeAutoScalingInstances} and {@code DescribeAutoScalingGroups}. If the first action is
 * denied, a backup records the group that {@code --asg} names. Without {@code --asg}, it records the same group as the
 * cluster's earlier backups.
 */
@NullMarked
public final class GroupFinder implements Groups {
    /** The limit of one lookup for a backup or a restore. A final backup may have little time left. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final AwsClients clients;
    private final AutoScalingReader scaling;
    private final Optional<String> configured;
    private final Map<String, GroupId> described = new ConcurrentHashMap<>();

    /**
     * Makes no request.
     *
     * @param configured the group whose members are backed up according to the options
     */
    public GroupFinder(AwsClients clients, Optional<String> configured) {
        this.clients = clients;
        this.scaling = AutoScalingReader.of(clients).within(TIMEOUT);
        this.configured = configured;
    }

    @Override
    public Requester requester(String name) {
        return Requester.of(described(name).orElseGet(() -> GroupId.named(name)), scaling);
    }

    /** Returns the name of an instance's group, or empty if it is in none. */
    public Optional<String> ofInstance(String id) {
        return groupsOf(List.of(id)).stream().findFirst();
    }

    @Override
    public Succession.Group of(List<EtcdMember> members) {
        List<String> ids = members.stream()
                .map(EtcdMember::name)
                .filter(AutoScalingReader::isInstanceId)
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
                    .or(() -> scaling.group(name).map(found -> GroupId.of(name, found.autoScalingGroupARN())));
            id.ifPresent(found -> described.put(name, found));
            return id;
        } catch (RollcallException e) {
            Log.of("backup").info("cannot look up the account of the group " + name + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private List<String> groupsOf(List<String> ids) {
        return scaling.memberships(ids).stream()
                .filter(member -> !member.state().startsWith("Detach"))
                .map(Membership::group)
                .distinct()
                .toList();
    }
}
